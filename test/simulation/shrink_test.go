package simulation

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/race"
)

// shrinker looks for the smallest plan that still fails.
type shrinker struct {
	best plan
	// This function runs a plan and reports whether the run fails.
	fails func(plan) bool
	// This function returns how many strikes the last failing run had.
	strikes func() int
	// This function sets the budget of the search: it reports whether another plan may be run.
	more func() bool
}

// shrink returns the smallest failing plan that it finds within the budget. It first tries
// smaller worlds, such as one without gateways. Then it leaves out one kind of fault after
// the other, and finally it leaves out individual strikes.
func (s *shrinker) shrink() plan {
	for changed := true; changed && s.more(); {
		changed = s.shrinkSizes()
		changed = s.shrinkFaults() || changed
		changed = s.shrinkStrikes() || changed
	}
	return s.best
}

// try applies a change to the smallest plan found so far, and keeps the change if the plan still fails.
func (s *shrinker) try(change func(*plan)) bool {
	p := s.best
	p.skipFaults, p.skipStrikes = slices.Clone(p.skipFaults), slices.Clone(p.skipStrikes)
	change(&p)
	if p.String() == s.best.String() || !s.more() || !s.fails(p) {
		return false
	}
	s.best = p
	return true
}

func (s *shrinker) shrinkSizes() (changed bool) {
	const leastChaos = 5 * time.Second
	for _, change := range []func(*plan){
		func(p *plan) { p.gateways, p.viewers = 0, 0 },
		func(p *plan) { p.holdUps = nil },
		func(p *plan) { p.skew = 0 },
		func(p *plan) { p.hostSkew = 0 },
		func(p *plan) { p.memory, p.bandwidth, p.diskDelay, p.flood = 0, 0, 0, 0 },
		func(p *plan) { p.interferences = nil },
		func(p *plan) { p.pairLosses = p.pairLosses[:max(0, len(p.pairLosses)-1)] },
		func(p *plan) { p.viewerPartitions = min(p.viewerPartitions, 1) },
		func(p *plan) { p.moveEvery = 0 },
		func(p *plan) { p.cutEvery = 0 },
		func(p *plan) { p.hostileEvery = 0 },
		func(p *plan) { p.cleanEvery = 0 },
		func(p *plan) { p.batchBytes = 0 },
		func(p *plan) { p.chaos = max(leastChaos, p.chaos/2).Truncate(time.Second) },
		func(p *plan) { p.hosts = 2 },
		func(p *plan) { p.ingestionPartitions = 1 },
		func(p *plan) { p.repartitionPartitions = 1 },
		func(p *plan) { p.videos = 1 },
		func(p *plan) { p.burst = 1 },
		func(p *plan) { p.likeEvery = min(2*p.likeEvery, 2*time.Second) },
		func(p *plan) { p.latency = 0 },
		func(p *plan) { p.chunkRecords = 0 },
		func(p *plan) { p.liveBudget = 0 },
	} {
		for s.try(change) {
			changed = true
		}
	}
	return changed
}

func (s *shrinker) shrinkFaults() (changed bool) {
	for _, name := range faultNames() {
		if !slices.Contains(s.best.skipFaults, name) {
			changed = s.try(func(p *plan) { p.skipFaults = append(p.skipFaults, name) }) || changed
		}
	}
	return changed
}

// shrinkStrikes tries to leave out strikes by delta debugging. It first leaves out half of
// the strikes at once, then smaller groups, and finally single strikes.
func (s *shrinker) shrinkStrikes() (changed bool) {
	for size := (s.strikes() + 1) / 2; size >= 1; size /= 2 {
		for from := 0; from < s.strikes(); from += size {
			group := s.left(from, from+size)
			if len(group) == 0 {
				continue
			}
			changed = s.try(func(p *plan) { p.skipStrikes = append(p.skipStrikes, group...) }) || changed
		}
	}
	return changed
}

