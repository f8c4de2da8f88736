//go:build unix

package chaos_test

import (
	"maps"
	"time"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/proxy"
)

// stableWithin is the longest time that readers of the repartition topic may stay
// blocked by an open transaction after that transaction's producer has been fenced.
const stableWithin = time.Second

// orphan kills a processor while one of its transactions is open in the
// repartition topic. No reader gets past that transaction. The processor that takes over
// must end the transaction by fencing, and not leave it open until it times out.
func (w *world) orphan() {
	w.Helper()
	// A stage may have fewer tasks than there are processors. So a processor that owns an open window
	// does not always lead a PARTITION task, and both conditions must be checked.
	p := w.pick("a processor owns an open window and leads a PARTITION task", func(p *processor) bool {
		return p.openWindows() > 0 && len(p.leads(partitionID)) > 0
	})
	f := w.broker.network.Inflict(proxy.Fault{Kind: proxy.Hold, ID: judge.DefaultTopics().Positions, Client: p.member()})
	defer w.broker.network.Remove(f)
	if !w.awaitFault(f) {
		return
	}
	fences := w.broker.network.Fence(f.Hit()).Count
	time.Sleep(300 * time.Millisecond) // wait until all transactions except the held one have ended
	stuck := w.stable()
	time.Sleep(time.Second)
	if now := w.stable(); !maps.Equal(now, stuck) || w.broker.network.Fence(f.Hit()).Count > fences {
		w.Errorf("this run proves nothing: the transaction was fenced before the kill, or it did not block readers "+
			"(the last stable offsets were %v, and are now %v)", stuck, now)
	}
	w.Logf("kill -9 of %v; its transaction with the id %s is still open", p, f.Hit())
	w.interrupt("kill -9", p)
	p.process.kill() // the other processors take over at once
	eventually(w.T, 40*time.Second, "the dead processor's task is fenced", func() bool {
		return w.broker.network.Fence(f.Hit()).Count > fences
	})
	fence := w.broker.network.Fence(f.Hit())
	for partition, at := range stuck {
		eventually(w.T, 20*time.Second, "the repartition topic advances", func() bool { return w.stable()[partition] > at })
		if after := time.Since(fence.At); after > stableWithin {
			w.Errorf("repartition partition %d advanced %v after the fencing of %s, want at most %v", partition, after, f.Hit(), stableWithin)
		} else {
			w.Logf("repartition partition %d, which stood at offset %d, advanced at most %v after the fencing", partition, at, after.Round(time.Millisecond))
		}
	}
	f.Release() // the dead processor's commit now reaches the broker, too late
	p.start()
}

// stable returns the repartition topic's last stable offsets, up to which readers of
// committed records can read.
func (w *world) stable() map[int]int64 {
	w.Helper()
	topic := judge.DefaultTopics().Repartition
	listed, err := w.admin.ListCommittedOffsets(w.Context(), topic)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		w.Fatalf("list stable offsets: %v", err)
	}
	offsets := make(map[int]int64)
	for p, o := range listed[topic] {
		offsets[int(p)] = o.Offset
	}
	return offsets
}
