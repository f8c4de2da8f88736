package feed_test

import (
	"encoding/binary"
	"hash/crc32"
	"testing"
	"time"

	"distributed-counter/internal/kv/kvtest"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A batch that nobody can read does not hold up the counts after it.
func TestUnreadableBatch(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		f, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.final(0, "cat", 1, 1)
		w.unreadable(w.topics.Aggregations[0])
		w.final(0, "cat", 2, 3)
		time.Sleep(5 * time.Second)
		if v := video(f, "cat"); v.Finals[0].Count != 2 {
			t.Errorf("the last count is %d, want 2", v.Finals[0].Count)
		}
	})
}

// If a gateway skips an unreadable batch and is then stopped, the gateway resumes past that batch at its next
// start. This holds even if the batch has a newer leader epoch than the records before it.
func TestUnreadableBatchOfAnotherEpoch(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.store = kvtest.New()
		topic := w.topics.Aggregations[0]
		w.final(0, "cat", 1, 1)
		if err := w.cluster.MoveTopicPartition(topic, 0, 0); err != nil { // begins a new leader epoch
			t.Fatal(err)
		}
		w.unreadable(topic)
		// Start the gateway only after the new epoch has a batch. Until then, kfake does not know where the
		// previous epoch ends, so the gateway's Kafka client would wrongly report that records were lost.
		_, stop := w.feed()
		time.Sleep(5 * time.Second)
		stop()

		f, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.final(0, "cat", 2, 3)
		time.Sleep(5 * time.Second)
		if v := video(f, "cat"); v.Finals[0].Count != 2 {
			t.Errorf("the last count is %d, want 2", v.Finals[0].Count)
		}
		if skipped, lost := w.lines("skipped a record batch"), w.lines("Kafka has lost counts"); skipped != 1 || lost != 0 {
			t.Errorf("%d log lines about batches and %d about a loss, want 1 and 0", skipped, lost)
		}
	})
}

// unreadable writes a batch that is not compressed, but whose header claims gzip compression.
func (w *world) unreadable(topic string) {
	w.Helper()
	const gzip = 1
	now := time.Now().UnixMilli()
	batch := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, Attributes: gzip, FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
		LastOffsetDelta: 2, NumRecords: 3, Records: []byte("no gzip"),
	}
	const beforeLength, beforeChecksum = 12, 21
	batch.Length = int32(len(batch.AppendTo(nil)) - beforeLength)
	raw := batch.AppendTo(nil)
	sum := crc32.Checksum(raw[beforeChecksum:], crc32.MakeTable(crc32.Castagnoli))
	binary.BigEndian.PutUint32(raw[beforeChecksum-4:], sum)
	listed, err := kadm.NewClient(w.client).ListTopics(w.Context(), topic)
	if err != nil {
		w.Fatal(err)
	}
	part := kmsg.NewProduceRequestTopicPartition()
	part.Records = raw
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis = -1, 1000
	parts := []kmsg.ProduceRequestTopicPartition{part}
	req.Topics = []kmsg.ProduceRequestTopic{{Topic: topic, TopicID: listed[topic].ID, Partitions: parts}}
	if resp, err := req.RequestWith(w.Context(), w.client); err != nil || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		w.Fatalf("produce: %v, %+v", err, resp)
	}
}
