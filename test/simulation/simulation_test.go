package simulation

import (
	"flag"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

var (
	seeds     = flag.Int("seeds", 0, "how many random worlds to run (default 16)")
	firstSeed = flag.Uint64("first", 1, "the seed of the first random world")
	onlySeed  = flag.Uint64("seed", 0, "run only the random world of this seed; with -v, also print its story")
	planFile  = flag.String("plan", "testdata/small.plan", "the plan file that TestPlan runs")
	// The default of two minutes is enough to run about fifty smaller worlds.
	shrinkFor = flag.Duration("shrink", 2*time.Minute, "how long to look for a smaller plan when a seed fails")
)

// TestSimulation runs random worlds.
func TestSimulation(t *testing.T) {
	var sum counters
	if *onlySeed > 0 {
		runRandom(t, randomPlan(*onlySeed), &sum)
		wantStates(t, &sum, enoughWorlds(*onlySeed), randomStates)
		return
	}
	n := *seeds
	if n == 0 {
		race.SkipSlow(t)
		n = 16
	}
	t.Run("seeds", func(t *testing.T) {
		for s := range uint64(n) {
			t.Run(fmt.Sprint(*firstSeed+s), func(t *testing.T) {
				t.Parallel()
				runRandom(t, randomPlan(*firstSeed+s), &sum)
			})
		}
	})
	wantStates(t, &sum, enoughWorlds(*firstSeed), randomStates)
}

// TestOneWorld runs the first random world, for the race detector.
func TestOneWorld(t *testing.T) {
	race.SkipShort(t)
	if !race.Enabled {
		t.Skip("TestSimulation runs this world")
	}
	runRandom(t, randomPlan(1), new(counters))
}

// runRandom runs the random world of a plan. If it fails, smaller worlds are run,
// and the smallest plan that still fails is reported.
func runRandom(t *testing.T, p plan, sum *counters) {
	if race.Enabled {
		p.chaos /= 3 // a short story is enough for the race detector
	}
	verdict, w := runPlan(t, p, logStory(t, *onlySeed > 0))
	sum.addWorld(w)
	if len(verdict) == 0 {
		return
	}
	reportFailure(t, p, verdict, w, 60)
	if *shrinkFor > 0 && shrinking.CompareAndSwap(false, true) {
		defer shrinking.Store(false)
		end := time.Now().Add(*shrinkFor)
		if small, v, w := shrinkSeed(t, p, verdict, func(int) bool { return time.Now().Before(end) }, nil); w != nil && small.String() != p.String() {
			reportFailure(t, small, v, w, 400)
		}
	}
}

// shrinking is true while a plan is being shrunk. Only one is shrunk at a time.
var shrinking atomic.Bool

// logStory returns a function that makes a world log its story while it runs, if the
// test is verbose and no other world runs.
func logStory(t *testing.T, alone bool) func(*world) {
	return func(w *world) {
		if alone && testing.Verbose() {
			w.verbose = func(line string) { t.Log(line) }
		}
	}
}

// TestPlan runs the world of the plan file that the flag -plan names, such as the file that a
// failing seed has written. The default is a small plan in testdata.
func TestPlan(t *testing.T) {
	runPlanFile(t, *planFile)
}

// After a power cut, the last records of several topics are missing, and new records get
// the offsets of the missing ones. In this world, an earlier version of the processor counted
// likes twice, because its tasks relied on offsets alone to find where to resume.
func TestPowerCut(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	runPlanFile(t, "testdata/power-cut.plan")
}

// The changelog is deleted while a processor starts, and another processor creates it
// again. In an earlier version, the starting processor then wrote a position into the new changelog.
// That position held the topic id of the deleted changelog. Because the ids differed, all processors mistook
// the new changelog for a copy of another topic, and stopped.
func TestChangelogDeletedAtAStart(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	runPlanFile(t, "testdata/changelog-deleted.plan")
}

// The changelog is deleted. If an earlier version of the processor summed no likes after such a loss,
// it used its own clock in place of the brokers' clock. In this world, the processor's clock is wrong.
// The earlier version therefore reported that it was not ready.
func TestClockKnownAfterALoss(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	runPlanFile(t, "testdata/wrong-clock.plan")
}

func runPlanFile(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	p, err := parsePlan(string(text))
	if err != nil {
		t.Fatal(err)
	}
	if verdict, w := runPlan(t, p, logStory(t, file == *planFile && file != "testdata/small.plan")); len(verdict) > 0 {
		reportFailure(t, p, verdict, w, 400)
	}
}

// enoughWorlds returns how many worlds, from the seed first on, must reach each of the randomStates. The seeds 1 to 16
// are known to. Other seeds are a random draw, in which only one world in 52 has an unclean election.
func enoughWorlds(first uint64) int {
	if first == 1 {
		return 16
	}
	return 400
}
