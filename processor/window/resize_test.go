package window_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Two simulated fleets of processors get the same likes. One fleet keeps a single repartition partition, and the
// other fleet changes its number of partitions now and then. Both fleets must end with the same final counts, the
// same numbers of late likes and the same totals. Totals and viewers' shares must also equal plain sums.
func TestResizeChangesNoCount(t *testing.T) {
	race.SkipSlow(t)
	resized, unsettled, late := compareResized(t, 300)
	t.Logf("%d resizes, %d resizes refused with ErrUnsettled, %d late likes", resized, unsettled, late)
	if resized < 300 || unsettled < 50 || late < 100 {
		t.Error("the test covers too little: want at least 300 resizes, 50 refused resizes and 100 late likes")
	}
}

func TestResizeChangesNoCountBriefly(t *testing.T) { compareResized(t, 60) }

func compareResized(t *testing.T, seeds uint64) (resized, unsettled, late int) {
	t.Helper()
	for seed := range seeds {
		r := &resizing{t: t, rng: rand.New(rand.NewPCG(seed, 0)), want: map[string]account{}, kinds: 1 + 3*int(seed%2)}
		one, many := r.fleet(1), r.fleet(1+r.rng.IntN(4))
		for range 40 {
			switch r.rng.IntN(8) {
			case 0:
				if err := many.resize(1+r.rng.IntN(5), 1+r.rng.IntN(200)); err == nil {
					resized++
				} else if !errors.Is(err, window.ErrUnsettled) {
					t.Fatal(err)
				} else {
					unsettled++
				}
			case 1:
				r.partitions++
			default:
				r.commit(one, many)
			}
			many.work()
		}
		r.ending = true
		r.clock += 20 * modelPane.Milliseconds()
		for range r.partitions + 1 {
			r.commit(one, many)
		}
		for _, f := range []*resizedFleet{one, many} {
			for _, q := range f.parts {
				q.fold(t)
				q.publish(t)
			}
		}
		for _, c := range one.finals {
			late += int(c.count.Late)
		}
		if got := many.accounts(); !maps.Equal(got, r.want) {
			t.Fatalf("seed %d: the totals and shares are %v, want %v", seed, got, r.want)
		}
		if !maps.Equal(one.finals, many.finals) {
			t.Fatalf("seed %d: final counts differ\nwith one partition  %v\nwith several        %v", seed, one.finals, many.finals)
		}
	}
	return resized, unsettled, late
}

// resizing holds the ingestion partitions that both fleets read.
type resizing struct {
	t          *testing.T
	rng        *rand.Rand
	clock      int64
	partitions int // number of ingestion partitions, minus one
	next       int // number of commits; decides which ingestion partition commits next
	offsets    []int64
	ending     bool // if true, no likes come, and the fleets publish everything that is due
	kinds      int  // how many kinds of likes there are
	want       map[string]account
}

type account struct{ total, share int64 }

func (a account) plus(total, share int64) account { return account{a.total + total, a.share + share} }

// accounts returns what the stores have.
func (f *resizedFleet) accounts() map[string]account {
	all := make(map[string]account)
	for _, q := range f.parts {
		for id, v := range q.store.videos {
			all[id] = account{v.Total(), v.Share}
		}
	}
	return all
}

type resizedFleet struct {
	r      *resizing
	topic  byte
	parts  []*resizedPart
	tasks  []window.IngestionPosition // by ingestion partition
	sparse map[int]*window.Combiner   // by ingestion partition: the tasks that have run since the last resize
	finals map[finalKey]total
}

type total struct {
	count window.Count
	total int64
}

type resizedPart struct {
	f       *resizedFleet
	counter *window.Counter
	store   *shelf
	log     [][]byte
}

func (r *resizing) fleet(n int) *resizedFleet {
	f := &resizedFleet{r: r, sparse: make(map[int]*window.Combiner), finals: make(map[finalKey]total)}
	for range n {
		f.add(window.Position{Identity: f.identity(), Published: never, At: window.Progress{Frontier: never}}, nil)
	}
	return f
}

func (f *resizedFleet) identity() window.Identity {
	return window.Identity{Group: "g", Pane: modelPane, From: window.TopicID{f.topic}, To: window.TopicID{f.topic, 1}}
}

