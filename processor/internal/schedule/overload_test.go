package schedule

import (
	"math/rand/v2"
	"testing"
	"time"

	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/health"
)

const (
	ms           = time.Millisecond
	countBytes   = 330       // of a running count
	chunkBytes   = 150       // of a record in a chunk
	requestBytes = 256 << 10 // a Produce request has one batch of a partition
)

// broker says how long the requests of a transaction take.
type broker struct {
	AddPartitions, Produce, EndTxn time.Duration
	Finals                         time.Duration // added to a chunk's Produce, whose partitions have another leader
	Jitter                         time.Duration // the most that chance adds to a request
	PerByte                        time.Duration // the link
}

func (b *broker) parts() []*time.Duration {
	return []*time.Duration{&b.AddPartitions, &b.Produce, &b.EndTxn, &b.Finals, &b.Jitter, &b.PerByte}
}

func randomBroker(r *rand.Rand) broker {
	var b broker
	for _, part := range b.parts() {
		*part = []time.Duration{0, 0, ms, 10 * ms, 45 * ms, 100 * ms, 200 * ms, 600 * ms}[r.IntN(8)]
	}
	b.PerByte = []time.Duration{1, 10, 100, 1000, 10_000}[r.IntN(5)] // 1 GB to 100 kB a second
	return b
}

// sender is a task with its two limits, under fake time.
type sender struct {
	schedule Schedule
	size     commit.Size
	now      time.Time
	random   *rand.Rand
	longest  time.Duration // of its transactions
}

func newSender(seed uint64) *sender {
	return &sender{schedule: Schedule{Budget: 20_000}, now: start, random: rand.New(rand.NewPCG(seed, 1))}
}

func (s *sender) commit(b broker, kind Kind, records int) (committed bool) {
	request := func(d time.Duration) time.Duration { return d + time.Duration(s.random.Int64N(int64(b.Jitter)+1)) }
	r := Result{Records: records, Bytes: records * countBytes}
	if kind == Chunk {
		b.Produce += b.Finals
		r.Bytes = records * chunkBytes
	}
	r.Took = request(b.AddPartitions) + time.Duration(r.Bytes)*b.PerByte + request(b.EndTxn)
	for sent := 0; sent < r.Bytes; sent += requestBytes {
		r.Took += request(b.Produce)
	}
	if kind == Running {
		r.Running = records
	}
	failed := r.Took > health.CommitTimeout
	r.Took = min(r.Took, health.CommitTimeout)
	s.now = s.now.Add(r.Took)
	s.longest = max(s.longest, r.Took)
	if !failed {
		s.schedule.Done(s.now, r)
	}
	s.size.Adapt(commit.Ended{Records: records, Bytes: r.Bytes, Took: r.Took, Failed: failed}, s.schedule.Overhead())
	return !failed
}

// work is what a task has to send.
type work struct {
	Running, Finals int
	Trickle         bool // a running count always waits
	Behind          bool // only commit.Size limits transactions, as in the other stages
}

// send returns how long the work takes.
func (s *sender) send(b broker, w work) time.Duration {
	began := s.now
	for w.Running > 0 || w.Finals > 0 {
		most := s.size.Records()
		turn := s.schedule.Next(s.now, Facts{Running: w.Running > 0 || w.Trickle, Pane: w.Finals > 0, Behind: w.Behind,
			Interval: 100 * ms, Most: most, Record: s.size.Record()})
		left := &w.Running
		if turn.Kind == Chunk {
			left = &w.Finals
		}
		if records := min(turn.Records, max(*left, 1)); records > 0 && s.commit(b, turn.Kind, records) {
			*left -= records
		}
		s.now = s.now.Add(turn.Wait)
	}
	return s.now.Sub(began)
}

// Whatever a task has learned from an earlier state of the broker, making one part of the broker faster never makes
// counts much later.
func TestAFasterBrokerIsNeverMuchSlower(t *testing.T) {
	const counts = 30_000
	works := []work{{Running: counts}, {Finals: counts}, {Finals: counts, Trickle: true},
		{Running: counts, Finals: counts}, {Finals: counts, Behind: true}}
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 0))
		w := works[r.IntN(len(works))]
		earlier := randomBroker(r)
		slow := randomBroker(r)
		fast := slow
		*fast.parts()[r.IntN(len(fast.parts()))] /= time.Duration(2 << r.IntN(8))
		took := func(b broker) time.Duration {
			s := newSender(seed)
			s.send(earlier, w)
			return s.send(b, w)
		}
		if f, s := took(fast), took(slow); f > 2*s+time.Second {
			t.Errorf("seed %d: %+v takes %v with %+v, but %v with %+v", seed, w, f, fast, s, slow)
		}
	}
}

