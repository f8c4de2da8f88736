//go:build unix

package chaos_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
)

// act is something that an administrator, an operator or another program does to Kafka. The act's
// function performs the act, and checks how the processors react. While the processors cannot count, they
// must report that they are held up. In the end, every like that Kafka has kept must be
// counted once. After an act, new likes must still be counted.
type act struct {
	name string
	do   func(t *tenant)
}

// destructive lists the acts after which no audit is possible, because they delete likes, final counts or totals.
var destructive = []string{"ingestion-made-anew", "final-counts-deleted", "count-anew", "records-deleted", "adopt"}

func acts() []act { return slices.Concat(administratorsActs, strangersActs, operatorsActs) }

// TestAccidents shows that a counter survives every act, and that it survives
// losses of data on its broker's disk. A counter here is one installation
// of the system (see the type tenant). Each case has a counter of its own; all cases share one broker.
func TestAccidents(t *testing.T) {
	random := rand.New(rand.NewPCG(needKafka(t), 0))
	bin := build(t, nil, "./processor", "./counter")
	b := startBroker(t, workDir(t), true)
	t.Run("acts", func(t *testing.T) { testActs(t, b, bin) })
	t.Run("losses", func(t *testing.T) { testLosses(t, b, bin, random, losses) })
}

// sequenceLength is the number of acts that TestSequences runs against each counter.
const sequenceLength = 5

// TestSequences runs several acts against one counter, one after the
// other. The seed determines the acts and their order.
func TestSequences(t *testing.T) {
	random := rand.New(rand.NewPCG(needLong(t), 0))
	bin := build(t, nil, "./processor", "./counter")
	b := startBroker(t, workDir(t), true)
	var all sync.WaitGroup
	for i := range atOnce {
		order := acts()
		random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		order = adoptEarly(order[:sequenceLength])
		all.Go(func() {
			t.Run(fmt.Sprintf("sequence-%d", i+1), func(t *testing.T) { runActs(newTenant(t, b, bin), order...) })
		})
	}
	all.Wait()
}

// TestErasedStaysErased erases videos, and then runs acts that write all running counts again.
func TestErasedStaysErased(t *testing.T) {
	needLong(t)
	bin := build(t, nil, "./processor", "./counter")
	b := startBroker(t, workDir(t), true)
	runActs(newTenant(t, b, bin),
		act{"erase", erase},
		act{"republish", republish},
		act{"running-counts-made-anew", runningCountsMadeAnew},
		act{"count-anew", countAnew},
		act{"adopt", adopt},
		act{"republish", republish},
	)
}

// adoptEarly moves the act "adopt" before the first act that sends a bomb, which is a small record batch
// that decompresses to a huge size. The act "adopt" copies the ingestion topic with an ordinary client,
// which cannot read past a bomb.
func adoptEarly(order []act) []act {
	bomb := slices.IndexFunc(order, func(a act) bool { return a.name == "bomb" || a.name == "many-bombs" })
	adopt := slices.IndexFunc(order, func(a act) bool { return a.name == "adopt" })
	if 0 <= bomb && bomb < adopt {
		order[bomb], order[adopt] = order[adopt], order[bomb]
	}
	return order
}

// atOnce is the largest number of counters that share a broker at a time. The counters are mostly
// idle, but on a machine with few cores, a larger number would leave the broker too little CPU.
const atOnce = 8

// testActs runs each act against a counter of its own.
func testActs(t *testing.T, b *broker, bin string) {
	var all sync.WaitGroup
	room := make(chan struct{}, atOnce)
	for _, a := range acts() {
		all.Go(func() {
			room <- struct{}{}
			defer func() { <-room }()
			t.Run(a.name, func(t *testing.T) { runActs(newTenant(t, b, bin), a) })
		})
	}
	all.Wait()
}

// runActs runs some acts against a new counter, which counts likes before,
// between and after the acts.
func runActs(t *tenant, order ...act) {
	t.begin()
	for _, a := range order {
		t.Logf("running the act %s", a.name)
		t.incomplete = t.incomplete || slices.Contains(destructive, a.name)
		a.do(t)
		t.awaitReady()
		t.count(10)
	}
	t.audited()
}

// audited runs "counter audit", and fails the test on any finding. It does
// nothing if an act was destructive.
func (t *tenant) audited() {
	t.Helper()
	if !t.incomplete {
		t.mustBeExact()
	}
}
