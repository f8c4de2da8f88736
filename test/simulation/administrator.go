package simulation

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// interference is a power cut, an unclean election, or something that an administrator does to Kafka or
// to the counter. Some interferences happen while all processors are stopped.
type interference struct {
	name string
	do   func(w *world, rng random)
	// rebuilds is true if the interference causes a topic to be rebuilt from other topics, or erases
	// videos. Then a like may be in the repartition topic twice, or may move to a different pane. The
	// repartition topic then no longer matches the counts, so the judge recounts only the ingestion topic.
	rebuilds bool
}

var interferences = []interference{
	{"delete-likes", func(w *world, _ random) { w.deleteTopic(w.topics.Ingestion) }, true},
	{"delete-positions", func(w *world, _ random) { w.deleteTopic(w.topics.Positions) }, true},
	{"delete-sums", func(w *world, _ random) { w.lostSums = true; w.deleteTopic(w.topics.Repartition) }, true},
	{"delete-changelog", func(w *world, _ random) { w.deleteTopic(w.topics.Changelog) }, true},
	{"delete-running-counts", func(w *world, _ random) { w.deleteTopic(w.topics.Live) }, false},
	{"delete-final-counts", func(w *world, rng random) { w.deleteTopic(pick(rng, w.topics.Aggregations[:])) }, false},
	{"delete-records", func(w *world, rng random) { w.whileStopped(func() { w.deleteRecords(rng) }) }, true},
	{"delete-groups", func(w *world, _ random) { w.whileStopped(w.deleteGroups) }, false},
	{"adopt", (*world).adopt, true},
	{"cut-power", (*world).cutPower, true},
	{"elect-unclean", (*world).electUnclean, true},
	{"resize", (*world).resize, true},
	{"erase", (*world).eraseWhileAway, true},
	// These must stay last, since randomPlan picks them separately.
	{alterTopics, (*world).alterTopics, false},
	{outage, (*world).outlastRetention, false},
}

const alterTopics = "alter-topics"

func interferenceNames() []string {
	names := make([]string, len(interferences))
	for i, a := range interferences {
		names[i] = a.name
	}
	return names
}

const (
	// mended is the time that the processors are given to notice that a topic is gone,
	// to create it, and to rebuild what was in it. This time includes two joins of the
	// consumer group, and the time until every processor has noticed the deletion.
	mended = 45 * time.Second
)

// interfere carries out the interference with the given name, and checks that all processors are
// ready again in time.
func (w *world) interfere(name string) {
	i := slices.IndexFunc(interferences, func(a interference) bool { return a.name == name })
	if i < 0 {
		panic("simulation: no such interference: " + name)
	}
	w.note("an interference begins: %s", name)
	w.counters.add("interferences of an administrator")
	w.rebuilt = w.rebuilt || interferences[i].rebuilds
	interferences[i].do(w, w.rand("administrator", i))
	for end := time.Now().Add(mended); time.Now().Before(end); time.Sleep(time.Second) {
		w.revive()
	}
	// If batches are missing from the repartition topic, COUNT asks PARTITION to send their likes again. COUNT repeats
	// this request after pauses of 10, 20 and 40 seconds. On a slow network, perhaps only the last request succeeds.
	// So the time limit for becoming ready grows with the network's delay.
	w.waitUntilReady(resumed+10*w.plan.slack(), name)
}

// deleteTopic deletes a topic, and leaves it to the processors to create it again.
// The observer keeps the records that were in the deleted topic.
func (w *world) deleteTopic(topic string) {
	if topic == w.topics.Ingestion {
		w.crowd.forgetKeys()
	}
	fault := w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Err: kerr.NotEnoughReplicas, Count: -1})
	time.Sleep(time.Second) // meanwhile, open transactions end
	observed := topic != w.topics.Positions
	if observed {
		w.observeAll(topic)
	}
	id := w.cluster.TopicInfo(topic).TopicID
	if err := w.cluster.DeleteTopic(topic); err != nil {
		w.addViolation("delete topic %s: %v", topic, err)
	}
	fault.Remove()
	if observed {
		w.observer.setAside(topic, id)
		w.observer.cl.AddConsumeTopics(topic)
	}
	w.crowd.plain.PurgeTopicsFromClient(topic)
	w.crowd.intents.PurgeTopicsFromClient(topic)
}

// observeAll waits until the observer has read everything that is in a topic.
func (w *world) observeAll(topic string) {
	for _, p := range w.cluster.PartitionInfos(topic) {
		if p.HighWatermark > 0 {
			w.observer.upTo(topicPartition{topic, p.Partition}, p.HighWatermark)
		}
	}
}

// whileStopped stops all processors, calls the given function, and starts the
// processors again.
func (w *world) whileStopped(do func()) {
	running := w.running()
	for _, l := range running {
		l.h.stop()
	}
	do()
	for _, l := range running {
		l.h.start()
	}
}

// deleteRecords deletes the records of ingestion partition 0 up to a
// random offset. The deleted records may include likes that are not counted yet.
func (w *world) deleteRecords(rng random) {
	w.crowd.forgetKeys()
	topic := w.topics.Ingestion
	time.Sleep(5 * time.Second) // likes arrive meanwhile
	j := judge{w: w, snapshot: w.observer.snapshot()}
	from := j.readUpTo()(w.cluster.TopicInfo(topic).TopicID, 0)
	end := w.cluster.PartitionInfo(topic, 0).HighWatermark
	to := from + rng.Int64N(end-from+1)
	w.observer.upTo(topicPartition{topic, 0}, end)
	if err := w.cluster.DeleteRecords(topic, 0, to); err != nil {
		w.addViolation("delete records of %s: %v", topic, err)
	}
	w.note("the likes from offset %d to offset %d are deleted", from, to)
	w.observer.lose(topicPartition{topic, 0}, from, to)
}

// deleteGroups deletes the consumer groups of all stages, with their offsets.
func (w *world) deleteGroups() {
	cl := w.client()
	defer cl.Close()
	groups := []string{w.cfg.Group, w.cfg.Group + "-count"}
	if w.cfg.Viewers.On {
		groups = append(groups, w.cfg.Viewers.Group)
	}
	deleted, err := kadm.NewClient(cl).DeleteGroups(context.Background(), groups...)
	if err == nil {
		err = deleted.Error()
	}
	if err != nil {
		w.addViolation("delete groups: %v", err)
	}
}

// alterTopics gives some topics weaker settings than the processors would choose. None of
// these settings loses a record, so counting must go on.
func (w *world) alterTopics(rng random) {
	if w.plan.retention == 0 {
		w.alterTopic(w.topics.Ingestion, "retention.ms", "3600000") // longer than any world lasts
	}
	written := []string{w.topics.Repartition, w.topics.Changelog, w.topics.Live, w.topics.Aggregations[0]}
	w.alterTopic(pick(rng, written), "max.message.bytes", "20000")
}

func (w *world) alterTopic(topic, name, value string) {
	cl := w.client()
	defer cl.Close()
	w.note("%s gets %s=%s", topic, name, value)
	change := []kadm.AlterConfig{{Name: name, Value: &value}}
	altered, err := kadm.NewClient(cl).AlterTopicConfigs(context.Background(), change, topic)
	if err == nil {
		err = altered[0].Err
	}
	if err != nil {
		w.addViolation("alter %s: %v", topic, err)
	}
}
