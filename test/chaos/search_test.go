//go:build unix

package chaos_test

import (
	"os/exec"
	"testing"
)

// TestSearchByTime runs the oracle of the searches by time on Apache Kafka, whose answers a trim can falsify.
func TestSearchByTime(t *testing.T) {
	needKafka(t)
	b := startBroker(t, workDir(t), true)
	cmd := exec.CommandContext(t.Context(), "go", "test", "-tags", "synctests", "./internal/kafka/kclient",
		"-count", "1", "-v", "-run", "^TestSearchAfterTrims$", "-broker", b.client)
	cmd.Dir = root(t)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
}
