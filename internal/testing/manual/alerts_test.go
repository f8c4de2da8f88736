package manual_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
)

// TestAlertsFire runs the tests of the alerts with promtool.
func TestAlertsFire(t *testing.T) {
	race.SkipShort(t)
	cmd := exec.CommandContext(t.Context(), tool.Promtool(t), "test", "rules", "rules_test.yml")
	cmd.Dir = filepath.Join(root, "deploy", "prometheus")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool test rules: %v\n%s", err, out)
	}
}
