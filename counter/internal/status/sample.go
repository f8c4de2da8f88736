package status

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/suspect"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

const (
	sampleOffsets = 1000 // how far the sample reaches back in each partition
	sampleReaders = 8    // how many partitions are read at a time
	sampleTimeout = askWithin / 3
)

// sample holds the mistakes of producers that the newest likes show.
type sample struct {
	mu       sync.Mutex
	suspects map[*suspect.Kind]*suspects
	keys     map[keyedLike]origin // where each key was seen first
	split    *splitKey            // nil if no key is in two partitions
	err      error                // why the sample is incomplete
}

// origin is where a record is in the ingestion topic.
type origin struct {
	partition int32
	offset    int64
}

// String names the partition and the offset.
func (p origin) String() string { return fmt.Sprintf("partition %d, offset %d", p.partition, p.offset) }

// suspects counts the likes with one kind of mistake, and describes the newest.
type suspects struct {
	n      int
	text   string
	at     time.Time
	origin origin
}

type keyedLike struct{ video, key string }

// splitKey is a like that is in two partitions, and so counts twice.
type splitKey struct {
	keyedLike
	first, second origin
}

// sampleLikes reads the newest recent likes of each partition. A failure is only a warning: the
// status is needed most when Kafka is in trouble.
func (f observer) sampleLikes(ctx context.Context, s *sight) {
	topic, since := f.Topics.Ingestion, s.At.Add(-recentMistakes)
	if len(s.stable[topic]) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	// A failure only makes the sample begin earlier.
	recent, _ := kclient.ListSince(ctx, f.Client, since.UnixMilli(), topic)
	var reading errgroup.Group
	reading.SetLimit(sampleReaders)
	for partition := range s.stable[topic] {
		r := s.readable(topic, partition)
		r.From = max(r.From, r.To-sampleOffsets, recent[topic][partition].Offset)
		reading.Go(func() error {
			return cluster.UnlessDeleted(f.Read(ctx, r, func(rec *kgo.Record) error {
				if !rec.Timestamp.Before(since) {
					s.sample.add(rec)
				}
				return nil
			}))
		})
	}
	s.sample.err = reading.Wait()
}

// add takes in a record. It ignores one that is not a like, since its dead letter is reported.
func (s *sample) add(rec *kgo.Record) {
	var headers likes.Headers
	for _, h := range rec.Headers {
		if headers.Add(h.Key, h.Value) != nil {
			return
		}
	}
	if likes.CheckVideoID(rec.Value) != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keys == nil {
		s.keys, s.suspects = make(map[keyedLike]origin), make(map[*suspect.Kind]*suspects)
	}
	here := origin{rec.Partition, rec.Offset}
	if kind, text := suspect.Check(rec); kind != nil {
		found := cmp.Or(s.suspects[kind], &suspects{})
		if found.n++; !rec.Timestamp.Before(found.at) {
			found.text, found.at, found.origin = text[:min(len(text), likes.MaxVideoID)], rec.Timestamp, here
		}
		s.suspects[kind] = found
	}
	if headers.Key == nil {
		return
	}
	like := keyedLike{string(rec.Value), string(headers.Key)}
	if first, seen := s.keys[like]; !seen {
		s.keys[like] = here
	} else if first.partition != here.partition {
		s.split = &splitKey{like, first, here}
	}
}

// sampleProblems reports certain mistakes as problems. The others are warnings, or else any client of the API
// could keep the status from being OK.
func (s *sight) sampleProblems(add, warn adder) {
	topic := s.cfg.Topics.Ingestion
	for _, kind := range suspect.Kinds {
		found := s.sample.suspects[kind]
		if found == nil {
			continue
		}
		report, remedy := warn, "unless this is meant, correct the program that sent them: "
		if kind.Certain {
			report, remedy = add, "correct the program that wrote them: "
		}
		report(remedy+kind.Remedy, "likes in %s have %s: %d of the newest, the last at %s in %v: %s",
			topic, kind.What, found.n, clock(found.at), found.origin, terminal.Quote(found.text))
	}
	if k := s.sample.split; k != nil {
		add("unless partitions were just added, make every producer use the idempotency key as the record's key, "+
			"and partition by murmur2 (kcat and librdkafka: partitioner=murmur2_random); counter audit lists the videos",
			"a like counts twice, since its idempotency key is in two partitions of %s: key %s of video %s, in %v and in %v",
			topic, terminal.Quote(k.key), terminal.Quote(k.video), k.first, k.second)
	}
	if s.sample.err != nil {
		warn("run the command again; if this lasts, check the brokers, and that this user may read the topic",
			"not all of the newest likes were checked for mistakes of producers: %v", s.sample.err)
	}
}
