package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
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
