//go:build unix

package chaos_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"distributed-counter/test/chaos/judge"
)

// testLosses makes the only broker lose the ends of its logs, as in a power cut
// before the page cache is written to disk. Each log is truncated at a random point.
// All test cases share one power cut.
func testLosses(t *testing.T, b *broker, bin string, random *rand.Rand, losses []loss) {
	cut := &powerCut{over: make(chan struct{})}
	cut.ready.Add(len(losses))
	var all sync.WaitGroup
	for _, c := range losses {
		all.Go(func() {
			ready := sync.OnceFunc(cut.ready.Done)
			defer ready() // the power cut must not wait for a case that fails, or that -run leaves out
			t.Run(c.name, func(t *testing.T) {
				tenant := newTenant(t, b, bin)
				tenant.begin()
				tenant.count(100)
				if !c.running {
					tenant.stop()
					tenant.like(20)
				}
				lost := c.topics(tenant.topics)
				epoch := tenant.leaderEpoch(lost[0])
				cut.lose(lost)
				ready()
				<-cut.over
				if slices.Contains(needEpoch, c.name) && strings.HasPrefix(os.Getenv("KAFKA_VERSION"), "3.") &&
					tenant.leaderEpoch(lost[0]) == epoch {
					t.Skip("Kafka 3 has kept its leader epoch through the crash (KAFKA-18106), " +
						"so the processor cannot notice the loss")
				}
				tenant.excuseLosses()
				c.after(tenant)
				if c.auditable(tenant.topics) {
					tenant.mustBeExact()
				}
			})
		})
	}
	cut.ready.Wait()
	b.kill()
	for _, topic := range cut.topics {
		b.truncate(topic, 0.2+0.6*random.Float64())
	}
	b.start()
	close(cut.over)
	all.Wait()
}

// powerCut is a power cut that several cases share.
type powerCut struct {
	ready  sync.WaitGroup // done when each case is ready for the cut
	over   chan struct{}  // closed once the broker is back
	mu     sync.Mutex     // guards topics
	topics []string       // the topics that lose the ends of their logs
}

func (c *powerCut) lose(topics []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.topics = append(c.topics, topics...)
}

// loss is a test case: the topics that the power cut truncates for one tenant, and
// the expected result.
type loss struct {
	name    string
	running bool // the processor keeps running during the power cut
	topics  func(judge.Topics) []string
	after   func(t *tenant)
}

// auditable reports whether Kafka still has what an audit compares: all likes, and all
// final counts.
func (l *loss) auditable(t judge.Topics) bool {
	return !slices.ContainsFunc(l.topics(t), func(lost string) bool { return lost == t.Ingestion || slices.Contains(t.Finals[:], lost) })
}

var losses = []loss{
	{"ingestion-lost-while-away", false, func(t judge.Topics) []string { return []string{t.Ingestion} }, (*tenant).afterLostLikes},
	{"ingestion-lost-while-running", true, func(t judge.Topics) []string { return []string{t.Ingestion} }, (*tenant).afterLostState},
	{"changelog-lost", false, func(t judge.Topics) []string { return []string{t.Changelog} }, (*tenant).afterLostState},
	{"changelog-and-store-lost", false, func(t judge.Topics) []string { return []string{t.Changelog} }, (*tenant).afterLostStore},
	{"changelog-lost-while-running", true, func(t judge.Topics) []string { return []string{t.Changelog} }, (*tenant).afterLostTotals},
	{"positions-lost", false, func(t judge.Topics) []string { return []string{t.Positions} }, (*tenant).afterLostState},
	{"sums-lost", false, func(t judge.Topics) []string { return []string{t.Repartition} }, (*tenant).afterLostState},
	{"final-counts-lost", false, func(t judge.Topics) []string { return t.Finals[:] }, (*tenant).afterLostState},
}

// needEpoch names the test cases in which the processor can notice the loss only by a new leader epoch.
var needEpoch = []string{"ingestion-lost-while-away", "changelog-and-store-lost"}