func (f *resizedFleet) add(pos window.Position, log [][]byte) {
	f.parts = append(f.parts, &resizedPart{f: f, counter: window.NewCounter(pos), store: newShelf(), log: log})
}

// commit writes the same new likes of the next ingestion partition to each fleet.
func (r *resizing) commit(fleets ...*resizedFleet) {
	p := r.next % (r.partitions + 1)
	r.next++
	type like struct {
		at    int64
		video string
		n     int64
		kind  likes.Kind
	}
	var all []like
	r.clock += r.rng.Int64N(modelPane.Milliseconds())
	for n := r.rng.IntN(6); n > 0 && !r.ending; n-- {
		l := like{r.clock - r.rng.Int64N(3*modelPane.Milliseconds()), fmt.Sprintf("v%d", r.rng.IntN(9)),
			1 + r.rng.Int64N(likes.MaxCount), likes.Kind(r.rng.IntN(r.kinds))}
		if r.rng.IntN(4) == 0 {
			l.n = -l.n
		}
		all = append(all, l)
		r.want[l.video] = r.want[l.video].plus((&counted{n: l.n, kind: l.kind}).effect())
	}
	for p >= len(r.offsets) {
		r.offsets = append(r.offsets, 0)
	}
	for _, f := range fleets {
		for p >= len(f.tasks) {
			f.tasks = append(f.tasks, window.IngestionPosition{Pane: modelPane, To: f.identity().From, Epoch: window.NoEpoch, Base: int64(r.partitions)})
		}
		if f.sparse[p] == nil {
			f.sparse[p] = window.NewCombiner(window.CombinerConfig{IngestionPartition: p, RepartitionPartitions: len(f.parts), Grace: modelGrace}, f.tasks[p])
		}
		c := f.sparse[p]
		for i, l := range all {
			h := &likes.Headers{Count: l.n, Kind: l.kind}
			if err := c.AddLikes(r.offsets[p]+int64(i), l.at, []byte(l.video), h); err != nil {
				r.t.Fatal(err)
			}
		}
		c.AdvanceWatermark(r.clock)
		commit := c.FlushSparse
		if f == fleets[0] {
			commit = c.Flush
		}
		flush := commit(r.partitions + 1)
		f.tasks[p] = flush.Position
		for q, batches := range flush.Batches {
			f.parts[q].log = append(f.parts[q].log, batches...)
		}
	}
	r.offsets[p] += int64(len(all))
}

// work lets some partitions fold, and publish what is due.
func (f *resizedFleet) work() {
	for _, q := range f.parts {
		if f.r.rng.IntN(6) > 0 {
			q.fold(f.r.t)
		}
		if f.r.rng.IntN(6) > 0 {
			q.publish(f.r.t)
		}
	}
}

func (q *resizedPart) fold(t *testing.T) {
	for at := q.counter.Next(); at < int64(len(q.log)); at++ {
		if _, err := q.counter.Fold(at, q.log[at]); err != nil {
			t.Fatal(err)
		}
	}
}

func (q *resizedPart) unpublished(t *testing.T) *window.Unpublished {
	u := window.NewUnpublished(q.counter.Position())
	for at := q.counter.Position().Replay; at < int64(len(q.log)); at++ {
		if err := u.Fold(at, q.log[at]); err != nil {
			t.Fatal(err)
		}
	}
	return u
}

func (q *resizedPart) publish(t *testing.T) {
	for {
		chunk, err := q.counter.Plan(q.store, 1+q.f.r.rng.IntN(20))
		if err != nil {
			t.Fatal(err)
		}
		if chunk == nil || !q.f.r.ending && q.f.r.rng.IntN(10) == 0 {
			return
		}
		for _, p := range chunk.Panes {
			for _, final := range p.Finals {
				key := finalKey{strings.Clone(final.ID), final.Window, p.Pane}
				if _, twice := q.f.finals[key]; twice {
					t.Fatalf("%+v is published twice", key)
				}
				q.f.finals[key] = total{final.Count, final.Total}
			}
		}
		q.store.put(chunk)
		q.counter.Apply(chunk)
	}
}

