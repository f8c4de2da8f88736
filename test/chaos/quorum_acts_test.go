//go:build unix

package chaos_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/test/chaos/proxy"
)

// TestHoldUpsOnThreeBrokers checks that counters whose topics have three copies survive these
// obstacles: a network that passes data in one direction only, a full disk, a quota, small
// size limits, open transactions, and changes of leader.
func TestHoldUpsOnThreeBrokers(t *testing.T) {
	needLong(t)
	bin := build(t, nil, "./processor", "./counter")
	brokers := startBrokers(t, workDir(t), true)
	holdUps := slices.DeleteFunc(acts(), func(a act) bool {
		return a.name != "quota" && a.name != "small-limits" && !strings.HasPrefix(a.name, "open-transaction")
	})
	holdUps = append(holdUps,
		act{"requests-cut", cutOneWay(brokers, proxy.Requests)},
		act{"answers-cut", cutOneWay(brokers, proxy.Answers)},
		act{"leaders-moved", leadersMoved},
		act{"disk-full", diskFull})
	var all sync.WaitGroup
	for _, a := range holdUps {
		all.Go(func() {
			t.Run(a.name, func(t *testing.T) { runActs(newTenant(t, brokers[0], bin, "COUNTER_REPLICATION=3"), a) })
		})
	}
	all.Wait()
}

// cutOneWay returns a function that blocks one direction of the traffic between the processor
// and all brokers. The traffic stays blocked until the processor reports that it is held up.
func cutOneWay(brokers []*broker, d proxy.Direction) func(t *tenant) {
	return func(t *tenant) {
		t.like(20) // the cut begins while these likes are being counted
		began := time.Now()
		var mends []func()
		for _, b := range brokers {
			mends = append(mends, b.network.Cut(t.processor.member(), d))
		}
		t.like(20)
		t.awaitHoldUp(began, "Kafka does not answer")
		for _, mend := range mends {
			mend()
		}
		t.awaitCounts()
	}
}

// leadersMoved changes the leader of every partition that holds the counter's state.
// It does so twice, while likes are counted.
func leadersMoved(t *tenant) {
	for _, brokers := range [][]int32{{2, 3, 1}, {3, 1, 2}} {
		for _, topic := range []string{t.topics.Ingestion, t.topics.Positions, t.topics.Repartition, t.topics.Changelog} {
			t.like(10)
			t.assign(topic, brokers...)
		}
	}
}