// left returns the strike numbers in the range [from, to) that the plan does not
// skip yet.
func (s *shrinker) left(from, to int) (numbers []int) {
	for n := from; n < min(to, s.strikes()); n++ {
		if !slices.Contains(s.best.skipStrikes, n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// shrinkRuns is the number of runs that a plan must pass before it counts as passing. One run is
// not enough: Go's scheduler decides the order of events that happen at the same instant, so a
// plan can fail in one run and pass in the next.
const shrinkRuns = 2

// invariant returns the first word of a verdict, which usually names the invariant.
// A smaller plan must violate the same invariant as the original plan, so that shrinking
// does not end at an unrelated failure.
func invariant(verdict []string) string {
	if len(verdict) == 0 {
		return ""
	}
	word, _, _ := strings.Cut(verdict[0], " ")
	return word
}

// runPlan runs a plan's world. The function prepare, if not nil, may change the world before the run.
func runPlan(t *testing.T, p plan, prepare func(*world)) (verdict []string, w *world) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w = newWorld(p)
		if prepare != nil {
			prepare(w)
		}
		verdict = w.runChaos()
	})
	return verdict, w
}

// shrinkSeed shrinks a plan that failed with the given verdict. The argument 'more' sets the budget:
// shrinkSeed calls that function with the number of runs so far, and stops when it returns false.
// shrinkSeed returns the smallest failing plan, together with that plan's verdict and world. The
// world is nil if the original plan did not fail when it was run again.
func shrinkSeed(t *testing.T, p plan, verdict []string, more func(runs int) bool, prepare func(*world)) (plan, []string, *world) {
	t.Helper()
	about, strikes, runs := invariant(verdict), 0, 0
	var lastVerdict []string
	var last *world
	s := &shrinker{best: p, strikes: func() int { return strikes }, more: func() bool { return more(runs) }}
	s.fails = func(p plan) bool {
		for range shrinkRuns {
			runs++
			v, w := runPlan(t, p, prepare)
			if invariant(v) == about {
				strikes, lastVerdict, last = w.strikes, v, w
				return true
			}
		}
		return false
	}
	if !s.fails(p) {
		return p, verdict, nil // it does not fail again, so it cannot be shrunk
	}
	small := s.shrink()
	t.Logf("shrunk in %d runs", runs)
	return small, lastVerdict, last
}

// legend explains the words in the lines of a story.
const legend = `legend: each line shows the seconds since the world began, and then what happened.
  p1, p2, … are processors, and g1, g2, … are gateways. Strikes are numbered from 0.
  "strike 7: hang" is one fault of the kind "hang"; its details follow. PARTITION writes sums to the
  repartition topic, COUNT publishes counts. "p1: …" is a line that this processor logged. "calm" is when the faults have ended.
  "VIOLATION: …" is an error that was found while the world ran. The other words and the invariants, such as I1, are in doc.go.`

// reportFailure reports a failed world: its verdict, the last events of its
// story, and how to run it again.
func reportFailure(t *testing.T, p plan, verdict []string, w *world, lines int) {
	t.Helper()
	path := filepath.Join(os.TempDir(), fmt.Sprintf("simulation-seed-%d.plan", p.seed))
	if err := os.WriteFile(path, []byte(p.String()), 0o644); err != nil {
		path = "(could not be written: " + err.Error() + ")"
	}
	t.Errorf("seed %d fails:\n  %s\n\nplan, in %s:\n%s\nstory:\n%s\n%s\n\nrepeat it with: go test ./test/simulation -run 'TestPlan$' -v -plan %s",
		p.seed, strings.Join(verdict[:min(12, len(verdict))], "\n  "), path, p, legend,
		strings.Join(w.notes[max(0, len(w.notes)-lines):], "\n"), path)
}

// A plan does not change when it is formatted as text and parsed again.
func TestPlanText(t *testing.T) {
	for seed := range uint64(50) {
		p := randomPlan(seed + 1)
		p.skipFaults, p.skipStrikes = []string{"hang", "lie"}, []int{3, 14}
		again, err := parsePlan(p.String())
		if err != nil || again.String() != p.String() {
			t.Fatalf("the plan of seed %d changes when it is read again: %v\n%s\n%s", seed+1, err, p, again)
		}
	}
	for text, want := range map[string]string{
		"hosts two": "line 1: hosts", "\nhots 2": "line 2: no such field: hots", "skip-strikes 1 x": "skip-strikes",
	} {
		if _, err := parsePlan(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("parsePlan(%q): %v, want an error with %q", text, err, want)
		}
	}
}

