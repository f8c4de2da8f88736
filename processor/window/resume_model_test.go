package window_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Power cuts destroy some of the last records of an ingestion partition, of the topic of positions and of the
// repartition partitions. COUNT then asks PARTITION to resend the missing likes. In the end, each like that is
// still in the ingestion partition is in its repartition partition exactly once. A like that the ingestion
// partition has lost is in its repartition partition at most once.
func TestResume(t *testing.T) {
	race.SkipSlow(t)
	var seen happened
	for seed := range uint64(3000) {
		r := &resumed{happened: &seen, t: t, rng: rand.New(rand.NewPCG(seed, 0)), sparse: seed%3 > 0}
		r.run()
		if t.Failed() {
			t.Fatalf("seed %d\n%s", seed, r.trace)
		}
	}
	t.Logf("%+v", seen)
	if min(seen.cut, seen.resumed, seen.again, seen.moved, seen.lagging) < 100 {
		t.Error("at least one of these events happened fewer than 100 times: the test no longer covers enough")
	}
}

// happened counts events in all runs.
type happened struct {
	cut     int // the ingestion partition lost its last records
	resumed int // a task had to send likes again
	again   int // a new task began while its predecessor was still resending likes
	moved   int // while resending likes, a task noticed that Kafka had lost records before the task's position
	lagging int // a task began at a position with lags
}

// resumed is an ingestion partition, its task, and what the task has written.
type resumed struct {
	*happened
	t         *testing.T
	rng       *rand.Rand
	trace     string
	records   []resumedRecord
	epoch     int32 // of the partition's leader
	produced  int   // number of records produced so far, including lost ones
	positions []stored
	sparse    bool
	parts     []repartition
	task      *window.Combiner
	damaged   bool // true if some records are unreadable; the task does not learn the epoch of such a record
	resuming  bool // the task sends likes again
	ending    bool // no more records come
}

// stored is what a commit leaves in the topic of positions.
type stored struct {
	pos  window.IngestionPosition
	lags []int64
}

type resumedRecord struct {
	id    string // unique among all records; "" if the record cannot be read
	epoch int32
}

func (r *resumed) run() {
	r.damaged = r.rng.IntN(5) == 0
	r.parts = make([]repartition, []int{1, 2, 3, 4, 16}[r.rng.IntN(5)])
	for q := range r.parts {
		r.parts[q].refold(nil)
	}
	r.start()
	for range 5 + r.rng.IntN(20) {
		switch r.rng.IntN(8) {
		case 0:
			r.powerCut()
		case 1:
			r.start()
		default:
			r.work()
		}
	}
	r.damaged, r.ending = false, true
	r.produce(1)
	for range 100 {
		r.work()
		if r.gap() {
			r.start()
		} else if r.task.Next() == int64(len(r.records)) && !r.task.Dirty() {
			r.check()
			return
		}
	}
	r.t.Error("the task is still resending likes after 100 rounds")
}

func (r *resumed) note(format string, args ...any) { r.trace += fmt.Sprintf(format+"\n", args...) }

// powerCut makes each topic lose a random number of its last records, perhaps
// none. The ingestion partition grows again before the task checks it.
func (r *resumed) powerCut() {
	keep := func(n int) int {
		if r.rng.IntN(3) == 0 {
			return n
		}
		return r.rng.IntN(n + 1)
	}
	n := len(r.records)
	if !r.damaged { // without epochs, nobody can know which records were lost
		n = keep(n)
	}
	if n < len(r.records) {
		r.cut++
	}
	r.records = r.records[:n:n]
	r.positions = r.positions[:keep(len(r.positions))]
	for q := range r.parts {
		log := r.parts[q].log
		r.parts[q].refold(log[:keep(len(log))])
	}
	r.epoch++
	r.note("a power cut leaves %d records and %d positions; %v", n, len(r.positions), r.parts)
	r.produce(r.rng.IntN(15))
	if r.rng.IntN(2) == 0 {
		r.start()
	}
}

func (r *resumed) produce(n int) {
	for range n {
		r.produced++
		id := fmt.Sprintf("v%d", r.produced)
		if r.damaged && r.rng.IntN(3) == 0 {
			id = ""
		}
		r.records = append(r.records, resumedRecord{id, r.epoch})
	}
}

// start begins a task at the last position. If that position is lost or is marked as resuming,
// or if COUNT has asked for missing likes, the task begins at the position that Resume returns.
func (r *resumed) start() {
	pos := window.IngestionPosition{Identity: modelIdentity, Epoch: window.NoEpoch}
	n := len(r.positions)
	var lags []int64
	if n > 0 {
		pos, lags = r.positions[n-1].pos, r.positions[n-1].lags
	}
	earlierRelease := lags != nil && r.rng.IntN(4) == 0 // it takes the lags for a request to resume
	var resume []window.Resumption
	if n == 0 || pos.Resuming || r.gap() || earlierRelease {
		lags = nil
		have := make([]window.IngestionProgress, len(r.parts))
		for q := range have {
			have[q] = r.parts[q].IngestionProgress
		}
		if pos.Resuming {
			r.again++
		}
		var known bool
		if pos, resume, known = window.Resume(modelIdentity, have, 0, modelGrace); !known {
			pos, resume = window.IngestionPosition{Identity: modelIdentity, Epoch: window.NoEpoch}, nil
		}
		r.positions = append(r.positions, stored{pos: pos})
	}
	if lags != nil {
		r.lagging++
	}
	if r.resuming = resume != nil; r.resuming {
		r.happened.resumed++
	}
	r.note("start at %d, epoch %d, place %d; %+v", pos.Next, pos.Epoch, pos.Chain(), resume)
	r.task = window.NewCombiner(window.CombinerConfig{
		RepartitionPartitions: len(r.parts), Grace: modelGrace, Resume: resume, Lags: lags, LeaveOut: 1 + r.rng.Int64N(1<<32),
	}, pos)
}

