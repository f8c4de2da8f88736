//go:build unix

package chaos_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
)

// tenant is an installation of the counter that shares a broker with other tenants. Each
// tenant has its own topics and its own group. Its likes bypass the API, and go straight to
// the ingestion topic. Almost every like has a video of its own, so that [tenant.recount]
// can find out whether the like was counted, lost or counted twice.
type tenant struct {
	*world
	group      string
	topics     judge.Topics
	partitions int // the number of ingestion partitions
	processor  *processor
	likes      []*like
	dead       int  // the expected number of dead letters
	countsLost bool // Kafka has lost some final counts, so the remaining ones add up to less than the totals
	incomplete bool // the test has destroyed data in Kafka that an audit needs
}

// like is a like that Kafka has acknowledged.
type like struct {
	video     string
	counted   bool
	lost      bool // no count is expected: Kafka has lost the like before it was counted, or its video was erased
	finalLost bool // Kafka has lost its final count, but its video keeps the total
}

const (
	tenantPartitions = 2 // the number of partitions in both the ingestion and the repartition topic
	tenantPane       = time.Second
	steady           = "steady" // a video that gets one like at each call of tenant.like

	// patience is the longest time that a test waits for an expected event. On a quiet
	// machine seconds would be enough, but here many tenants share a few cores.
	patience = 4 * time.Minute
)

// newTenant returns a tenant whose processor has not started yet. The given
// settings are passed to the processor; each has the form NAME=value.
func newTenant(t *testing.T, b *broker, bin string, settings ...string) *tenant {
	t.Helper()
	name := strings.NewReplacer(",", ".", "#", ".").Replace(path.Base(t.Name()))
	topics := judge.Topics{
		Ingestion: name, Positions: name + "-positions", Repartition: name + "-sums", Changelog: name + "-sums-changelog",
		Live: name + "-running", Dead: name + "-dead", Finals: [...]string{name + "-1", name + "-5", name + "-10"},
	}
	s := setup{bin: bin, pane: tenantPane, grace: 600 * time.Millisecond, deadline: 500 * time.Millisecond, store: append([]string{
		"COUNTER_IDLE_AFTER=500ms",
		"KAFKA_GROUP_ID_FOR_WORKER=" + name,
		"VIDEO_EVENTS_INGESTION_TOPIC_NAME=" + topics.Ingestion,
		"VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME=" + topics.Repartition,
		"LIKES_1_MIN_AGGREGATION_TOPIC_NAME=" + topics.Finals[0],
		"LIKES_5_MIN_AGGREGATION_TOPIC_NAME=" + topics.Finals[1],
		"LIKES_10_MIN_AGGREGATION_TOPIC_NAME=" + topics.Finals[2],
		"VIDEO_LIKES_LIVE_TOPIC_NAME=" + topics.Live,
		"VIDEO_CLICKS_DEAD_TOPIC_NAME=" + topics.Dead,
		fmt.Sprintf("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=%d", tenantPartitions),
		fmt.Sprintf("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=%d", tenantPartitions),
	}, settings...)}
	w := &world{T: t, setup: s, dir: workDir(t), broker: b, random: rand.New(rand.NewPCG(*seed, 0))}
	cl := w.dial()
	w.admin = kadm.NewClient(cl)
	return &tenant{world: w, group: name, topics: topics, partitions: tenantPartitions}
}

// dial returns a client of the broker. The client is closed when the test ends.
func (w *world) dial(opts ...kgo.Opt) *kgo.Client {
	w.Helper()
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(strings.Split(w.broker.client, ",")...), kgo.MetadataMinAge(100 * time.Millisecond)}, opts...)...)
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(cl.Close)
	return cl
}

// begin starts the processor, and waits until it has counted some likes.
func (t *tenant) begin() {
	t.Helper()
	t.processor = t.addProcessor()
	t.awaitReady()
	t.count(10)
}

// awaitReady waits until the processor is ready.
func (t *tenant) awaitReady() {
	t.Helper()
	eventually(t.T, patience, "the processor is ready", func() bool {
		t.checkRunning()
		return t.processor.ready()
	})
}

// checkRunning fails the test if the processor has ended by itself.
func (t *tenant) checkRunning() {
	t.Helper()
	if p := t.processor; !p.running() {
		t.Fatalf("the processor has ended: %v\n%s", p.Err, p.tail(5))
	}
}

// like sends one like to each of n new videos, and one to the video "steady".
func (t *tenant) like(n int) {
	t.Helper()
	var records []*kgo.Record
	for i := range n {
		l := &like{video: fmt.Sprintf("like-%05d", len(t.likes))}
		t.likes = append(t.likes, l)
		records = append(records, &kgo.Record{Partition: int32(i % t.partitions), Value: []byte(l.video)})
	}
	t.produce(t.topics.Ingestion, append(records, &kgo.Record{Value: []byte(steady)})...)
}

// produce sends each record to the partition that is set in the record. It uses a new
// client, because an old one might still have the metadata of a deleted topic with this name.
func (t *tenant) produce(topic string, records ...*kgo.Record) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cl := t.dial(kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1),
		kgo.AlwaysRetryEOF()) // a broker that is stopping may close a new connection at once
	defer cl.Close()
	if err := cl.ProduceSync(ctx, records...).FirstErr(); err != nil {
		t.Fatalf("produce to %s: %v", topic, err)
	}
}

// count sends n likes and waits until every like sent so far is counted exactly once.
// The final counts of a partition are written in the order of their panes. So once the final counts of
// the new likes have arrived, any second count of an earlier like has arrived too, and the test finds it.
func (t *tenant) count(n int) {
	t.Helper()
	t.like(n)
	t.awaitCounts()
}

// awaitCounts waits until all likes that Kafka has kept are counted.
func (t *tenant) awaitCounts() {
	t.Helper()
	var missing []string
	for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		var wrong []string
		if missing, wrong = t.recount(); len(wrong) > 0 {
			t.Fatalf("the final counts are wrong:\n%s", strings.Join(wrong, "\n"))
		}
		if len(missing) == 0 {
			for _, l := range t.likes {
				l.counted = true
			}
			return
		}
		t.checkRunning()
		if time.Since(began) > patience {
			t.Fatalf("%d of %d likes were not counted within %v; one of them is for the video %s\n%s",
				len(missing), len(t.likes), patience, missing[0], t.processor.tail(8))
		}
	}
}

// stop stops the processor by SIGTERM.
func (t *tenant) stop() {
	t.Helper()
	if err := t.processor.terminate(30 * time.Second); err != nil {
		t.Fatalf("after SIGTERM the processor ended with %v\n%s", err, t.processor.tail(5))
	}
}

// restart stops the processor and starts it again.
func (t *tenant) restart() {
	t.Helper()
	t.stop()
	t.processor.start()
	t.awaitReady()
}
