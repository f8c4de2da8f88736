package pace

import (
	"math/rand/v2"
	"testing"
	"time"
)

const ms, configured = time.Millisecond, 100 * time.Millisecond

// The fleets have the default intervals. The narrow one has three repartition partitions.
var (
	narrow = Config{Commit: configured, Short: 50 * ms, Heavy: 15_000}
	wide   = Config{Commit: configured, Wide: true}
	start  = time.Unix(0, 0)
)

func (p *Pacer) intervalAt(now time.Time) time.Duration {
	return p.Choose(now, configured, false).Interval
}

func TestIntervalStretchesOnlyForACrowd(t *testing.T) {
	s := Pacer{Config: wide}
	now := start
	// The brokers work off the transactions of 100 tasks one after the other.
	settle := func(distance, each time.Duration) time.Duration {
		for range 100 {
			beat, interval := now, s.intervalAt(now)
			for n := range 100 {
				now = beat.Add(distance + time.Duration(n)*each)
				s.Observe(now, Transaction{Took: now.Sub(beat)})
			}
			now = beat.Add(max(interval, now.Sub(beat)))
		}
		return s.intervalAt(now)
	}
	for _, step := range []struct {
		name                 string
		distance, each, want time.Duration
	}{
		{"distant", 300 * ms, ms / 10, configured},
		{"near", 2 * ms, ms / 10, configured},
		{"busy", 2 * ms, 2 * ms, 400 * ms},
		{"idle again", 2 * ms, ms / 10, configured},
		{"overloaded", 2 * ms, 30 * ms, 800 * ms},
	} {
		if got := settle(step.distance, step.each); got != step.want {
			t.Errorf("%s: the interval is stretched to %v, want %v", step.name, got, step.want)
		}
	}
	if got := s.intervalAt(now.Add(time.Minute)); got != configured {
		t.Errorf("after a pause, the interval is stretched to %v", got)
	}
}

// commitFor lets 20 tasks commit in turn, for some time. The brokers are at a distance, and need a time for each.
func commitFor(s *Pacer, now time.Time, span, distance, each time.Duration) time.Time {
	for end := now.Add(span); now.Before(end); {
		beat := now
		for n := range 20 {
			now = beat.Add(distance + time.Duration(n)*each)
			s.Observe(now, Transaction{Took: now.Sub(beat)})
		}
		now = beat.Add(max(s.intervalAt(now), now.Sub(beat)))
	}
	return now
}

// Under this overload, not even the first transaction of a beat is quick.
func TestAnOverloadDoesNotEraseTheQuickestCommit(t *testing.T) {
	for calm := 50 * time.Second; calm < 12*time.Minute; calm += 3 * time.Minute {
		s := Pacer{Config: wide}
		now := commitFor(&s, start, calm, 2*ms, ms/10)
		now = commitFor(&s, now, time.Hour, 500*ms, 10*ms)
		if got := s.intervalAt(now); got != 800*ms || s.crowd.quickest != 2*ms {
			t.Errorf("after a calm %v and an hour of overload, the interval is %v and the quickest commit %v",
				calm, got, s.crowd.quickest)
		}
	}
}

func TestBrokersThatMoveAwayLookBusyOnlyForAWhile(t *testing.T) {
	s := Pacer{Config: wide}
	now := commitFor(&s, start, time.Minute, 2*ms, ms/10)
	now = commitFor(&s, now, 2*renewEvery+time.Minute, 300*ms, ms/10)
	if got := s.intervalAt(now); got != configured || s.crowd.quickest != 300*ms {
		t.Errorf("the interval is stretched to %v, and the quickest commit is %v", got, s.crowd.quickest)
	}
}

// Brokers that slow down never get a quicker pace for it, and the pace returns soon after they have recovered.
func TestThePaceFollowsTheBrokers(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		upTo := func(most time.Duration) time.Duration { return time.Duration(r.Int64N(int64(most))) >> r.IntN(8) }
		pace := func(distance, each time.Duration) time.Duration {
			s := Pacer{Config: wide}
			now := commitFor(&s, start, 5*time.Second, 2*ms, ms/10)
			now = commitFor(&s, now, 30*time.Second, 2*ms+distance, ms/10+each)
			interval := s.intervalAt(now)
			now = commitFor(&s, now, 10*time.Second, 2*ms, ms/10)
			if left := s.intervalAt(now); left != configured {
				t.Errorf("seed %d: the interval is still %v", seed, left)
			}
			return interval
		}
		distance := upTo(time.Second)
		each := upTo(50 * ms)
		if fast, slow := pace(distance, each), pace(distance+upTo(time.Second), each+upTo(50*ms)); slow < fast {
			t.Errorf("seed %d: the interval is %v, but %v with slower brokers", seed, fast, slow)
		}
	}
}
