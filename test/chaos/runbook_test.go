//go:build unix

package chaos_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// runbook is a section of the manual, with the shell of the operator who follows it.
type runbook struct {
	t    *testing.T
	text string
	env  []string
}

// openRunbook returns the section to which a link leads. The link begins at the repository's root.
func openRunbook(t *testing.T, link string) *runbook {
	t.Helper()
	name, anchor, _ := strings.Cut(link, "#")
	page, err := os.ReadFile(filepath.Join(root(t), name))
	if err != nil {
		t.Fatal(err)
	}
	for _, section := range regexp.MustCompile(`(?m)^#+ `).Split(string(page), -1) {
		heading, text, _ := strings.Cut(section, "\n")
		if strings.EqualFold(strings.ReplaceAll(heading, " ", "-"), anchor) {
			r := &runbook{t: t, text: text, env: os.Environ()}
			r.set("PATH", filepath.Join(root(t), "deploy", "kafka", "bin")+":"+os.Getenv("PATH"))
			return r
		}
	}
	t.Fatalf("%s leads nowhere", link)
	return nil
}

func (r *runbook) set(name, value string) { r.env = append(r.env, name+"="+value) }

// follow runs the block of commands that contains the words, and returns its standard output.
func (r *runbook) follow(words string) string {
	r.t.Helper()
	return r.run(r.command(words))
}

// command returns the last block of commands that contains the words.
func (r *runbook) command(words string) string {
	r.t.Helper()
	script := ""
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(r.text, -1) {
		if strings.Contains(block[1], words) {
			script = block[1]
		}
	}
	if script == "" {
		r.t.Fatalf("the section has no command with %q:\n%s", words, r.text)
	}
	return script
}

// run runs commands that must succeed, and returns their standard output.
func (r *runbook) run(script string) string {
	r.t.Helper()
	out, err := r.try(script)
	if err != nil {
		r.t.Fatal(err)
	}
	return out
}

// try runs commands, and returns their standard output. Its error has their standard error.
func (r *runbook) try(script string) (string, error) {
	r.t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(r.t.Context(), "bash", "-euc", script)
	cmd.Env = r.env
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	r.t.Logf("%s\n%s", strings.TrimSpace(script), out)
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, stderr.String())
	}
	return strings.TrimSpace(string(out)), nil
}

// mustFind returns what the pattern's first group matches in a text.
func mustFind(t *testing.T, pattern, text string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("nothing matches %s in:\n%s", pattern, text)
	}
	return match[1]
}
