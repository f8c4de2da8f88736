package simulation

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"hash/crc32"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// hostileBatch is a kind of Kafka record batch that processors cannot read.
type hostileBatch struct {
	name    string
	codec   kgo.CompressionCodecType
	offsets int    // the number of records according to the batch's header
	records []byte // the bytes after the header, exactly as they are sent
	reason  string // the batch's dead letter must have this text in its header "dead.reason"
	// spoil, if set, changes the batch on its way to a processor. The change cannot be made
	// earlier, because kfake would refuse to store the changed batch.
	spoil func(batch []byte)
}

// These constants are the byte offsets of fields in a Kafka record batch, and the size of its header.
const batchCRCAt, batchCRCFrom, batchCodecAt, batchHeader = 17, 21, 22, 61

// hostileValue is the prefix of the value of each stand-in. A stand-in is a record that the observer
// sees in place of a hostile batch. The rest of the value names the kind of batch.
const hostileValue = strangerValue + "batch: "

var hostileBatches = sync.OnceValue(func() []hostileBatch {
	var zeros bytes.Buffer
	w := gzip.NewWriter(&zeros)
	_, _ = w.Write(make([]byte, 17<<20)) // writing to a bytes.Buffer cannot fail
	_ = w.Close()
	return []hostileBatch{
		{"claims two gigabytes", kgo.CodecSnappy, 1, append(binary.AppendUvarint(nil, 2<<30), 0), "once decompressed", nil},
		{"inflates too much", kgo.CodecGzip, 2, zeros.Bytes(), "once decompressed", nil},
		{"is not compressed", kgo.CodecGzip, 3, []byte("no gzip"), "decompress", nil},
		{"has an unknown codec", kgo.CodecNone, 1, standIns("has an unknown codec", 1), "codec", func(batch []byte) {
			batch[batchCodecAt] |= 7
			seal(batch)
		}},
		{"is damaged", kgo.CodecNone, 2, standIns("is damaged", 2), "crc", func(batch []byte) { batch[batchCRCAt] ^= 1 }},
	}
})

// standIns encodes the n records that the observer sees in place of a hostile batch.
func standIns(name string, n int) (records []byte) {
	for i := range n {
		r := kmsg.Record{OffsetDelta: int32(i), Value: []byte(hostileValue + name)}
		r.Length = int32(len(r.AppendTo(nil)) - 1) // subtract the length field, which is still 0 and takes one byte
		records = r.AppendTo(records)
	}
	return records
}

// hostileKind returns the kind of batch that a record stands for, or nil.
func hostileKind(r *seen) *hostileBatch {
	if name, ok := bytes.CutPrefix(r.Value, []byte(hostileValue)); ok {
		for i, b := range hostileBatches() {
			if b.name == string(name) {
				return &hostileBatches()[i]
			}
		}
	}
	return nil
}

func seal(batch []byte) {
	binary.BigEndian.PutUint32(batch[batchCRCAt:], crc32.Checksum(batch[batchCRCFrom:], crc32.MakeTable(crc32.Castagnoli)))
}

// knowsHostile is the observer's decompressor. It returns stand-ins for a hostile batch, so
// that the observer gets a record for each offset.
type knowsHostile struct{ kgo.Decompressor }

// Decompress implements [kgo.Decompressor].
func (d knowsHostile) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if codec != kgo.CodecNone {
		for _, b := range hostileBatches() {
			if bytes.Equal(src, b.records) {
				return standIns(b.name, b.offsets), nil
			}
		}
	}
	return d.Decompressor.Decompress(src, codec)
}

// spoilBatches makes batches hostile on their way to a processor. kfake would refuse to store some kinds of hostile
// batch, so these batches are written in a valid form. spoilBatches finds each such batch in a response, and changes it
// with [hostileBatch.spoil].
func spoilBatches(response []byte) {
	for _, b := range hostileBatches() {
		for from := 0; b.spoil != nil; {
			at := bytes.Index(response[from:], b.records)
			if at < 0 {
				break
			}
			from += at + len(b.records)
			// The bytes b.records also occur in the batch's dead letter. But no processor fetches dead letters, so a
			// match in the response is always the batch itself.
			b.spoil(response[from-len(b.records)-batchHeader : from])
		}
	}
}

// sendHostileBatches writes hostile batches while faults strike. About half of the batches go to the ingestion
// topic, and the others go to the topics of the processors. Damaged batches go only to the ingestion topic.
// In its own topics, a processor cannot skip a damaged batch, because the batch might hold a processor's data.
// A damaged batch there would therefore stop the counting of its partition.
func (w *world) sendHostileBatches() {
	if w.plan.hostileEvery == 0 {
		return
	}
	cl := w.client(kgo.ClientID("stranger"))
	defer cl.Close()
	rng, t := w.rand("hostile batches", 0), w.topics
	w.whileFaultsStrike(rng, w.plan.hostileEvery, func() {
		b, topic := pick(rng, hostileBatches()), pick(rng, []string{t.Positions, t.Repartition, t.Changelog})
		if w.aimsAtViewer(rng) {
			topic = pick(rng, w.viewerTopics())
		}
		if rng.oneIn(2) || b.name == "is damaged" {
			topic = t.Ingestion
		}
		if partitions := w.cluster.PartitionInfos(topic); len(partitions) > 0 {
			at := topicPartition{topic, int32(rng.IntN(len(partitions)))}
			w.note("a stranger writes a batch that %s into %s/%d, error: %v", b.name, topic, at.partition, w.produceBatch(cl, at, &b))
		}
	})
}

func (w *world) produceBatch(cl *kgo.Client, at topicPartition, hostile *hostileBatch) error {
	now := time.Now().UnixMilli()
	b := kmsg.RecordBatch{
		Length: int32(batchHeader - 12 + len(hostile.records)), PartitionLeaderEpoch: -1, Magic: 2,
		Attributes: int16(hostile.codec), LastOffsetDelta: int32(hostile.offsets - 1), FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: int32(hostile.offsets), Records: hostile.records,
	}
	raw := b.AppendTo(nil)
	seal(raw)
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis = -1, 1000
	req.Topics = []kmsg.ProduceRequestTopic{{
		Topic: at.topic, TopicID: w.cluster.TopicInfo(at.topic).TopicID,
		Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: at.partition, Records: raw}},
	}}
	resp, err := req.RequestWith(context.Background(), cl.Broker(int(w.cluster.LeaderFor(at.topic, at.partition))))
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	if err == nil {
		w.counters.add("hostile batches")
	}
	return err
}

// deadBatch checks I6 for a hostile batch. The dead letter must contain the batch's records as
// they were sent, the number of offsets that the batch takes up, and the reason.
func (j *judge) deadBatch(at string, b *hostileBatch, letter *seen) {
	j.w.counters.add("dead letters of whole batches")
	switch {
	case letter == nil:
		j.addViolation("I6: no dead letter for %s, a batch that %s", at, b.name)
	case len(letter.Value) < batchHeader || !bytes.Equal(letter.Value[batchHeader:], b.records) ||
		header(letter.Headers, "dead.batch") != strconv.Itoa(b.offsets) ||
		!strings.Contains(header(letter.Headers, "dead.reason"), b.reason):
		j.addViolation("I6: the dead letter of %s, a batch that %s, has %d bytes and the headers %q", at, b.name, len(letter.Value), letter.Headers)
	}
}
