package simulation

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
)

// aimsAtViewer decides whether a fault strikes the stage VIEWER. In a world without likers it takes no
// random number, which would change what the seed decides.
func (w *world) aimsAtViewer(rng random) bool { return w.plan.likers > 0 && rng.oneIn(2) }

var (
	viewerWrites  = requests{"a write of VIEWER", func(f *frame) bool { return f.key == kmsg.Produce.Int16() && f.from("viewer") }}
	endsViewerTxn = requests{"an end of a transaction of VIEWER", func(f *frame) bool { return f.key == kmsg.EndTxn.Int16() && f.from("viewer") }}
)

// viewerRefusals are the errors that the fault "refuse" has for the topics of viewers.
var viewerRefusals = []kfake.Fault{
	{Keys: []kmsg.Key{kmsg.Produce}, Topic: pairs.DefaultPairs, Err: kerr.NotLeaderForPartition},
	{Keys: []kmsg.Key{kmsg.Produce}, Topic: pairs.DefaultPairs, Err: kerr.UnknownServerError},
	{Keys: []kmsg.Key{kmsg.Produce}, Topic: pairs.DefaultPairs, Err: kerr.NotEnoughReplicasAfterAppend},
	{Keys: []kmsg.Key{kmsg.Fetch}, Topic: pairs.DefaultPairs, Err: kerr.LeaderNotAvailable},
	{Keys: []kmsg.Key{kmsg.Fetch}, Topic: pairs.DefaultIntents, Err: kerr.LeaderNotAvailable},
}

// viewerHoldUps hold up VIEWER alone.
var viewerHoldUps = []holdUp{
	{"open-intents", "transaction open in", sparesOthers(func(w *world) func() { return w.openTransaction(pairs.DefaultIntents) })},
	{"no-leader-of-intents", "leader", sparesOthers(func(w *world) func() { return w.leaderless(pairs.DefaultIntents) })},
	{"no-leader-of-pairs", "leader", sparesOthers(func(w *world) func() {
		// The partition may own no liker, and a task notices only when it has to write.
		defer w.crowd.send(0, pairs.Intent{Op: pairs.Open, Video: doomed})
		return w.leaderless(pairs.DefaultPairs)
	})},
}

// sparesOthers adds a check to a hold-up: before it ends, anonymous likes must be counted in time.
func sparesOthers(begin func(*world) func()) func(*world) func() {
	return func(w *world) func() {
		end := begin(w)
		return func() {
			w.checkCountingResumes(holdUp{name: "of-viewer"})
			end()
		}
	}
}

// pairLosses says what processors may be doing when the topic of pairs loses its end: they run, they are stopped
// and keep their stores, or they are killed and lose them.
var pairLosses = []string{"running", "stopped", "diskless"}

// losePairs makes each partition of the topic of pairs lose its end. The sums of the lost transactions stay
// in the ingestion topic.
func (w *world) losePairs(how string, rng random) {
	w.note("the topic of pairs loses its end; the processors are %s", how)
	w.counters.add("losses of pairs")
	lose := func() { w.loseEndsOf([]string{pairs.DefaultPairs}, rng) }
	switch how {
	case "running":
		lose()
	case "stopped":
		w.whileStopped(lose)
	case "diskless":
		for _, l := range w.running() {
			l.h.kill(restart{store: emptyStores})
		}
		lose()
		w.revive()
	case waiting:
		w.losePairsAndWait(rng)
	default:
		panic("simulation: no such loss of pairs: " + how)
	}
	// A kill may interrupt the repair.
	if l, then := w.randomLife(rng), w.restart(rng); l != nil && rng.oneIn(2) {
		l.wire.add(&trigger{match: endsViewerTxn.nth(rng.IntN(4)), after: rng.oneIn(2), fire: func() { l.h.kill(then) }})
	}
	for end := time.Now().Add(20 * time.Second); time.Now().Before(end); time.Sleep(time.Second) {
		w.revive()
	}
	w.disarm()
	for _, h := range w.hosts[:2] {
		h.start()
	}
	w.waitUntilReady(resumed+10*w.plan.slack(), "the loss of pairs")
}

// firstPosition returns the offset after the first position in a partition of the pairs, and 0 for other topics.
// No loss goes back further: a task without any position may hold, and wait for an operator.
func (w *world) firstPosition(at topicPartition) int64 {
	if at.topic != pairs.DefaultPairs {
		return 0
	}
	for _, r := range w.observer.snapshot().read(at) {
		if string(r.Key) == pairs.PositionKey && !r.cut && !isStrangers(r) {
			return r.Offset + 1
		}
	}
	return 0
}
