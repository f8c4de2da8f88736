package judge

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// Follow waits for the topics, reads all of them from their first record on as
// they grow, and calls add with each committed record and the time at which it
// was seen. Follow returns nil when ctx is done. But if the topics still do not exist
// at that time, it returns an error. It also fails if Kafka deletes a record before Follow has
// read that record. Deletions in the positions topic are no error, since processors keep only
// the newest position and may delete earlier ones at any time. If a Kafka record batch in the
// ingestion topic cannot be read, Follow waits for the batch's dead letter, and continues
// after the batch.
func Follow(ctx context.Context, brokers []string, topics Topics, add func(*kgo.Record, time.Time)) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(brokers...),
		kgo.ClientID("judge"),
		kgo.AlwaysRetryEOF(), // a proxy closes connections while its broker is away
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{}),
		kgo.FetchMaxWait(100*time.Millisecond),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.KeepControlRecords(), // transaction markers occupy offsets, so Follow needs them to know the next offset
		kgo.MaxDecompressBatchBytes(maxBatch),
	)
	if err != nil {
		return fmt.Errorf("create reader: %w", err)
	}
	defer cl.Close()
	from, err := await(ctx, kadm.NewClient(cl), topics.All())
	if err != nil {
		return err
	}
	cl.AddConsumePartitions(from)
	last := make(map[topicPartition]*kgo.Record)
	batches := unreadable{topic: topics.Ingestion, next: make(map[int32]int64), after: make(map[int32]map[int64]int64)}
	for {
		fetches := cl.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil
		}
		seen := time.Now()
		fetches.EachRecord(func(r *kgo.Record) {
			last[topicPartition{r.Topic, r.Partition}] = r
			if !r.Attrs.IsControl() {
				add(r, seen)
			}
			batches.see(r, topics.Dead)
		})
		for _, e := range fetches.Errors() {
			if e.Topic == topics.Positions && errors.Is(e.Err, kerr.OffsetOutOfRange) {
				cl.RemoveConsumePartitions(map[string][]int32{e.Topic: {e.Partition}})
				start := map[int32]kgo.Offset{e.Partition: kgo.NewOffset().AtStart()}
				cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{e.Topic: start})
				continue
			}
			if answer := (*kerr.Error)(nil); e.Topic == topics.Ingestion && !errors.As(e.Err, &answer) {
				cl.RemoveConsumePartitions(map[string][]int32{e.Topic: {e.Partition}})
				continue // passOver resumes the partition once the batch's dead letter has arrived
			}
			after := "before the first record"
			if r := last[topicPartition{e.Topic, e.Partition}]; r != nil {
				after = fmt.Sprintf("after offset %d, written %v ago", r.Offset,
					seen.Sub(r.Timestamp).Round(time.Millisecond))
			}
			return fmt.Errorf("read %s/%d %s: %w", e.Topic, e.Partition, after, e.Err)
		}
		batches.passOver(cl)
	}
}

// maxBatch is the decompressed size, in bytes, of the largest Kafka record batch that
// processors read.
const maxBatch = 16 << 20

// unreadable keeps track of the batches of likes that cannot be read, and of the offset after each.
// It learns of these batches from their dead letters. Fetch errors would not reveal all of them, because
// the Kafka client stops at some unreadable batches without reporting an error.
type unreadable struct {
	topic string
	next  map[int32]int64           // by partition: the offset to read next
	after map[int32]map[int64]int64 // by partition and first offset of a batch: the offset after the batch
}

func (u *unreadable) see(r *kgo.Record, dead string) {
	switch r.Topic {
	case u.topic:
		u.next[r.Partition] = r.Offset + 1
	case dead:
		letter, err := record.ParseLetter(r)
		if err != nil || letter.Batch == 0 || letter.Topic != u.topic {
			return
		}
		p := int32(letter.Partition)
		if u.after[p] == nil {
			u.after[p] = make(map[int64]int64)
		}
		u.after[p][letter.Offset] = letter.Offset + letter.Batch
	}
}

// passOver makes the Kafka client skip the unreadable batches that the client has reached.
func (u *unreadable) passOver(cl *kgo.Client) {
	for p, batches := range u.after {
		from := u.next[p]
		for next, here := batches[from]; here; next, here = batches[next] {
			u.next[p] = next
		}
		if u.next[p] > from {
			cl.RemoveConsumePartitions(map[string][]int32{u.topic: {p}})
			cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{u.topic: {p: kgo.NewOffset().At(u.next[p])}})
		}
	}
}

const pollTopics = 50 * time.Millisecond

// await waits until the topics exist, and returns the first offset, 0, of each
// of their partitions.
func await(ctx context.Context, adm *kadm.Client, topics []string) (map[string]map[int32]kgo.Offset, error) {
	for {
		from := make(map[string]map[int32]kgo.Offset)
		listed, err := adm.ListTopics(ctx, topics...)
		for _, t := range listed {
			for p := range t.Partitions {
				if from[t.Topic] == nil {
					from[t.Topic] = make(map[int32]kgo.Offset)
				}
				from[t.Topic][p] = kgo.NewOffset().At(0)
			}
		}
		if err == nil && len(from) == len(topics) {
			return from, nil
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the topics: %w", errors.Join(ctx.Err(), err))
		case <-time.After(pollTopics):
		}
	}
}
