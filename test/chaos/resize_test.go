//go:build unix

package chaos_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// resize changes a counter's number of repartition partitions several times. At first, "counter resize"
// is killed midway. A processor must then refuse to start until the command has run again and finished.
func resize(t *tenant) {
	t.like(20) // the windows of these likes are still open when the processor stops
	t.stop()
	t.like(20) // no processor reads these likes before the resize
	interrupted := t.topics.Repartition + "-resize"
	for n := tenantPartitions + 1; !t.exists(interrupted); n++ {
		command := start(t.T, launch{
			name: "resize", path: filepath.Join(t.bin, "counter"), dir: t.dir, env: t.settings(),
			args: []string{"resize", "--partitions", fmt.Sprint(n), "--yes"},
		})
		eventually(t.T, patience, "counter resize has created its temporary topic, or has ended", func() bool {
			return !command.running() || t.exists(interrupted)
		})
		time.Sleep(time.Duration(t.random.IntN(500)) * time.Millisecond)
		command.kill()
		t.settle(command.tail(1))
	}
	t.processor.start()
	t.awaitRefusal("counter resize --partitions")
	for _, n := range []int{1, 5} {
		for status := unknown; status != good; {
			var errOut string
			if status, _, errOut = t.counter("resize", "--partitions", fmt.Sprint(n), "--yes"); status != good && !t.settle(errOut) {
				_, open, _ := t.counter("transactions")
				t.Fatalf("counter resize: status %d: %s\nopen transactions:\n%s", status, errOut, open)
			}
			t.Logf("resize to %d partitions: status %d: %s", n, status, errOut)
		}
	}
	t.startAsResized()
	t.count(20)
	t.audited()
}

// settle reports whether a message of "counter resize" asks to start the processors. If so, settle starts
// the processor, and stops it again once "counter status" finds nothing wrong. "counter resize" prints that
// message if the processor was stopped while one partition had published a pane and another had not.
func (t *tenant) settle(message string) bool {
	t.Helper()
	if !strings.Contains(message, "start the processors") {
		return false
	}
	t.startAsResized()
	eventually(t.T, patience, "counter status finds nothing wrong", func() bool {
		status, _, _ := t.counter("status")
		return status == good
	})
	t.stop()
	return true
}

// startAsResized starts the processor with the present number of repartition
// partitions.
func (t *tenant) startAsResized() {
	t.Helper()
	t.store = append(t.store, fmt.Sprintf("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=%d", len(t.partitionsOf(t.topics.Repartition))))
	t.processor.start()
	t.awaitReady()
}

// TestResizeOfADamagedReplica damages the changelog on the disk of its leader. "counter resize" must
// refuse to copy the changelog. Once another replica leads, the resize succeeds and keeps all totals.
func TestResizeOfADamagedReplica(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=3")
	w.begin()
	w.assign(w.topics.Changelog, 1, 2, 3)
	w.count(10)
	w.stop()
	resize := []string{"resize", "--partitions", fmt.Sprint(tenantPartitions + 1), "--yes"}
	for { // without --yes, the command changes nothing, and only checks whether a resize is possible
		if _, _, errOut := w.counter(resize[:3]...); !w.settle(errOut) {
			break
		}
	}
	brokers[0].damage(w.topics.Changelog)
	const remedy = "let another replica lead the partition"
	if status, _, errOut := w.counter(resize...); status == good || !strings.Contains(errOut, remedy) {
		t.Fatalf("counter resize: status %d: %s, want an error with %q", status, errOut, remedy)
	}
	w.assign(w.topics.Changelog, 2, 3, 1)
	if status, _, errOut := w.counter(resize...); status != good {
		t.Fatalf("counter resize after the remedy: status %d: %s", status, errOut)
	}
	w.startAsResized()
	w.count(10)
	w.mustBeExact()
}
