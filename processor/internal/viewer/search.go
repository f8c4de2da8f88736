package viewer

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

func at(topic string, partition int32) health.TopicPartition {
	return health.TopicPartition{Topic: topic, Partition: partition}
}

var errFound = errors.New("found")

// first returns the first committed record or control record in a range of offsets, or nil.
func (s *stage) first(ctx context.Context, in health.TopicPartition, from, end int64) (found *kgo.Record, err error) {
	err = s.Readers.ReadRange(ctx, in, from, end, func(r *kgo.Record) error {
		found = r
		return errFound
	})
	if found != nil {
		return found, nil
	}
	return nil, err
}

// last returns the last committed record before end that matches, or nil. It searches backward, as far as from.
func (s *stage) last(
	ctx context.Context, in health.TopicPartition, from fetch.WhichOffset, end int64, match func(*kgo.Record) bool,
) (*kgo.Record, error) {
	start, err := s.Readers.Offset(ctx, from, in, window.NoEpoch)
	if err != nil {
		return nil, err
	}
	logged := time.Now()
	return kclient.LastRecord(func(from, to int64, see func(*kgo.Record) error) error {
		if time.Since(logged) >= progressEvery {
			logged = time.Now()
			s.Log.Info("searching for the last transaction of a task", "stage", s.Name, "topic", in.Topic,
				"partition", in.Partition, "offsets_left", to-start)
		}
		return s.Readers.ReadRange(ctx, in, from, to, see)
	}, start, end, kclient.NearEnd, match)
}

// lastPosition returns the record of the last position before an offset of the changelog, or nil.
func (s *stage) lastPosition(ctx context.Context, partition int32, end int64) (*kgo.Record, error) {
	return s.last(ctx, at(s.Viewers.Pairs, partition), fetch.AtStart, end, func(r *kgo.Record) bool {
		if string(r.Key) != pairs.PositionKey {
			return false
		}
		_, err := pairs.ParsePosition(r.Value)
		return err == nil || errors.Is(err, pairs.ErrNewer)
	})
}

// lastStable is like lastPosition, and waits for no open transaction.
func (s *stage) lastStable(ctx context.Context, partition int32) (*kgo.Record, error) {
	stable, err := s.Readers.Offset(ctx, fetch.AtStable, at(s.Viewers.Pairs, partition), window.NoEpoch)
	if err != nil {
		return nil, err
	}
	return s.lastPosition(ctx, partition, stable)
}

// lastMark returns the last mark that the task of a position has written to the ingestion topic, and its sum. It
// looks only for marks that can cover an intent of the given time. If there is none, the mark is zero.
func (s *stage) lastMark(ctx context.Context, pos *pairs.Position, since time.Time) (pairs.Mark, *kgo.Record, error) {
	markOf := func(r *kgo.Record) pairs.Mark {
		for _, h := range r.Headers {
			if h.Key != pairs.MarkHeader {
				continue
			}
			if m, ok := pairs.ParseMark(h.Value); ok && m.Topic == pos.Topic && m.Partition == pos.Partition {
				return m
			}
		}
		return pairs.Mark{}
	}
	in := at(s.Topics.Ingestion, pos.Ingestion)
	end, err := s.Kafka.Offset(ctx, fetch.AtEnd, in, window.NoEpoch)
	if err != nil {
		return pairs.Mark{}, nil, err
	}
	from := fetch.AtTime(since.Add(-task.BrokersAgree).UnixMilli())
	r, err := s.last(ctx, in, from, end, func(r *kgo.Record) bool { return markOf(r).Next > 0 })
	if err != nil || r == nil {
		return pairs.Mark{}, nil, err
	}
	return markOf(r), r, nil
}

// passBatch lets a search skip a batch that cannot be read, unless the batch may have had rows.
func (s *stage) passBatch(in health.TopicPartition, b *fetch.UnreadableBatch) error {
	if in.Topic == s.Viewers.Pairs && !b.Intact {
		return s.DamagedAt(in.Topic, in.Partition, b.First, b.Reason)
	}
	return nil
}
