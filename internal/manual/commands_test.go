package manual_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// troubleshooting.md promises that deploy/kafka/bin has each command of Kafka that a remedy names.
func TestRemediesNameShippedCommands(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "git", "-C", root, "grep", "-oh", `kafka-[a-z-]*\.sh`,
		"--", "*.go", "docs/troubleshooting.md").Output()
	if err != nil {
		t.Skipf("this test needs a git checkout: %v", err)
	}
	for name := range strings.FieldsSeq(string(out)) {
		if _, err := os.Stat(root + "/deploy/kafka/bin/" + name); err != nil {
			t.Error(err)
		}
	}
}
