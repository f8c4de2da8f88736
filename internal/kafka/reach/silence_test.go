package reach

import (
	"io"
	"math/rand/v2"
	"testing"
	"time"
)

// Each doubt makes a processor wary, so frequent doubts on a link that works would keep tasks moving.
func TestUnevenLinkIsRarelyDoubted(t *testing.T) {
	const probes = 10_000
	rng := rand.New(rand.NewPCG(1, 1))
	var s silence
	doubts := 0
	for range probes {
		s.waited = time.Duration(rng.Int64N(int64(time.Second)) + rng.Int64N(int64(time.Second))).Truncate(step)
		if s.state() >= doubted {
			doubts++
		}
		s.answered()
	}
	if doubts > probes/100 {
		t.Errorf("%d of %d probes that take up to a second each way are doubted, want at most 1 %%", doubts, probes)
	}
}

func TestDoubtComesAProbeBeforeTheMiss(t *testing.T) {
	for _, tc := range []struct {
		trips []time.Duration
		doubt time.Duration
	}{
		{nil, DoubtAfter},
		{[]time.Duration{0, 0, 0, 0}, DoubtAfter},
		{[]time.Duration{0, step, 0}, DoubtAfter + step},
		{[]time.Duration{0, time.Minute}, DoubtAfter + 3*step},
		{[]time.Duration{time.Second, time.Second}, DoubtAfter + 2*time.Second},
	} {
		s := silence{trips: tc.trips}
		for s.state() < doubted {
			s.waited += step
		}
		if s.waited != tc.doubt {
			t.Errorf("after trips of %v: doubted after %v, want %v", tc.trips, s.waited, tc.doubt)
		}
		s.waited += probeEvery
		if s.state() == missed {
			t.Errorf("after trips of %v: missed before a process that probes later is in doubt", tc.trips)
		}
	}
}

func TestOutageIsNoSlowTrip(t *testing.T) {
	s := silence{waited: time.Minute, err: io.EOF}
	s.answered()
	s.waited = MissedAfter
	if s.state() != missed {
		t.Errorf("not missed after %v, with the trips %v", s.waited, s.trips)
	}
}
