//go:build unix

package chaos_test

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestMovedLeaders moves the Kafka leaders of a counter's topics once, while likes are counted. The seed
// chooses the order of the topics, and the new leader. This test is a short form of TestLeaders.
func TestMovedLeaders(t *testing.T) {
	random := rand.New(rand.NewPCG(needKafka(t), 0))
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=3")
	w.begin()
	// A topic's two partitions begin with different leaders, so at least one leader of each topic moves.
	ids, topics := w.shuffled(random)
	moveLeaders(w, brokers, ids, topics)
	w.awaitReady()
	w.count(10)
	w.mustBeExact()
}

// shuffled returns the ids of three brokers and the topics whose leaders may be moved. Both lists are shuffled.
func (t *tenant) shuffled(random *rand.Rand) (ids []int32, topics []string) {
	topics = []string{
		t.topics.Ingestion, t.topics.Positions, t.topics.Repartition, t.topics.Changelog, t.topics.Live,
		t.topics.Finals[0],
	}
	ids = []int32{1, 2, 3}
	random.Shuffle(len(topics), func(i, j int) { topics[i], topics[j] = topics[j], topics[i] })
	random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids, topics
}

// TestLeaders moves the leaders of a counter's topics among three brokers, and elects leaders
// that lack the newest records. The seed chooses the order of these events, the topics and the brokers.
func TestLeaders(t *testing.T) {
	random := rand.New(rand.NewPCG(needLong(t), 0))
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor"), "COUNTER_REPLICATION=3")
	w.begin()
	acts := []func(*tenant, []*broker, []int32, []string){moveLeaders, moveLeaders, electUnclean, electUnclean}
	random.Shuffle(len(acts), func(i, j int) { acts[i], acts[j] = acts[j], acts[i] })
	for _, act := range acts {
		ids, all := w.shuffled(random)
		act(w, brokers, ids, all[:1+random.IntN(len(all))])
		w.awaitReady()
		w.count(10)
	}
	w.afterLostTotals()
}

// moveLeaders reassigns some topics to the brokers with the given ids, while likes are counted.
// The first of these brokers becomes the leader.
func moveLeaders(t *tenant, _ []*broker, ids []int32, topics []string) {
	t.Logf("broker %d takes over %v", ids[0], topics)
	for _, topic := range topics {
		t.like(10)
		t.assign(topic, ids...)
	}
}

// electUnclean makes some topics lose their newest records while the processor runs. The first
// two of the given brokers hold the only replicas. The second broker is down while likes are counted.
// Then the first broker is killed, and the second starts again and takes over.
func electUnclean(t *tenant, brokers []*broker, ids []int32, topics []string) {
	t.Logf("broker %d takes over the topics %v from broker %d, but lacks the newest records of these topics",
		ids[1], topics, ids[0])
	ahead, behind := brokers[ids[0]-1], brokers[ids[1]-1]
	for _, topic := range topics {
		t.assign(topic, ids[:2]...)
		t.alter(topic, "min.insync.replicas", "1")
		t.alter(topic, "unclean.leader.election.enable", "true")
	}
	t.count(50)
	behind.kill()
	t.count(100)
	ahead.kill()
	behind.launch()
	eventually(t.T, kafkaWithin, "the broker that lacks the newest records is the leader", func() bool {
		return !slices.ContainsFunc(topics, func(topic string) bool { return !t.leads(ids[1], topic) })
	})
	t.excuseLosses()
	t.count(300) // so many that Kafka reuses the offsets of the lost records
	ahead.launch()
	for _, topic := range topics {
		t.assign(topic, ids[1], ids[0], ids[2])
		t.alter(topic, "min.insync.replicas", "2")
		t.alter(topic, "unclean.leader.election.enable", "")
	}
}

// TestTrimOnThreeBrokers moves leaders and kills a broker while processors delete what they have counted.
func TestTrimOnThreeBrokers(t *testing.T) {
	random := rand.New(rand.NewPCG(needLong(t), 0))
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor"), "COUNTER_REPLICATION=3",
		"COUNTER_INGESTION_RETENTION=1m", "COUNTER_DEDUPE_WINDOW=10s")
	w.begin()
	for trims, deleted := 0, int64(0); trims < 3; {
		ids, _ := w.shuffled(random)
		moveLeaders(w, brokers, ids, []string{w.topics.Ingestion})
		w.count(10)
		if starts, err := w.admin.ListStartOffsets(t.Context(), w.topics.Ingestion); err == nil && starts[w.topics.Ingestion][0].Offset > deleted {
			trims, deleted = trims+1, starts[w.topics.Ingestion][0].Offset
		}
	}
	brokers[2].kill()
	w.count(10)
	w.awaitTrim()
	brokers[2].launch()
	w.count(10)
}
