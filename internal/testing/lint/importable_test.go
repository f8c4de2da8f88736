package lint_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// goAPI lists the packages that docs/reference/go.md offers to other modules.
var goAPI = []string{"counter/audit", "counter/fleet", "likes"}

// unpromised lists the other packages outside internal/ folders. They may change in any release.
var unpromised = []string{
	"admin", "process", "settings", "internal/settings/iam", "web",
	"test/bench/gateway/hostile", "test/bench/program",
	"chaos", "test/chaos/judge", "test/chaos/load", "test/chaos/proxy", "test/chaos/record",
	"counter/internal/reader", "counter/resize",
	"functions/api", "functions/setup",
	"gateway/feed", "gateway/internal/replicas", "gateway/server", "gateway/setup", "gateway/internal/store",
	"gateway/internal/socketio", "gateway/internal/socketio/engineio", "internal/testing/sockettest",
	"processor/disk", "processor/internal/group", "processor/pipeline", "internal/kafka/schema", "processor/setup",
	"internal/testing/counttest", "processor/state", "processor/internal/statetest", "internal/kafka/transaction",
	"processor/window",
	"scripts/release", "simulation",
	"standalone/internal/broker", "standalone/internal/show", "standalone/stack",
}

func TestImportablePackagesAreListed(t *testing.T) {
	unseen := slices.Concat(goAPI, unpromised)
	for _, p := range packages(t) {
		if p.Name == "main" || !p.HasCode || slices.Contains(strings.Split(p.Dir, "/"), "internal") {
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
