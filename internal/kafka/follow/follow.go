// Package follow reads the public topics as they grow, for programs that show counts to people.
package follow

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/likes"
)

// Source describes where counts are read.
type Source struct {
	Brokers []string
	Client  []kgo.Opt  // further options for the Kafka client, such as a dialer; may be nil
	Topics  []string   // public topics
	From    kgo.Offset // where to begin in each partition
}

// Recent returns a partition's end offset minus n. A reader that starts there gets at most
// n existing records, and may get fewer because transaction markers take up offsets, too.
func Recent(n int64) kgo.Offset { return kgo.NewOffset().AtEnd().Relative(-n) }

// Since returns the offset of the first record written at t or later.
func Since(t time.Time) kgo.Offset { return kgo.NewOffset().AfterMilli(t.UnixMilli()) }

// Event is a record of a public topic. Exactly one of Live, Final and Err is set.
type Event struct {
	Time  time.Time // when the record was written
	Live  *likes.RunningCounts
	Final *likes.Final
	Err   error // why no counts could be read from the record; the message includes the record's offset
}

// Follow passes each committed record to the function handle until ctx ends, and then returns nil.
// Follow waits for brokers and topics that do not exist yet, but fails if the Kafka user has no
// permission to read a topic. It skips a batch that nobody can read, and reports that as an event.
// The function handle runs on the caller's goroutine.
func Follow(ctx context.Context, from Source, topics likes.Topics, handle func(Event)) error {
	cl, err := kclient.New(append([]kgo.Opt{
		kgo.SeedBrokers(from.Brokers...),
		kgo.ClientID("distributed-counter-show"),
		kgo.ConsumeTopics(from.Topics...),
		kgo.ConsumeResetOffset(from.From),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), // they show where the next batch begins
		kgo.FetchMaxWait(time.Second),
		// A topic that is created later is found within a second.
		kgo.MetadataMinAge(250 * time.Millisecond),
		kgo.MetadataMaxAge(time.Second),
	}, from.Client...)...)
	if err != nil {
		return fmt.Errorf("read counts: %w", err)
	}
	defer cl.Close()
	next := make(map[partition]int64)
	var decoder likes.Decoder
	for {
		fetches := cl.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil
		}
		// Only a missing permission ends Follow. The client retries after other errors, such
		// as an unreachable broker or a topic that does not exist yet.
		for _, f := range fetches.Errors() {
			if errors.Is(f.Err, kerr.TopicAuthorizationFailed) {
				return fmt.Errorf("read topic %s: %w: give this user the permissions Read and Describe", f.Topic, f.Err)
			}
		}
		fetches.EachRecord(func(r *kgo.Record) {
			next[partition{r.Topic, r.Partition}] = r.Offset + 1
			if !r.Attrs.IsControl() {
				handle(event(&decoder, r, topics))
			}
		})
		fetches.EachPartition(func(p kgo.FetchTopicPartition) {
			if err := passOver(ctx, cl, &p, next); err != nil {
				handle(Event{Time: time.Now(), Err: err})
			}
		})
	}
}

type partition struct {
	topic  string
	number int32
}

// passOver moves the client past the batch at which a fetch has failed, if nobody can read that batch. It
// then returns what it has skipped, as an error. The map holds each partition's next offset, if that is known.
func passOver(ctx context.Context, cl *kgo.Client, p *kgo.FetchTopicPartition, next map[partition]int64) error {
	if _, refused := errors.AsType[*kerr.Error](p.Err); p.Err == nil || refused || p.LastStableOffset <= 0 {
		return nil // no batch has arrived, or all were read
	}
	at := partition{p.Topic, p.Partition}
	// The client does not tell at which offset it began. If it fails at its first batch, only the end is known.
	to := kgo.EpochOffset{Offset: p.LastStableOffset, Epoch: recordbatch.NoEpoch}
	if from, known := next[at]; known {
		// After an error, the client's next failure repeats this.
		batch, _ := kclient.FindUnreadable(ctx, cl, p.Topic, p.Partition, from)
		if batch == nil {
			return nil
		}
		to = kgo.EpochOffset{Offset: batch.End, Epoch: batch.Epoch}
	}
	next[at] = to.Offset
	cl.SetOffsets(map[string]map[int32]kgo.EpochOffset{p.Topic: {p.Partition: to}})
	return fmt.Errorf("%s/%d: skipped to offset %d, past a record batch that cannot be read: %w",
		p.Topic, p.Partition, to.Offset, p.Err)
}

func event(decoder *likes.Decoder, r *kgo.Record, topics likes.Topics) Event {
	e := Event{Time: r.Timestamp}
	switch {
	case r.Value == nil:
		e.Err = fmt.Errorf("the counts of %q were erased", r.Key)
	case r.Topic == topics.Live:
		var l likes.RunningCounts
		l, e.Err = decoder.RunningCounts(r.Value)
		e.Live = &l
	case slices.Contains(topics.Aggregations[:], r.Topic):
		var f likes.Final
		f, e.Err = decoder.Final(r.Value)
		e.Final = &f
	default:
		e.Err = fmt.Errorf("the record is from a topic that holds neither running counts nor final counts")
	}
	if e.Err != nil {
		return Event{Time: e.Time, Err: fmt.Errorf("%s/%d offset %d: %w", r.Topic, r.Partition, r.Offset, e.Err)}
	}
	return e
}