// validate moves the task back if the ingestion partition has lost records that the task has read. Kafka's clients
// notice such a loss as soon as a partition has a new leader.
func (r *resumed) validate() {
	pos := r.task.Position()
	end, epoch := int64(0), window.NoEpoch
	for _, rec := range r.records {
		if pos.Epoch != window.NoEpoch && rec.epoch > pos.Epoch {
			break
		}
		end, epoch = end+1, rec.epoch
	}
	if end >= pos.Next {
		return
	}
	if pos.Epoch == window.NoEpoch {
		epoch = window.NoEpoch // the position was out of range
	}
	if r.resuming {
		r.moved++
	}
	r.note("moved from %d to %d, epoch %d", pos.Next, end, epoch)
	r.task.Move(modelIdentity.From, end, epoch)
}

// work lets the task read a few records, and commit.
func (r *resumed) work() {
	if !r.ending {
		r.produce(r.rng.IntN(5))
	}
	r.validate()
	for n := r.rng.IntN(8); n > 0 && r.task.Next() < int64(len(r.records)); n-- {
		at := r.task.Next()
		rec := r.records[at]
		if rec.id == "" {
			r.task.ReadEpoch(window.NoEpoch)
			r.task.Skip(at)
			continue
		}
		r.task.ReadEpoch(rec.epoch)
		if err := r.task.Add(at, at, []byte(rec.id)); err != nil {
			r.t.Fatal(err)
		}
	}
	r.task.AdvanceWatermark(int64(len(r.positions))) // so that there is a commit, even without records
	if r.rng.IntN(2) == 0 || !r.task.Dirty() {
		return
	}
	flush := r.task.Flush
	if r.sparse && !r.ending { // in the end, a pane is over
		flush = r.task.FlushSparse
	}
	commit := flush(1)
	r.positions = append(r.positions, stored{commit.Position, r.task.Lags()})
	for q, batches := range commit.Batches {
		for _, value := range batches {
			r.parts[q].fold(r.t, value)
		}
	}
	if r.epoch == 0 && r.gap() {
		r.t.Error("there is a gap, although Kafka has lost nothing")
	}
	r.note("commit up to %d, epoch %d, place %d; %v", commit.Position.Next, commit.Position.Epoch, commit.Position.Chain(), r.parts)
}

// gap reports whether any COUNT task has found a gap in the chain.
func (r *resumed) gap() bool {
	return slices.ContainsFunc(r.parts, func(p repartition) bool { return p.gap })
}

func (r *resumed) check() {
	for q, p := range r.parts {
		for _, rec := range r.records {
			want := 0
			if rec.id != "" && likes.Partition([]byte(rec.id), len(r.parts)) == q {
				want = 1
			}
			if p.likes[rec.id] != want {
				r.t.Errorf("repartition partition %d has %s %d times, want %d", q, rec.id, p.likes[rec.id], want)
			}
		}
		for id, n := range p.likes {
			if n > 1 {
				r.t.Errorf("repartition partition %d has %s %d times, want at most once", q, id, n)
			}
		}
	}
}

// repartition is a repartition partition, and what its COUNT task has folded.
type repartition struct {
	window.IngestionProgress
	log     [][]byte
	counter *window.Counter
	gap     bool // the last batch did not continue the chain
	likes   map[string]int
}

func (p repartition) String() string {
	return fmt.Sprintf("%d %d %v", p.Next-p.Origin.Base, p.Origin.Epoch, p.gap)
}

// refold folds a log from its start.
func (p *repartition) refold(log [][]byte) {
	first := window.Position{Pane: modelPane, From: modelIdentity.To, Published: never, At: window.Progress{Frontier: never}}
	*p = repartition{counter: window.NewCounter(first), likes: make(map[string]int)}
	for _, value := range log {
		p.fold(nil, value)
	}
}

func (p *repartition) fold(t *testing.T, value []byte) {
	p.log = append(p.log, value)
	_, err := p.counter.Fold(int64(len(p.log)-1), value)
	if p.gap = err != nil; p.gap {
		if !errors.Is(err, window.ErrGap) {
			t.Error(err)
		}
		return
	}
	b, err := window.ParseBatch(value)
	if err != nil {
		t.Error(err)
	}
	for d := range b.Deltas() {
		p.likes[string(d.ID)] += int(d.Likes)
	}
	if b.Last {
		p.IngestionProgress = window.IngestionProgress{Known: true, Watermark: b.Watermark, Next: b.To, Origin: b.Origin}
	}
}
