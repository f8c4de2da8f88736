//go:build unix

package chaos_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/internal/format/record"
)

// skew is longer than a tenant waits for its counts. So the test fails if a window stays open until the slower of the
// two clocks has reached its end.
const skew = patience + time.Minute

// TestClocks runs a broker whose clock is ahead of the processor's by [skew], and one whose clock
// is as far behind. Only the broker's clock may matter: each like must be counted in the window
// of its timestamp, and the difference between the clocks must not delay the close of a window.
func TestClocks(t *testing.T) {
	needLong(t)
	found, err := filepath.Glob("/usr/lib/*/faketime/libfaketime.so.1")
	if err != nil || len(found) == 0 {
		t.Fatal("libfaketime is missing: apt-get install libfaketime")
	}
	bin := build(t, nil, "./processor", "./counter")
	for name, offset := range map[string]time.Duration{"ahead": skew, "behind": -skew} {
		t.Run(name, func(t *testing.T) {
			// Java's timers need the real monotonic clock. Without FAKETIME_FORCE_MONOTONIC_FIX=0,
			// the timers fire at once, and Kafka takes minutes to start.
			b := startBroker(t, workDir(t), true, "LD_PRELOAD="+found[0], fmt.Sprintf("FAKETIME=%+.0fs", offset.Seconds()),
				"FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0")
			w := newTenant(t, b, bin)
			began := time.Now()
			w.begin()
			w.awaitLine(began, "the clock of this machine differs")
			for range 5 {
				w.count(10)
			}
			w.restart()
			w.count(10)
			w.checkWindows()
			w.mustBeExact()
		})
	}
}

// checkWindows checks that each like is counted in the window that contains the time at which the
// broker stored the like.
func (t *tenant) checkWindows() {
	t.Helper()
	counted := make(map[string]record.Final)
	for _, r := range t.read(t.topics.Finals[0]) {
		f, err := record.ParseFinal(r.Value)
		if err != nil {
			t.Fatal(err)
		}
		counted[f.Video] = f
	}
	for _, r := range t.read(t.topics.Ingestion) {
		video := string(r.Value)
		if f := counted[video]; video != steady && (r.Timestamp.Before(f.Start) || !r.Timestamp.Before(f.End)) {
			t.Errorf("%s was liked at %v, and counted in the window from %v to %v", video, r.Timestamp, f.Start, f.End)
		}
	}
}
