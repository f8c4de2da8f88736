package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestAlertsFire runs the tests of the alerts with promtool. The environment
// variable PROMTOOL can give the path of promtool; otherwise it is looked up in PATH.
func TestAlertsFire(t *testing.T) {
	promtool := os.Getenv("PROMTOOL")
	if promtool == "" {
		promtool, _ = exec.LookPath("promtool")
	}
	if promtool == "" {
		t.Skip("promtool is missing: it is part of Prometheus")
	}
	cmd := exec.CommandContext(t.Context(), promtool, "test", "rules", "rules_test.yml")
	cmd.Dir = filepath.Join(root, "deploy", "prometheus")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool test rules: %v\n%s", err, out)
	}
}

// TestAlerts checks that Prometheus has an alert for each expression under
// "What to watch" in running.md. A test in standalone/stack
// checks that the metrics in these expressions exist.
func TestAlerts(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "deploy", "prometheus", "rules.yml"))
	if err != nil {
		t.Fatal(err)
	}
	rules := string(text)
	page, err := os.ReadFile("running.md")
	if err != nil {
		t.Fatal(err)
	}
	_, watch, _ := strings.Cut(string(page), "\n## What to watch\n")
	watch, _, _ = strings.Cut(watch, "\n### ")
	expressions := regexp.MustCompile("(?m)^\\| `([^`]*likes_[^`]*)`").FindAllStringSubmatch(watch, -1)
	if len(expressions) < 10 {
		t.Fatalf("running.md has %d expressions to watch, want at least 10", len(expressions))
	}
	for _, e := range expressions {
		if !strings.Contains(rules, e[1]) {
			t.Errorf("deploy/prometheus/rules.yml has no alert for %s", e[1])
		}
	}
}
