//go:build unix

package chaos_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
)

// act is something that others do to Kafka. It also checks how the processors react.
// They must report a hold-up for as long as they are held up, and in the end everything
// that Kafka has kept must be counted once. After an act, the counter must still count.
type act struct {
	name string
	do   func(t *tenant)
}

// destructive lists the acts that delete data that an audit needs: likes, final counts, or the totals of videos.
var destructive = []string{"ingestion-made-anew", "final-counts-deleted", "count-anew", "records-deleted", "adopt"}

func acts() []act { return slices.Concat(administratorsActs, strangersActs, operatorsActs) }

// TestAccidents shows that a counter survives what others do to its Kafka, and
// losses of data on its broker's disk. Each case has a counter of its own; all
// share a broker.
func TestAccidents(t *testing.T) {
	random := rand.New(rand.NewPCG(needKafka(t), 0))
	bin := build(t, nil, "./processor", "./counter")
	b := startBroker(t, workDir(t), true)
	t.Run("acts", func(t *testing.T) { testActs(t, b, bin) })
	t.Run("losses", func(t *testing.T) { testLosses(t, b, bin, random, losses) })
}

// sequenceLength is how many accidents in a row a counter has in TestSequences.
const sequenceLength = 5

// TestSequences lets several accidents happen to the same counter, one after the
// other, as the seed chooses them.
func TestSequences(t *testing.T) {
	random := rand.New(rand.NewPCG(needLong(t), 0))
	bin := build(t, nil, "./processor", "./counter")
	b := startBroker(t, workDir(t), true)
	var all sync.WaitGroup
	for i := range atOnce {
		order := acts()
		random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		all.Go(func() {
			t.Run(fmt.Sprintf("sequence-%d", i+1), func(t *testing.T) { runActs(newTenant(t, b, bin), order[:sequenceLength]...) })
		})
	}
	all.Wait()
}

// atOnce bounds the counters that share a broker at the same time. They wait
// most of the time, but more of them would starve a broker on few cores.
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
// between and after them.
func runActs(t *tenant, order ...act) {
	t.begin()
	for _, a := range order {
		t.Logf("now %s", a.name)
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
