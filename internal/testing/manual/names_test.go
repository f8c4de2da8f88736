package manual_test

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/program"
)

// grep returns the different matches of a pattern in the files that git's pathspecs select.
func grep(t *testing.T, pattern string, paths ...string) []string {
	t.Helper()
	if _, err := os.Stat(root + "/.git"); err != nil {
		t.Skipf("this test needs a git checkout: %v", err)
	}
	program.DependOnSources(t)
	args := append([]string{"-C", root, "grep", "--untracked", "-ohwE", pattern, "--"}, paths...)
	out, err := exec.CommandContext(t.Context(), "git", args...).Output()
	if err != nil {
		t.Fatalf("search %v for %s: %v", paths, pattern, err)
	}
	matches := strings.Split(strings.TrimSpace(string(out)), "\n")
	slices.Sort(matches)
	return slices.Compact(matches)
}

func TestNamedTestsExist(t *testing.T) {
	const name = `Test[A-Z][A-Za-z0-9]*`
	declared := grep(t, "func "+name, "*_test.go")
	for _, test := range grep(t, name, "*.md") {
		if !slices.Contains(declared, "func "+test) {
			t.Errorf("the manual names %s, which does not exist", test)
		}
	}
}

func TestNamedPackagesExist(t *testing.T) {
	const folder = "`(counter|deploy|gateway|internal|processor|scripts|standalone|web)/[a-z/.-]+`"
	for _, name := range grep(t, folder, "docs/internals/*.md", "CONTRIBUTING.md") {
		if _, err := os.Stat(root + "/" + strings.Trim(name, "`")); err != nil {
			t.Error(err)
		}
	}
}
