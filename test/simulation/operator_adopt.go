package simulation

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/fleet"
	"distributed-counter/internal/format/pairs"
)

// mirrorID is the transactional id of the program that copies topics.
const mirrorID = "mirror"

// adopt moves the counter to copies of its topics, as a fail-over to a mirrored cluster
// does. Each processor may keep its stores. In half of the cases, the copy of the
// ingestion topic lacks the newest likes. With likers, the copy of the pairs lags instead.
func (w *world) adopt(rng random) {
	w.whileStopped(func() {
		// Let only the mirroring program write. In a real fail-over, the copies are in
		// another cluster, which nobody else uses yet.
		others := func(r kmsg.Request) bool {
			id := r.(*kmsg.ProduceRequest).TransactionID
			return id == nil || *id != mirrorID
		}
		fault := w.cluster.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotEnoughReplicas, Count: -1, When: others,
		})
		time.Sleep(time.Second) // let the requests in flight arrive
		likes := w.topics.Ingestion
		for _, topic := range append(w.topics.Aggregations[:], w.topics.Changelog, w.topics.Dead) {
			w.copyTopic(topic, nil)
		}
		if w.plan.likers > 0 {
			w.copyPairs(rng)
		}
		if w.plan.likers == 0 && rng.oneIn(2) {
			w.crowd.forgetKeys()
			w.copyTopic(likes, func(n int) int { return rng.IntN(min(n, 20) + 1) })
		} else {
			w.copyTopic(likes, nil)
		}
		w.crowd.plain.PurgeTopicsFromClient(likes)
		fault.Remove()
		w.lostSums = true // the three topics below, including the repartition topic, are deleted, not copied
		for _, topic := range []string{w.topics.Repartition, w.topics.Positions, w.topics.Live} {
			w.deleteTopic(topic)
		}
		for _, h := range w.hosts {
			if rng.oneIn(2) {
				h.damage(emptyStores)
			}
		}
		w.copied = true
		select {
		case <-w.hosts[0].start().done: // the processor has created the deleted topics, and refuses to count
		case <-time.After(mended):
			w.addViolation("a processor keeps running on copied topics, although nobody has run counter adopt")
			w.hosts[0].stop()
		}
		w.copied = false
		_ = w.operate(rng, "adopt", func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
			plan, err := f.PlanAdoption(ctx)
			if err != nil || plan == nil {
				return err
			}
			return f.Force().Adopt(ctx, plan)
		})
	})
}

// copyPairs replaces the topic of pairs by a copy that may end anywhere. The intents are not copied.
func (w *world) copyPairs(rng random) {
	w.copyTopic(pairs.DefaultPairs, func(n int) int { return rng.IntN(n/2 + 1) })
	w.deleteTopic(pairs.DefaultIntents)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readings, w.imported, w.repaired = nil, nil, false
}

// refusesCopies reports whether a processor has ended because its topics are copies.
func refusesCopies(err error) bool { return strings.Contains(err.Error(), "run counter adopt") }

// copyTopic replaces a topic by a copy, in which the records have different offsets than before.
// The last argument is a function that receives the number of records in a partition, and returns how many
// of the newest records to leave out. If that function is nil, the copy is complete.
func (w *world) copyTopic(topic string, lacks func(n int) int) {
	w.observeAll(topic)
	info, partitions := w.cluster.TopicInfo(topic), len(w.cluster.PartitionInfos(topic))
	config := make(map[string]string)
	for key, value := range info.Configs {
		if value != nil {
			config[key] = *value
		}
	}
	config["message.timestamp.type"] = "CreateTime"
	originals := w.observer.originals(topic)
	if err := w.cluster.DeleteTopic(topic); err != nil {
		w.addViolation("delete topic %s: %v", topic, err)
	}
	if err := w.cluster.CreateTopic(topic, int32(partitions), config); err != nil {
		w.addViolation("create topic %s: %v", topic, err)
	}
	mirror := w.client(
		kgo.TransactionalID(mirrorID), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchMaxBytes(4<<20),
	)
	defer mirror.Close()
	copied := make(map[int32]int)
	for p := range int32(partitions) {
		copied[p] = len(originals[p])
		if lacks != nil {
			copied[p] -= lacks(copied[p])
		}
		for _, aborted := range []bool{true, false} { // first abort some records, so that the copies get other offsets
			records := make([]*kgo.Record, 0, copied[p])
			for _, r := range originals[p][:copied[p]] {
				records = append(records, &kgo.Record{
					Topic: topic, Partition: p, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp,
				})
			}
			if aborted {
				records = records[:min(len(records), 5)]
			}
			if err := mirror.BeginTransaction(); err != nil {
				w.addViolation("copy %s: %v", topic, err)
			}
			if err := mirror.ProduceSync(context.Background(), records...).FirstErr(); err != nil {
				w.addViolation("copy %s: %v", topic, err)
			}
			for leader := int32(-1); leader < 0 && len(records) > 0; time.Sleep(time.Millisecond) {
				leader, _, _ = mirror.PartitionLeader(topic, p) // without a known leader, the client might not commit
			}
			if err := mirror.EndTransaction(context.Background(), kgo.TransactionEndTry(!aborted)); err != nil {
				w.addViolation("copy %s: %v", topic, err)
			}
		}
	}
	w.observer.cl.AddConsumeTopics(topic)
	w.observeAll(topic)
	w.observer.replace(topic, info.TopicID, originals, copied)
}

// originals stops observing a topic that is about to be replaced by a copy, and returns the topic's
// committed records.
func (o *observer) originals(topic string) map[int32][]*seen {
	defer o.cl.PurgeTopicsFromClient(topic)
	o.mu.Lock()
	defer o.mu.Unlock()
	all := make(map[int32][]*seen)
	for at, h := range o.parts {
		if at.topic != topic {
			continue
		}
		for _, r := range h.records {
			if r.outcome == committed {
				all[at.partition] = append(all[at.partition], r)
			}
		}
		delete(o.parts, at)
	}
	return all
}

// replace updates the observer after a topic was copied: each copied record is treated
// as if it had been observed at the same time as its original. Originals that were not copied are
// marked as lost.
func (o *observer) replace(topic string, id [16]byte, originals map[int32][]*seen, copied map[int32]int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for p, records := range originals {
		at, n := topicPartition{topic, p}, 0
		if h := o.parts[at]; h != nil {
			for _, r := range h.records {
				if r.outcome == committed {
					r.at, r.settled, r.copied = records[n].at, records[n].settled, true
					n++
				}
			}
		}
		if n != copied[p] {
			o.violations = append(o.violations, fmt.Sprintf("the copy of %s/%d has %d records: expected %d", topic, p, n, copied[p]))
		}
		for _, r := range records[copied[p]:] {
			r.topic, r.cut = id, true
			o.past[at] = append(o.past[at], r)
		}
	}
}
