package window_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/window"
)

// The model has ingestion partitions, a log, and two or three members. Real Combiners write the
// likes of the ingestion partitions to the log, which stands for the repartition topic. Each
// member stands for a processor, and has a real Counter and a plain store. Normally one member
// leads, but several may act as leaders at once. A seed decides each step:
//
//   - likes come in order, late, after a long pause, or with an earlier time in a header;
//     in half of the schedules, they are of all four kinds;
//   - ingestion partitions are added, lose their last records, or are
//     recreated, and their tasks lag, abort or restart; in a third of the schedules, commits are sparse;
//   - members fold, follow, are elected, plan, write, commit or abort; a
//     member may also crash between any two steps, lose its store in a
//     crash, go on after it was fenced, or miss the outcome of a commit;
//   - panes are published in chunks, with folds and running counts in between;
//   - the changelog is compacted, and the repartition topic is truncated.
//
// At every commit and at the end, the test checks the following properties
// against the oracle, a simple second implementation of counting:
//
//	final counts   each window's count, late count and total are published once (I3);
//	               no pane is published before the watermarks allow it (I4); no pane is
//	               missing at the end (I1, I5); each 10-minute count equals the sum of its
//	               ten 1-minute counts, and the sum of its two 5-minute counts (I2)
//	position       the replay offset is at or before the first unpublished like
//	               and never goes back; the position holds the progress as it was
//	               before the record at that offset
//	running        running counts equal those of the oracle for the part of the
//	               repartition topic that was folded, and at the end none is stale
//	videos         each published record has the oracle's total and viewers' share,
//	               and the rows of its last ten panes
//	stores         each member's store equals one restored from the changelog, and
//	               all counters print the same state (I5)
//
// In the model, a fence is a single step. Brokers and rebalances are tested in
// package simulation, whose package comment explains the invariants I1 to I5.
var (
	seeds     = flag.Int("seeds", 1500, "number of schedules (random runs of the model) to run")
	firstSeed = flag.Int64("first", 0, "the seed of the first schedule")
	seed      = flag.Int64("seed", -1, "run only the schedule with this seed, and print its steps")
)

func TestModel(t *testing.T) {
	race.SkipSlow(t)
	if *seed >= 0 {
		w := runWorld(*seed, mutation{})
		t.Logf("schedule %d:\n%s", *seed, strings.Join(w.trace, "\n"))
		for _, e := range w.errs {
			t.Error(e)
		}
		return
	}
	sum := runSchedules(t, *firstSeed, *seeds)
	t.Logf("%d schedules: %+v", *seeds, sum)
	if *seeds >= 500 {
		sum.mustHaveSeenAll(t)
	}
}

func TestModelBriefly(t *testing.T) { runSchedules(t, 0, 100) }

func runSchedules(t *testing.T, first int64, n int) tally {
	t.Helper()
	var sum tally
	for s := first; s < first+int64(n); s++ {
		w := runWorld(s, mutation{})
		sum.add(&w.tally)
		if len(w.errs) > 0 {
			t.Fatalf("schedule %d: %s\nrepeat it with: go test ./processor/window -run 'TestModel$' -v -seed %d",
				s, strings.Join(w.errs[:min(5, len(w.errs))], "\n"), s)
		}
	}
	return sum
}

// Each of these mistakes once appeared in a draft of the design. The model
// must notice each of them, or else a pass of TestModel proves nothing.
func TestModelCatches(t *testing.T) {
	for _, tt := range []struct {
		name string
		mutation
	}{
		{"a chunk is written to the store before it is committed", mutation{storeFirst: true}},
		{"a replay begins with the newest watermarks instead of those at the replay offset",
			mutation{newestMarks: true}},
		{"the replay offset skips the likes of a pane that is only partly published", mutation{skipBegun: true}},
		{"a new leader does not fence the old leader", mutation{noFence: true}},
		{"a count is stored in the pane after the video's newest pane, whatever its real pane is", mutation{noNumber: true}},
		{"a PARTITION task keeps the watermark of an aborted transaction", mutation{keepWatermark: true}},
		{"running counts are treated as sent although their transaction was aborted", mutation{forgetRunning: true}},
		{"a PARTITION task ignores leader epochs, and so overlooks lost records", mutation{forgetEpochs: true}},
		{"a PARTITION task resumes a chain that lags at the place of its position", mutation{forgetLags: true}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			const limit = 4000
			for s := range int64(limit) {
				w := runWorld(s, tt.mutation)
				if len(w.errs) > 0 && !strings.HasPrefix(w.errs[0], "panic") { // a panic is not a finding of the model
					t.Logf("schedule %d: %s", s, w.errs[0])
					return
				}
			}
			t.Errorf("the model did not notice this mistake in %d schedules", limit)
		})
	}
}

// mutation is a deliberate mistake in a world; the zero value means no mistake. If a
// mutation changes where or how a replay begins, the model skips its direct check of
// the position. The model must then notice the mistake by its effect on the counts.
type mutation struct {
	storeFirst, newestMarks, skipBegun, noFence, noNumber, keepWatermark, forgetRunning, forgetEpochs, forgetLags bool
}

// tally counts what happened in the schedules, so that a test can check that
// every kind of event happened.
type tally struct {
	Chunks, Splits, Late, Nights, Zombies, LostAnswers, Aborts, CombinerAborts int
	MidTxnCrashes, LostStores, Compactions, Truncations, Restarts, RunningSent int
	FoldedInPart, FollowedAhead, Grown, Cut, Recreated, Shrunk, Unlikes, Parts int
	Together, ViewerTimes, Shares, Quiet, LeftOut, Packs, Resends              int
}

