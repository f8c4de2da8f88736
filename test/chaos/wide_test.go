//go:build unix

package chaos_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"distributed-counter/test/chaos/judge"
)

// widened returns the setup with n partitions in both topics, and so few likes that commits are sparse.
func (s setup) widened(n int) setup {
	s = s.withViewers()
	s.wide, s.videos, s.rate, s.unobserved = n, 4*n, 50, true
	s.store = []string{
		fmt.Sprint("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=", n),
		fmt.Sprint("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=", n),
	}
	return s
}

// testWide kills processors while their chains lag. The judge reports any batch that does not continue its chain.
func testWide(t *testing.T, s setup) {
	s.pane = time.Second // the judge waits for up to ten panes
	w := newWorld(t, s.widened(13))
	w.addProcessors(2)
	w.startLoad()
	w.killInTurn(w.processors)
	w.calm()
	w.checkLoad()
	w.mustHold()
	w.mustMatchPairs()
}

func (w *world) killInTurn(some []*processor) {
	w.Helper()
	for _, p := range some {
		w.pause(time.Second, 2*time.Second)
		w.Logf("kill -9 of %s", p.name)
		p.kill()
		p.start()
		w.settle()
	}
}

// TestWideUpgrade takes 12 processors on 48 partitions from the last release to this version and back. Every second
// processor is killed instead of stopped, so the last release also takes over chains that lag.
func TestWideUpgrade(t *testing.T) {
	s := shortSetup(needLong(t)).widened(48)
	s.pane, s.grace, s.deadline, s.slack = 10*time.Second, 5*time.Second, 4*time.Second, 20*time.Second
	// The last release commits each of these rare likes by itself, and each commit writes to all 48 partitions.
	// With more likes, a broker on two cores may never catch up.
	s.rate, s.overloaded = 10, true
	present, last := buildPresent(t), buildRelease(t, lastRelease(t), "./processor", "./counter")
	s.bin = present
	w := newWorld(t, s)
	w.bin = last
	w.addProcessors(12)
	w.startLoad()
	w.replaceProcessors(present)
	w.killInTurn(w.processors[:3])
	for _, w.bin = range []string{last, present} {
		w.mustBeExact()
		w.mustMatchPairs()
		if status, _, errOut := w.counter("backup", "--strict", "-"); status != good {
			w.Errorf("counter backup: status %d\n%s", status, errOut)
		}
		if _, out, errOut := w.counter("status"); !onlyBadRecords(out) {
			w.Errorf("counter status:\n%s%s", out, errOut)
		}
	}
	w.replaceProcessors(last)
	w.bin = present
	w.calm()
	w.mustHold()

	// The judge can follow neither a deleted topic nor a resize, but the audits can.
	w.seed++ // new videos and keys
	w.startLoad()
	w.losePositions()
	w.resizeAfterAKill(24)
	w.mustBeExact()
	w.mustMatchPairs()
}

// replaceProcessors replaces the processors with those in a folder, two at a time.
func (w *world) replaceProcessors(bin string) {
	w.Helper()
	w.bin = bin
	for i := 0; i < len(w.processors); i += 2 {
		killed, stopped := w.processors[i], w.processors[i+1]
		killed.kill()
		if err := stopped.terminate(15 * time.Second); err != nil {
			w.Fatalf("after SIGTERM %s ended with %v\n%s", stopped.name, err, stopped.tail(20))
		}
		killed.start()
		stopped.start()
		w.settle()
	}
}

func (w *world) eachProcessor(do func(*processor)) {
	for _, p := range w.processors {
		do(p)
	}
}

// losePositions restarts all processors, and deletes the topic of positions while their chains lag.
func (w *world) losePositions() {
	w.Helper()
	w.eachProcessor(func(p *processor) { p.kill() })
	w.eachProcessor((*processor).start)
	w.settle()
	w.Log("the topic of positions is deleted")
	if _, err := w.admin.DeleteTopic(w.Context(), judge.DefaultTopics().Positions); err != nil {
		w.Fatal(err)
	}
	time.Sleep(4 * w.pane)
	w.settle()
}

// resizeAfterAKill kills all processors under load, and lets them go on with n repartition partitions.
func (w *world) resizeAfterAKill(n int) {
	w.Helper()
	// A resize needs all partitions to have published the same panes, so the kill comes just before one is due.
	time.Sleep(time.Until(time.Now().Truncate(w.pane).Add(2*w.pane + w.grace - time.Second)))
	w.eachProcessor(func(p *processor) { p.kill() })
	eventually(w.T, patience, "counter resize succeeds", func() bool {
		status, _, errOut := w.counter("resize", "--partitions", fmt.Sprint(n), "--yes")
		if strings.Contains(errOut, "cannot be divided") {
			w.Fatalf("counter resize: %s", errOut)
		}
		return status == good // it refuses while the groups still list the killed processors
	})
	w.store = append(w.store, fmt.Sprint("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=", n))
	w.eachProcessor((*processor).start)
	w.eachProcessor(func(p *processor) { eventually(w.T, settleWithin, "a processor is ready", p.ready) })
	w.stopLoad()
	if status, _, errOut := w.counter("export", "--wait"); status != good {
		w.Fatalf("counter export: %s", errOut)
	}
}
