package pace

import (
	"testing"
	"time"
)

// run lets three tasks of each stage commit for ten seconds, and returns the pace at the end. The rate is that of one
// task's running counts.
func (p *loaded) run(rate int, took time.Duration) Pace {
	for end := p.now.Add(10 * time.Second); p.now.Before(end); {
		interval := p.intervalAt(p.now)
		p.now = p.now.Add(interval)
		running := int(float64(rate) * interval.Seconds())
		for partition := range int32(3) {
			p.Observe(p.now, Transaction{Took: took})
			p.Observe(p.now, Transaction{Took: took, Counts: true, Partition: partition, Running: running})
		}
	}
	return p.Choose(p.now, configured, false)
}

func TestEachPaceHasItsReason(t *testing.T) {
	chosen := Config{Commit: configured} // as with intervals that an operator has set
	for name, tt := range map[string]struct {
		config   Config
		distance time.Duration // what a transaction takes while the brokers are idle
		rate     int
		took     time.Duration
		want     Pace
	}{
		"quick transactions":                  {narrow, 2 * ms, 1000, 10 * ms, Pace{50 * ms, Short}},
		"slow transactions":                   {narrow, 2 * ms, 1000, 30 * ms, Pace{100 * ms, Configured}},
		"busy brokers and few likes":          {narrow, 2 * ms, 7000, 300 * ms, Pace{100 * ms, Configured}},
		"many likes and room for them":        {narrow, 2 * ms, 14_000, 10 * ms, Pace{50 * ms, Short}},
		"a heavy load":                        {narrow, 2 * ms, 16_000, 10 * ms, Pace{100 * ms, Heavy}},
		"a heavy load and distant brokers":    {narrow, 300 * ms, 16_000, 310 * ms, Pace{100 * ms, Heavy}},
		"a full machine":                      {narrow, 2 * ms, 16_000, 60 * ms, Pace{200 * ms, Crowded}},
		"a full machine that sends few":       {narrow, 2 * ms, 8000, 60 * ms, Pace{200 * ms, Crowded}},
		"a full machine and chosen intervals": {chosen, 2 * ms, 16_000, 60 * ms, Pace{100 * ms, Configured}},
		"a wide fleet":                        {wide, 2 * ms, 10, 10 * ms, Pace{100 * ms, Configured}},
		"a wide fleet and busy brokers":       {wide, 2 * ms, 10, 100 * ms, Pace{400 * ms, Crowded}},
	} {
		p := loaded{Config: tt.config, now: start}
		calm := p.run(10, tt.distance)
		if got := p.run(tt.rate, tt.took); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
		if got, want := p.Choose(p.now, configured, true), (Pace{time.Second, Backlog}); got != want {
			t.Errorf("%s, in a backlog: got %v, want %v", name, got, want)
		}
		if got := p.run(10, tt.distance); got != calm {
			t.Errorf("%s, afterward: got %v, want %v", name, got, calm)
		}
	}
}

func TestAChosenIntervalBeyondTheRulesStays(t *testing.T) {
	p := loaded{Config: wide, now: start}
	p.run(10, 2*ms)
	p.run(10, 100*ms)
	for inBacklog, reason := range map[bool]Reason{false: Configured, true: Backlog} {
		if got, want := p.Choose(p.now, 2*time.Second, inBacklog), (Pace{2 * time.Second, reason}); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