// resize does what "counter resize" does: it creates new topics, divides the
// videos, and gives the tasks positions that name the new topics.
func (f *resizedFleet) resize(n, limit int) error {
	old := f.parts
	all := make([]*window.Unpublished, len(old))
	for i, q := range old {
		all[i] = q.unpublished(f.r.t)
	}
	for p, c := range f.sparse {
		if c.Lags() != nil {
			window.Level(all, p, f.tasks[p], c.Lags())
		}
	}
	f.topic++
	resized, err := window.Resize(all, f.tasks, n, f.identity(), window.TopicID{9}, limit)
	if err != nil {
		f.topic--
		return err
	}
	f.parts = nil
	for _, s := range resized.Shares {
		pos, err := window.ParsePosition(s.Position.Append(nil))
		if err != nil {
			f.r.t.Fatal(err)
		}
		f.add(pos, slices.Clone(s.Batches))
	}
	for _, q := range old {
		for id, v := range q.store.videos {
			f.parts[likes.Partition([]byte(id), n)].store.videos[id] = v
		}
	}
	f.tasks = resized.Ingestion
	clear(f.sparse)
	again := make([]*window.Unpublished, n)
	for i, q := range f.parts {
		again[i] = q.unpublished(f.r.t)
	}
	if got, want := window.Deltas(again), window.Deltas(all); !maps.Equal(got, want) {
		f.r.t.Fatalf("unpublished likes: %d new partitions have %v, %d old ones had %v", n, got, len(old), want)
	}
	return nil
}

// An ingestion topic is created again with fewer partitions, while a like of the old
// topic is not published yet. A resize keeps this like, even if the like's ingestion partition is gone.
func TestResizeWithIngestionPartitionsGone(t *testing.T) {
	for liked := range 2 {
		first := window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}
		before, offset := window.NewUnpublished(first), int64(0)
		tasks := make([]*window.Combiner, 2)
		flush := func(task, of int) {
			t.Helper()
			if err := before.Fold(offset, tasks[task].Flush(of).Batches[0][0]); err != nil {
				t.Fatal(err)
			}
			offset++
		}
		at := 5 * modelPane.Milliseconds()
		for i := range tasks {
			tasks[i] = window.NewCombiner(window.CombinerConfig{IngestionPartition: i, RepartitionPartitions: 1},
				window.IngestionPosition{Identity: modelIdentity, Epoch: window.NoEpoch})
			tasks[i].AdvanceWatermark(at)
			flush(i, 2)
		}
		if err := tasks[liked].Add(0, at, []byte("cat")); err != nil {
			t.Fatal(err)
		}
		flush(liked, 2)
		tasks[0].Move(window.TopicID{9}, 0, window.NoEpoch)
		tasks[0].AdvanceWatermark(at + 1)
		flush(0, 1)
		checkKept(t, before, tasks[0].Position(), tasks[1].Position())
		checkKept(t, before, tasks[0].Position()) // the position of task 1 has been lost in the meantime
	}
}

// The very first batch has a like that is not published yet. Then the ingestion topic is created again, and the new
// topic has no likes. A resize keeps the unpublished like.
func TestResizeAfterNewIngestionTopic(t *testing.T) {
	before := window.NewUnpublished(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
	task := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity, Epoch: window.NoEpoch})
	at := 5 * modelPane.Milliseconds()
	if err := task.Add(0, at, []byte("cat")); err != nil {
		t.Fatal(err)
	}
	for offset := range int64(2) {
		if err := before.Fold(offset, task.Flush(1).Batches[0][0]); err != nil {
			t.Fatal(err)
		}
		task.Move(window.TopicID{9}, 0, window.NoEpoch)
		task.AdvanceWatermark(at + 1)
	}
	checkKept(t, before, task.Position())
}

// checkKept resizes from one partition to one, and checks that the only unpublished like is still there.
func checkKept(t *testing.T, before *window.Unpublished, tasks ...window.IngestionPosition) {
	t.Helper()
	resized, err := window.Resize([]*window.Unpublished{before}, tasks, 1, modelIdentity, window.TopicID{}, window.MaxBatch)
	if err != nil {
		t.Fatal(err)
	}
	after := window.NewUnpublished(resized.Shares[0].Position)
	for i, b := range resized.Shares[0].Batches {
		if err := after.Fold(int64(i), b); err != nil {
			t.Fatal(err)
		}
	}
	got, want := window.Deltas([]*window.Unpublished{after}), window.Deltas([]*window.Unpublished{before})
	if len(want) != 1 || !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
