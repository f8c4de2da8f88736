//go:build unix

package chaos_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/load"
	"distributed-counter/test/chaos/proxy"
)

// manyVideos is so large that each repartition partition needs more than one
// transaction to publish a pane. Each partition has a third of the videos. Each video has a
// final count, a changelog record and, in most cases, a running count. A transaction
// holds about 25,000 records at most.
const manyVideos = 250_000

// testChunks waits until two processors are each between two chunks of a publication. Then
// it kills one of these processors and, at the same moment, the broker.
func testChunks(t *testing.T, s setup) {
	s.pane = 4 * time.Second // long enough that all likes of this test arrive within one or two panes
	w := newWorld(t, s)
	w.addProcessors(3)
	second := make([]*proxy.Fault, 2)
	for p := range second {
		second[p] = w.broker.network.Inflict(proxy.Fault{Kind: proxy.Hold, ID: countID(p), Finals: true, After: 1})
	}
	w.burst(manyVideos)
	victim := w.leader(0)
	if w.leader(1) == victim {
		t.Fatalf("%v leads COUNT 0 and COUNT 1, but this test needs a different leader for each", victim)
	}
	for p, f := range second {
		w.awaitFault(f)
		eventually(t, 10*time.Second, "a chunk is committed", func() bool { return w.watch.Chunks(p) > 0 })
	}
	t.Logf("two publications are in their second chunk; kill -9 of the broker and of %v", victim)
	victim.process.kill()
	w.broker.kill()
	w.broker.start()
	victim.start()
	w.settle()
	w.stopLoad()
	w.mustHold()
	for p := range partitions {
		t.Logf("repartition partition %d: %d chunks did not complete their publication", p, w.watch.Chunks(p))
	}
}

// leader returns the processor that leads a COUNT partition.
func (w *world) leader(partition int) *processor {
	w.Helper()
	for _, p := range w.processors {
		if slices.Contains(p.leads(countID), partition) {
			return p
		}
	}
	w.Fatalf("no processor leads COUNT %d", partition)
	return nil
}

// burst sends one like to each of n videos. It sends them near the end of a ten-pane window,
// so that the window closes soon afterwards.
func (w *world) burst(n int) {
	w.Helper()
	l, err := load.New(load.Config{Videos: ids(w.seed, n), Log: w.answers()})
	if err != nil {
		w.Fatal(err)
	}
	w.stopLoad = func() {
		if err := l.Close(); err != nil {
			w.Errorf("load: %v", err)
		}
		w.stopLoad = func() {}
	}
	time.Sleep(time.Until(time.Now().Add(2 * w.pane).Truncate(10 * w.pane).Add(8 * w.pane)))
	began := time.Now()
	if err := l.Burst(w.Context(), []string{w.broker.client}, judge.DefaultTopics().Ingestion); err != nil {
		w.Fatal(fmt.Errorf("burst: %w", err))
	}
	w.Logf("sent %d likes in %v", n, time.Since(began).Round(time.Millisecond))
}
