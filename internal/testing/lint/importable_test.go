package lint_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// goAPI lists the packages that docs/reference/http.md#the-go-api offers to other modules.
var goAPI = []string{"counter/audit", "counter/fleet", "likes"}

// unpromised lists the other packages that other modules could import, besides the harnesses. Another of our programs
// or the simulation needs them, and they may change in any release.
var unpromised = []string{
	"functions/api", "gateway/server", "processor/pipeline", "processor/rocksdb", "processor/state",
	"processor/window", "standalone/stack", "web",
}

func TestImportablePackagesAreListed(t *testing.T) {
	unseen := slices.Concat(goAPI, unpromised)
	for _, p := range packages(t) {
		if p.Name == "main" || !p.HasCode || slices.Contains(strings.Split(p.Dir, "/"), "internal") ||
			under(p.Dir, []string{"test", "scripts"}) {
			continue
		}
		i := slices.Index(unseen, p.Dir)
		if i < 0 {
			t.Errorf("other modules can import %s: move it under an internal/ folder, or list it in this file", p.Dir)
			continue
		}
		unseen = slices.Delete(unseen, i, i+1)
	}
	for _, dir := range unseen {
		t.Errorf("%s is no importable package: remove it from the list", dir)
	}
}

func TestGoAPIHasExamples(t *testing.T) {
	for _, dir := range goAPI {
		if !strings.Contains(read(t, filepath.Join(root, dir, "example_test.go")), "// Output:") {
			t.Errorf("package %s has no example that runs", dir)
		}
	}
}