// Shrinking keeps only the parts of a plan that are needed to make it fail.
// Here the failure needs two hosts, chunks of four records,
// at least 20 seconds of faults, one kind of fault and one strike.
func TestShrinkLeavesWhatIsNeeded(t *testing.T) {
	start := randomPlan(7)
	start.hosts, start.gateways, start.viewers, start.chunkRecords = 4, 2, 3, 4
	const strikes = 45
	runs := 0
	s := &shrinker{
		best:    start,
		strikes: func() int { return strikes },
		more:    func() bool { return true },
		fails: func(p plan) bool {
			runs++
			return p.hosts >= 2 && p.chunkRecords == 4 && p.chaos >= 20*time.Second &&
				!slices.Contains(p.skipFaults, "hang") && !slices.Contains(p.skipStrikes, 17)
		},
	}
	got := s.shrink()
	if got.hosts != 2 || got.ingestionPartitions != 1 || got.repartitionPartitions != 1 || got.videos != 1 || got.gateways != 0 || got.chunkRecords != 4 {
		t.Errorf("sizes are not minimal:\n%s", got)
	}
	if got.chaos < 20*time.Second || got.chaos >= 40*time.Second {
		t.Errorf("chaos %v, want 20s to 40s", got.chaos)
	}
	if len(got.skipFaults) != len(faultNames())-1 || len(got.skipStrikes) != strikes-1 {
		t.Errorf("the failure needs only the fault hang and strike 17, but shrinking left out the faults %v and %d of %d strikes", got.skipFaults, len(got.skipStrikes), strikes)
	}
	if runs > 400 {
		t.Errorf("%d runs, want at most 400", runs)
	}
}

// The test makes a random world fail by falsifying the counts that its processors publish.
// This failure needs none of the plan's faults, so shrinking must leave them out.
func TestShrinkOfARealWorld(t *testing.T) {
	if *seeds == 0 {
		t.Skip(`this tests the simulation's own tool, and takes a minute: "make simulate" runs it`)
	}
	race.SkipSlow(t)
	t.Parallel()
	p := randomPlan(3)
	p.pane, p.chaos, p.gateways, p.viewers = 2*time.Second, 20*time.Second, 0, 0
	offByOne := func(w *world) {
		w.mutate = func(_ *life, f *frame) {
			w.rewrite(f, func(batch []*written) (changed bool) {
				for _, r := range batch {
					if r.topic == w.topics.Aggregations[0] && strings.Contains(string(r.value), `"count":`) {
						r.value = []byte(strings.Replace(string(r.value), `"count":`, `"count":1`, 1))
						changed = true
					}
				}
				return changed
			})
		}
	}
	verdict, _ := runPlan(t, p, offByOne)
	if len(verdict) == 0 {
		t.Fatal("a wrong count was not noticed")
	}
	// About thirty runs are enough. The budget is a number of runs, not a time, because
	// a busy machine could reach a time limit too early.
	small, smallVerdict, w := shrinkSeed(t, p, verdict, func(runs int) bool { return runs < 100 }, offByOne)
	if w == nil || invariant(smallVerdict) != invariant(verdict) {
		t.Fatalf("the plan did not fail again: %v", smallVerdict)
	}
	if small.hosts != 2 || small.videos != 1 || small.chaos > 5*time.Second {
		t.Errorf("want a plan with 2 hosts, 1 video and at most 5 s of faults:\n%s", small)
	}
	text := strings.Join(w.notes, "\n")
	if strings.Contains(text, "strike ") && len(small.skipStrikes) == 0 && len(small.skipFaults) == 0 {
		t.Errorf("the plan has faults that are not needed:\n%s", small)
	}
}