// leaderEpoch returns the leader epoch of a topic's first partition.
func (t *tenant) leaderEpoch(topic string) (epoch int32) {
	t.Helper()
	eventually(t.T, patience, topic+" has a leader", func() bool {
		topics, err := t.admin.ListTopics(t.Context(), topic)
		first, ok := topics[topic].Partitions[0]
		epoch = first.LeaderEpoch
		return err == nil && ok && first.Leader >= 0
	})
	return epoch
}

// TestLossesTogether makes each tenant lose the newest records of several topics at
// once. The seed chooses the topics.
func TestLossesTogether(t *testing.T) {
	random := rand.New(rand.NewPCG(needLong(t), 0))
	bin := build(t, nil, "./processor", "./counter")
	var together []loss
	for i := range atOnce {
		order := random.Perm(6)[:2+random.IntN(5)]
		together = append(together, loss{fmt.Sprintf("together-%d", i+1), random.IntN(2) == 0, func(t judge.Topics) []string {
			var lost []string
			for _, i := range order {
				lost = append(lost, [][]string{{t.Ingestion}, {t.Positions}, {t.Repartition}, {t.Changelog}, {t.Live}, t.Finals[:]}[i]...)
			}
			return lost
		}, (*tenant).afterLostState})
	}
	testLosses(t, startBroker(t, workDir(t), true), bin, random, together)
}

// afterLostLikes sends likes until the ingestion topic is longer than it was before the power cut, and
// only then starts the processor. So the processor cannot see from the offsets alone that likes were lost.
func (t *tenant) afterLostLikes() {
	t.like(300)
	t.processor.start()
	t.awaitCounts()
	t.awaitReady()
	t.count(10)
}

// afterLostState expects that counting goes on.
func (t *tenant) afterLostState() {
	if !t.processor.running() {
		t.processor.start()
	}
	t.awaitReady()
	t.count(10)
}

// afterLostStore deletes the store of the stopped processor, and then expects that counting goes on. The changelog
// has lost records as well, so only the final counts can show the processor what it has already published.
func (t *tenant) afterLostStore() {
	t.loseStore()
	t.afterLostState()
}

// afterLostTotals expects that counting goes on, and that the processor has written back all totals that the
// changelog lost. To check the changelog, afterLostTotals deletes the processor's store, which forces a restore.
func (t *tenant) afterLostTotals() {
	t.afterLostState()
	t.stop()
	t.loseStore()
	t.processor.start()
	runningCountsMadeAnew(t)
}

func (t *tenant) loseStore() {
	t.Helper()
	if err := os.RemoveAll(t.processor.data); err != nil {
		t.Fatal(err)
	}
}

// truncate removes the ends of all logs of a topic, and keeps about the fraction "keep"
// of each. The broker must be dead. The kept part ends with a whole batch, and has no
// open transaction. The logs' indexes and snapshots are deleted; Kafka rebuilds them when it starts.
func (b *broker) truncate(topic string, keep float64) {
	b.t.Helper()
	for _, dir := range b.glob(topic + "-[0-9]*") {
		if strings.Contains(strings.TrimPrefix(filepath.Base(dir), topic+"-"), "-") {
			continue // the directory belongs to another topic, whose name has this topic's name as a prefix
		}
		logs := b.glob(filepath.Join(filepath.Base(dir), "*.log"))
		name := logs[len(logs)-1]
		log, err := os.ReadFile(name)
		if err != nil {
			b.t.Fatal(err)
		}
		kept, from, to := cutBatches(log, keep)
		if err := os.Truncate(name, int64(kept)); err != nil {
			b.t.Fatal(err)
		}
		for _, derived := range []string{"*.index", "*.timeindex", "*.txnindex", "*.snapshot"} {
			for _, name := range b.glob(filepath.Join(filepath.Base(dir), derived)) {
				if err := os.Remove(name); err != nil {
					b.t.Fatal(err)
				}
			}
		}
		b.t.Logf("%s lost the records at offsets %d to %d", filepath.Base(dir), from, to-1)
	}
}

// glob returns the files of the broker that match a pattern.
func (b *broker) glob(pattern string) []string {
	b.t.Helper()
	names, err := filepath.Glob(filepath.Join(b.data, "topics", pattern))
	if err != nil {
		b.t.Fatal(err)
	}
	return names
}
