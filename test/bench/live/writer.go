package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
)

const (
	mostPerParcel  = 1000   // likes
	mostPerRequest = 16_000 // likes; even if all go to one partition, the broker takes such a batch
	mostQueued     = 50     // parcels
)

// A parcel has the videos of some likes that were sent at one instant.
type parcel struct {
	at     time.Time
	videos []int32
}

// writer writes likes to random partitions of one broker, as idempotency keys or many Lambdas would spread them. It
// encodes its batches itself, because a client's bookkeeping for each record would take a core from the contestants.
type writer struct {
	client *kgo.Client
	topic  kadm.TopicDetail
	queue  chan parcel
	stored atomic.Int64 // likes that the broker has acknowledged

	id      []byte  // of the last like; a table of all ids would not fit into the CPU's cache
	batches []batch // by partition
}

// batch is a record batch that is being filled.
type batch struct {
	recordbatch.Batch
	encoded []byte // room for the header, and the records
}

func newWriter(ctx context.Context, client *kgo.Client, topic string) (*writer, error) {
	listed, err := kadm.NewClient(client).ListTopics(ctx, topic)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("find the topic %s: %w", topic, err)
	}
	w := &writer{client: client, topic: listed[topic], queue: make(chan parcel, mostQueued)}
	w.batches = make([]batch, len(w.topic.Partitions))
	w.id = []byte(videoID(0))
	return w, nil
}

// run writes the queue until ctx is done. Whatever has come during one request goes into the next. A request that fails
// is not repeated, since its likes might then count twice.
func (w *writer) run(ctx context.Context) error {
	for {
		likes := 0
		select {
		case p := <-w.queue:
			likes += w.add(p)
		case <-ctx.Done():
			return nil
		}
		for len(w.queue) > 0 && likes+mostPerParcel <= mostPerRequest {
			likes += w.add(<-w.queue)
		}
		if err := w.flush(ctx); err != nil {
			return fmt.Errorf("send likes: %w", err)
		}
		w.stored.Add(int64(likes))
	}
}

func (w *writer) add(p parcel) int {
	at := p.at.UnixMilli()
	for _, video := range p.videos {
		b := &w.batches[rand.IntN(len(w.batches))]
		if b.NumRecords == 0 {
			b.FirstTimestamp = at
			b.encoded = append(b.encoded[:0], make([]byte, recordbatch.HeaderBytes)...)
		}
		b.MaxTimestamp = at
		for i, rest := len(w.id)-1, videos-1; rest > 0; i, rest, video = i-1, rest/10, video/10 {
			w.id[i] = byte('0' + video%10)
		}
		r := kmsg.Record{TimestampDelta64: at - b.FirstTimestamp, OffsetDelta: b.NumRecords, Value: w.id}
		start := len(b.encoded)
		b.encoded = r.AppendTo(b.encoded)
		b.encoded[start] = byte(len(b.encoded)-start-1) << 1 // the record's length is a varint of one byte
		b.NumRecords++
	}
	return len(p.videos)
}

func (w *writer) flush(ctx context.Context) error {
	topic := kmsg.ProduceRequestTopic{Topic: w.topic.Topic, TopicID: w.topic.ID}
	for p := range w.batches {
		if b := &w.batches[p]; b.NumRecords > 0 {
			topic.Partitions = append(topic.Partitions,
				kmsg.ProduceRequestTopicPartition{Partition: int32(p), Records: b.take()})
		}
	}
	resp, err := (&kmsg.ProduceRequest{Topics: []kmsg.ProduceRequestTopic{topic}}).RequestWith(ctx, w.client)
	if err != nil {
		return err
	}
	for _, p := range resp.Topics[0].Partitions {
		if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
			return fmt.Errorf("partition %d: %w", p.Partition, err)
		}
	}
	return nil
}

// take returns the encoded batch, which is valid until the next like is added, and empties b.
func (b *batch) take() []byte {
	b.PartitionLeaderEpoch, b.ProducerID, b.ProducerEpoch, b.FirstSequence = -1, -1, -1, -1
	b.LastOffsetDelta = b.NumRecords - 1
	b.PutHeader(b.encoded)
	b.NumRecords = 0
	return b.encoded
}
