package kafkatest

import (
	"encoding/binary"
	"hash/crc32"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Poison is a malformed batch.
type Poison struct {
	Codec   int16 // the attributes, whose lowest bits name the codec
	Claimed int32 // the number of records, according to the header
	Records []byte
}

// NoGzip is marked as gzip, but is not compressed.
var NoGzip = Poison{Codec: 1, Claimed: 3, Records: []byte("no gzip")}

// Bomb claims to decompress to 2 GiB.
var Bomb = Poison{Codec: 2, Claimed: 1, Records: append(binary.AppendUvarint(nil, 2<<30), 0)}

// Produce sends the batch in a request of its own, as a faulty or malicious client can.
func (p Poison) Produce(t *testing.T, cl *kgo.Client, topic string, partition int32) (batch []byte) {
	t.Helper()
	b := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, Attributes: p.Codec,
		LastOffsetDelta: p.Claimed - 1, NumRecords: p.Claimed, Records: p.Records,
		FirstTimestamp: time.Now().UnixMilli(), MaxTimestamp: time.Now().UnixMilli(),
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
	}
	const beforeLength, beforeChecksum = 12, 21
	raw := b.AppendTo(nil)
	b.Length = int32(len(raw) - beforeLength)
	b.CRC = int32(crc32.Checksum(raw[beforeChecksum:], crc32.MakeTable(crc32.Castagnoli)))
	raw = b.AppendTo(nil)
	part := kmsg.NewProduceRequestTopicPartition()
	part.Partition, part.Records = partition, raw
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis = -1, 1000
	known, err := kadm.NewClient(cl).ListTopics(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	req.Topics = []kmsg.ProduceRequestTopic{{Topic: topic, TopicID: known[topic].ID,
		Partitions: []kmsg.ProduceRequestTopicPartition{part}}}
	resp, err := req.RequestWith(t.Context(), cl)
	if err != nil || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		t.Fatalf("produce: %v, %+v", err, resp)
	}
	return raw
}
