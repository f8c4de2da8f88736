//go:build unix

package chaos_test

import (
	"flag"
	"fmt"
	"regexp"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
	"distributed-counter/test/chaos/judge"
)

var (
	withKafka = flag.Bool("kafka", false, "run the tests that start a real Kafka")
	keep      = flag.String("keep", "", "folder to keep data and logs in")
	logLevel  = flag.String("log", "info", "the processors' log level")
	soakFor   = flag.Duration("soak", 0, "how long TestSoak runs and looks for leaks; 0 skips it")
	kills     = flag.Int("kills", 0, "how many processors TestKills kills; 0 skips it")
	long      = flag.Bool("long", false, "run all mutants, and the tests that take long")
	seed      = flag.Uint64("seed", 0, "seed of all random choices; 0 takes one from the clock")
)

// needKafka skips the test unless -kafka is set, and returns the test's seed.
func needKafka(t *testing.T) uint64 {
	t.Helper()
	if !*withKafka {
		t.Skip("this test starts a real Kafka; run it with make test-kafka")
	}
	return testSeed(t)
}

// needLong skips the test unless both -kafka and -long are set, and returns the test's seed.
func needLong(t *testing.T) uint64 {
	t.Helper()
	s := needKafka(t)
	if !*long {
		t.Skip("this test takes a long time; run it with make test-kafka-long")
	}
	return s
}

// testSeed returns the seed of all random choices, and logs the flag that repeats these choices.
func testSeed(t *testing.T) uint64 {
	t.Helper()
	if *seed == 0 {
		*seed = uint64(time.Now().UnixNano())
	}
	t.Logf("repeat this run's choices with -seed %d in addition to its other flags", *seed)
	return *seed
}

// programs builds the programs under test and the judge with edited sources, and returns their folder.
func programs(t *testing.T, edits []program.Edit) string {
	t.Helper()
	return build(t, edits, "./processor", "./functions", "./counter", "./test/chaos/judge/cmd/judge")
}

// pane is the length of a pane. It is short, so that many panes close in a run.
const pane = 2 * time.Second

// TestKafka proves exactly-once counting. Each sub-test has a Kafka of its own;
// the programs are built once for all sub-tests.
func TestKafka(t *testing.T) {
	s := shortSetup(needKafka(t))
	s.bin = programs(t, nil)
	t.Run("plain", func(t *testing.T) { testPlain(t, s) })
	t.Run("chaos", func(t *testing.T) { testChaos(t, s) })
	t.Run("viewers", func(t *testing.T) { testViewers(t, s) })
	t.Run("wide", func(t *testing.T) { testWide(t, s) })
	if *long {
		t.Run("chunks", func(t *testing.T) { testChunks(t, s) })
	}
}

// testPlain runs the system without any fault, to reveal mistakes that the faults of testChaos would hide.
func testPlain(t *testing.T, s setup) {
	w := newWorld(t, s)
	w.addProcessors(3)
	w.checkTopics()
	w.startLoad()
	w.calm()
	time.Sleep(6 * pane)
	w.checkProcesses()
	w.checkLeaks()
	w.mustHold()
}

// testChaos makes processors, the API, the broker and its connections fail in many
// ways, one after the other, while likes arrive.
func testChaos(t *testing.T, s setup) {
	w := newWorld(t, s)
	w.addProcessors(3)
	w.startLoad()
	time.Sleep(3 * pane)
	w.kills()
	w.stopOne()
	w.addProcessor()
	w.settle()
	w.zombie()
	w.settle()
	w.loseCommits(aPublication, someSums)
	w.settle()
	w.loseCommits(someSums, aPublication)
	w.settle()
	w.orphan()
	w.settle()
	for range 3 {
		w.suspect()
		w.pause(0, 3*time.Second)
	}
	w.settle()
	w.restartBroker()
	w.pause(5*time.Second, 6*time.Second)
	w.killAPI()
	w.sendBombs(judge.DefaultTopics().Ingestion, 1536<<20, 3)
	w.kills()
	w.calm()
	w.checkLoad()
	time.Sleep(10 * pane)
	w.checkProcesses()
	w.mustHold()
	w.reportStandstill()
}

// kills kills random processors, one after the other, some seconds apart. There are
// three kills: one keeps the processor's store, one deletes it, and one damages it, in
// random order.
func (w *world) kills() {
	w.Helper()
	for _, store := range w.random.Perm(damaged + 1) {
		w.kill(store)
		w.pause(4*time.Second, 8*time.Second)
	}
}

var invariantThatHolds = regexp.MustCompile(`(?m)^\w+ holds: .*\n?`)

// mustHold ends the run. It fails the test if the judge or the audit finds a mistake, if
// a like was never acknowledged, or if the broker accepted a write of a fenced owner.
func (w *world) mustHold() {
	w.Helper()
	holds, verdict := w.judge()
	w.Logf("the judge:\n%s", verdict)
	if !holds {
		w.Errorf("the judge found violations:\n%s", invariantThatHolds.ReplaceAllString(verdict, ""))
	}
	w.mustBeExact()
	if w.load != nil && w.load.Unanswered() > 0 {
		w.Errorf("%d likes were never acknowledged: the counts are not known to be exact", w.load.Unanswered())
	}
	if w.broker.network == nil {
		return
	}
	late := w.broker.network.Late()
	w.Logf("%d writes by fenced owners, %d accepted", late.Sent, len(late.Accepted))
	for _, l := range late.Accepted {
		w.Errorf("the broker accepted a write of a fenced owner: %s", l)
	}
}

// addProcessors starts n processors and waits until they share all tasks.
func (w *world) addProcessors(n int) {
	w.Helper()
	for range n {
		w.addProcessor()
	}
	w.settle()
}

// settleWithin is the longest time that the tasks may need to resume their work.
const settleWithin = 60 * time.Second

// settle waits until every task has an owner. If likes are being sent, it also waits until
// every repartition partition has published a new count. It returns at once if the
// programs are a mutant (built with a deliberate mistake), since a mutant's tasks may never work again.
func (w *world) settle() {
	w.Helper()
	if w.mutant {
		return
	}
	began, within := time.Now(), settleWithin
	if w.overloaded {
		within = patience
	}
	eventually(w.T, within, "all processors are ready, and own all tasks", func() bool {
		w.checkProcesses()
		return w.settled()
	})
	settled := time.Now()
	for p := 0; p < partitions && w.load != nil && w.watch != nil; p++ {
		eventually(w.T, settleWithin, fmt.Sprintf("repartition partition %d has a new count", p), func() bool {
			_, there := w.watch.After(p, settled)
			return there
		})
	}
	w.Logf("settled after %v", time.Since(began).Round(time.Millisecond))
}

// calm waits until the system has settled, and then informs the judge that from now on
// windows must become final in time.
func (w *world) calm() {
	w.Helper()
	w.settle()
	// The judge needs a window with likes that ends after this moment, even if the load stops at once.
	// So the moment keeps a second away from the end of a ten-pane window.
	time.Sleep(time.Until(time.Now().Add(time.Second).Truncate(10 * w.pane).Add(time.Second)))
	if _, err := fmt.Fprintln(w.judgeProcess.stdin, "calm"); err != nil {
		w.Fatalf("inform the judge: %v", err)
	}
}