func (a *tally) add(b *tally) {
	for i, n := range b.all() {
		*a.all()[i].n += *n.n
	}
}

func (a *tally) mustHaveSeenAll(t *testing.T) {
	t.Helper()
	for _, n := range a.all() {
		if *n.n < 10 {
			t.Errorf("only %d %s in all schedules: the model no longer covers enough", *n.n, n.name)
		}
	}
}

type namedInt struct {
	name string
	n    *int
}

func (a *tally) all() []namedInt {
	return []namedInt{
		{"chunks", &a.Chunks}, {"chunks that end within a pane", &a.Splits}, {"late likes", &a.Late},
		{"long pauses", &a.Nights}, {"crashes in a transaction", &a.MidTxnCrashes},
		{"leaders that were fenced", &a.Zombies}, {"commits with an unknown outcome", &a.LostAnswers},
		{"aborted transactions of COUNT", &a.Aborts}, {"aborted transactions of PARTITION", &a.CombinerAborts},
		{"lost stores", &a.LostStores}, {"compactions", &a.Compactions}, {"truncations", &a.Truncations},
		{"restarts at a later replay offset", &a.Restarts}, {"running counts", &a.RunningSent},
		{"folds during a transaction", &a.FoldedInPart}, {"positions ahead of the follower", &a.FollowedAhead},
		{"added partitions", &a.Grown}, {"ingestion partitions that lost their last records", &a.Cut}, {"recreated ingestion topics", &a.Recreated},
		{"partial counters", &a.Parts}, {"chunks of several panes", &a.Together},
		{"partitions that are gone", &a.Shrunk}, {"unlikes", &a.Unlikes}, {"sums of viewers", &a.ViewerTimes},
		{"records with a share", &a.Shares}, {"records of a pane without a count", &a.Quiet},
		{"commits that leave the partition out", &a.LeftOut}, {"counters that packed their videos", &a.Packs},
		{"resends of all running counts", &a.Resends},
	}
}

const (
	modelPane  = 4 * time.Second
	modelGrace = 500 * time.Millisecond
	modelIdle  = 1000 // ms
	modelVideo = 6
)

// modelLive is the topic of running counts.
var modelLive = window.TopicID{7}

// world is the state of one schedule, that is, of one random run of the model.
type world struct {
	mutation
	tally
	rng   *rand.Rand
	clock int64 // ms
	limit int   // records in a chunk
	room  int   // memory of a leader's counter, in bytes; 0: no limit
	kinds bool  // likes are of all kinds
	trace []string
	errs  []string

	partitions   []*ingestion
	produced     int          // number of records ever written to ingestion partitions
	counted      map[int]bool // by record number: whether the record is in a commit
	repartitions int          // number of repartition partitions; the model checks only partition 0

	log      [][]byte // the repartition topic's records, by offset; nil for one that is not a data record
	logStart int64
	oracle   *oracle
	counts   int // length of the schedule, in units of 30 random steps

	changelog []change
	txns      []*txn
	members   []*member
	epoch     int // epoch of the last fence

	finals map[finalKey]window.Count
	live   map[string]window.RunningCounts // the last committed running counts of each video
}

func runWorld(seed int64, m mutation) (w *world) {
	rng := rand.New(rand.NewPCG(uint64(seed), 1))
	w = &world{
		mutation: m, rng: rng, kinds: seed%2 == 1,
		clock:        modelPane.Milliseconds() * int64(rng.IntN(40)-10),
		limit:        1 + rng.IntN(12),
		repartitions: []int{1, 2, 1, 2, 3, 13}[rng.IntN(6)],
		oracle:       newOracle(modelPane.Milliseconds()),
		counts:       10 + rng.IntN(40),
		counted:      map[int]bool{},
		finals:       map[finalKey]window.Count{},
		live:         map[string]window.RunningCounts{},
	}
	defer func() {
		if r := recover(); r != nil { // a check inside package window has found a bug
			w.fault("panic: %v", r)
			w.note("%s", debug.Stack())
		}
	}()
	if rng.IntN(2) == 0 {
		w.limit *= 10 // so that a chunk can hold many panes
	}
	if rng.IntN(3) == 0 {
		w.room = window.VideoBytes * (1 + rng.IntN(2*modelVideo))
	}
	w.begin(1+rng.IntN(3), 2+rng.IntN(2))
	for range w.counts * 30 {
		w.step()
	}
	w.finish()
	return w
}

func (w *world) begin(partitions, members int) {
	for range partitions {
		w.addIngestion()
	}
	t := w.open(0) // write the position of a first start, when nothing is published
	start := window.Position{Identity: modelIdentity, Running: modelLive, Published: never, At: window.Progress{Frontier: never}}
	w.write(t, change{value: start.Append(nil)})
	t.state = committed
	for i := range members {
		m := &member{name: i, store: newShelf()}
		w.members = append(w.members, m)
	}
}

func (w *world) step() {
	m := w.members[w.rng.IntN(len(w.members))]
	switch x := w.rng.IntN(100); {
	case x < 14:
		w.stepIngestion()
	case x < 16:
		w.elect(m)
	case x < 18:
		w.crash(m)
	case x < 19:
		w.compact()
	case x < 20:
		w.truncate()
	case x < 21:
		w.expire()
	default:
		w.stepMember(m)
	}
}

func (w *world) note(format string, args ...any) {
	w.trace = append(w.trace, fmt.Sprintf(format, args...))
}

func (w *world) fault(format string, args ...any) {
	w.errs = append(w.errs, fmt.Sprintf(format, args...))
	w.note("FAULT: "+format, args...)
}

func (w *world) oneIn(n int) bool { return w.rng.IntN(n) == 0 }