func TestSlowWritesCostTimeInProportion(t *testing.T) {
	const counts = 10_000
	const requests = counts*countBytes/requestBytes + 1
	for delay := 100 * ms; delay <= 2*time.Second; delay += 100 * ms {
		took := newSender(0).send(broker{Produce: delay}, work{Running: counts})
		if took > 2*requests*delay {
			t.Errorf("with %v for each write, the counts take %v, although %d writes would do", delay, took, requests)
		}
	}
}

// Smaller chunks would not make such commits quicker, so the chunks must keep their size.
func TestBusyBrokersDoNotShrinkTheChunksOfABacklog(t *testing.T) {
	w := work{Finals: 200_000, Behind: true, Trickle: true}
	for _, commits := range []time.Duration{2200 * ms, 2600 * ms, 3000 * ms} {
		s := newSender(0)
		s.send(broker{Produce: ms, EndTxn: ms}, w)
		if took := s.send(broker{EndTxn: commits}, w); took > 25*commits {
			t.Errorf("with commits of %v, the backlog takes %v", commits, took)
		}
	}
}

// Running counts wait for the chunk under way.
func TestTurnsStayShortOnANarrowLink(t *testing.T) {
	for _, perByte := range []time.Duration{100, 1000, 10_000} {
		link := broker{Produce: ms, EndTxn: ms, PerByte: perByte}
		s := newSender(0)
		s.send(broker{Produce: 200 * ms}, work{Finals: 10_000})
		for settled := s.now.Add(10 * time.Second); s.now.Before(settled); {
			s.send(link, work{Finals: 100_000})
		}
		s.longest = 0
		took := s.send(link, work{Finals: 100_000})
		if most := max(turnTime, commit.LeastTransaction*perByte) + 10*ms; s.longest > most {
			t.Errorf("%+v: a turn takes %v, want at most %v", link, s.longest, most)
		}
		if least := 100_000 * chunkBytes * perByte; took > least*11/10 {
			t.Errorf("%+v: the counts take %v, of which the link needs only %v", link, took, least)
		}
	}
}

func TestOneSlowMinuteIsForgotten(t *testing.T) {
	link := broker{Produce: ms, EndTxn: ms, PerByte: 1000}
	busy := broker{Produce: 450 * ms, PerByte: 1000}
	s := newSender(0)
	for minute, b := range []broker{link, busy, link, link} {
		s.now = start.Add(time.Duration(minute)*time.Minute + 5*time.Second)
		s.longest = 0
		s.send(b, work{Finals: 10_000})
	}
	if s.longest > 2*turnTime {
		t.Errorf("a turn still takes %v", s.longest)
	}
}

// The first turn of running counts cannot tell a slow commit from a narrow link. Later ones have found that out.
func TestTheFirstChunkUsesWhatRunningCountsHaveLearned(t *testing.T) {
	s := newSender(0)
	s.send(broker{EndTxn: 500 * ms}, work{Running: 1500})
	turn := s.schedule.Next(s.now, Facts{Pane: true, Interval: 100 * ms, Most: 5000, Record: chunkBytes})
	if want := (Turn{Kind: Chunk, Records: smallTurn / chunkBytes}); turn != want {
		t.Errorf("got %+v, want %+v", turn, want)
	}
}

func TestTheFirstChunkStaysShortWithASlowLeader(t *testing.T) {
	b := broker{Produce: ms, EndTxn: ms, Finals: 200 * ms, PerByte: 1}
	s := newSender(0)
	s.send(b, work{Running: 20_000})
	s.send(b, work{Finals: 30_000, Trickle: true})
	if s.longest > time.Second {
		t.Errorf("a turn takes %v", s.longest)
	}
}

// A far broker keeps the limit at its lowest, where even a small chunk takes up much of it.
func TestASmallPublicationWaitsForNoProbe(t *testing.T) {
	far := broker{Jitter: time.Second}
	for seed := range uint64(100) {
		s := newSender(seed)
		s.send(far, work{Finals: 1000, Trickle: true})
		s.send(far, work{Finals: 60, Trickle: true}) // with the probes that the large one has made due
		for minute := range 10 {
			s.now = s.now.Add(time.Minute)
			s.longest = 0
			if took := s.send(far, work{Finals: 60, Trickle: true}); took > 2*s.longest {
				t.Fatalf("seed %d, minute %d: %v is more than two turns of %v", seed, minute, took, s.longest)
			}
		}
	}
}

// A partial counter imports totals without running counts, and so uses half of each turn.
func TestHalfEmptyTurnsOfAnImportGrow(t *testing.T) {
	const valueBytes = 40
	s := Schedule{Budget: 20_000}
	now := start
	turns := 0
	for left := 200_000; left > 0; turns++ {
		turn := s.Next(now, Facts{State: Importing, Most: 100_000, Record: valueBytes})
		records := turn.Records/2 + 1
		now = now.Add(200 * ms)
		s.Done(now, Result{Records: records, Bytes: records * valueBytes, Took: 200 * ms})
		left -= records
	}
	if turns > 20 {
		t.Errorf("the import takes %d transactions", turns)
	}
}
