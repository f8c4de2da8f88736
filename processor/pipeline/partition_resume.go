package pipeline

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/window"
)

// resumeFromBatches computes a new position for a task that has no valid one. There is no valid position if the task
// starts for the first time, the topic of positions has lost the position, the repartition topic was deleted, or COUNT
// has asked for missing likes. For each repartition partition, resumeFromBatches finds the last ingestion record whose
// sums have arrived there. The boolean result is false if no repartition partition shows any progress. The argument
// named first is the offset at which counting originally began.
func (t *partitionTask) resumeFromBatches(
	ctx context.Context, id window.Identity, first int64,
) (window.IngestionPosition, []window.Resumption, bool, error) {
	start, err := t.offset(ctx, atStart, t.w.cfg.Topics.Ingestion)
	if err != nil {
		return window.IngestionPosition{}, nil, false, err
	}
	have := make([]window.IngestionProgress, t.w.cfg.RepartitionPartitions)
	for q := range have {
		if have[q], err = t.progressIn(ctx, int32(q), id.To); err != nil {
			return window.IngestionPosition{}, nil, false, fmt.Errorf(
				"find out which likes have reached partition %d of the repartition topic: %w", q, err)
		}
	}
	other := func(m window.IngestionProgress) bool { return m.Known && !m.Origin.In(id.From) }
	if i := slices.IndexFunc(have, other); i >= 0 {
		if err := t.checkSuccessor(ctx, have[i].Origin.Topic, have[i].Watermark); err != nil {
			return window.IngestionPosition{}, nil, false, err
		}
	}
	pos, resume, known := window.Resume(id, have, max(start, first), t.w.cfg.Grace)
	pos.First = first
	return pos, resume, known, nil
}

// progressIn returns how far repartition partition q has received the batches of the task's ingestion partition.
func (t *partitionTask) progressIn(
	ctx context.Context, q int32, topic window.TopicID,
) (window.IngestionProgress, error) {
	all, err := t.w.progress.of(ctx, q, t.fenced,
		func() ([]window.IngestionProgress, error) { return t.w.readProgress(ctx, q, topic) })
	if p := int(t.partition); p < len(all) {
		return all[p], err
	}
	return window.IngestionProgress{}, err
}

// sharedProgress lets tasks share the progress that they read from the repartition partitions. When processors start
// for the first time, every task of PARTITION needs the progress in all of these partitions.
type sharedProgress struct {
	mu    sync.Mutex // guards reads
	reads map[int32]*progressRead
}

// progressRead is one reading of a repartition partition.
type progressRead struct {
	began time.Time
	done  chan struct{} // closed once the two fields below are set
	all   []window.IngestionProgress
	err   error
}

// of returns the progress of all ingestion partitions in repartition partition q. A task may
// use only what was read after it fenced its transactional id, so the result comes from a
// reading that began at the given instant or later. If another task has begun such a
// reading, its result is shared. Otherwise the callback is called to read the partition.
func (s *sharedProgress) of(ctx context.Context, q int32, since time.Time,
	read func() ([]window.IngestionProgress, error)) ([]window.IngestionProgress, error) {
	for {
		s.mu.Lock()
		r := s.reads[q]
		if r == nil {
			if s.reads == nil {
				s.reads = make(map[int32]*progressRead)
			}
			r = &progressRead{began: time.Now(), done: make(chan struct{})}
			s.reads[q] = r
			s.mu.Unlock()
			r.all, r.err = read()
			close(r.done)
			return r.all, r.err
		}
		s.mu.Unlock()
		select {
		case <-r.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if r.err == nil && !r.began.Before(since) {
			return r.all, nil
		}
		s.mu.Lock()
		if s.reads[q] == r { // this reading is too old, or has failed
			delete(s.reads, q)
		}
		s.mu.Unlock()
	}
}

// readProgress returns the progress of each ingestion partition in a repartition partition. It begins
// with the position of the COUNT task, and adds the progress of the batches after that position.
func (w *worker) readProgress(ctx context.Context, q int32, topic window.TopicID) ([]window.IngestionProgress, error) {
	pos, found, err := w.lastPosition(ctx, q)
	for err == nil && (!found || pos.Incomplete()) {
		// Wait for the position that the COUNT task writes as soon as it starts:
		// that task's store may have progress that the topics have lost.
		if !sleep(ctx, positionInterval) {
			return nil, ctx.Err()
		}
		pos, found, err = w.lastPosition(ctx, q)
	}
	if err == nil {
		err = w.checkChangelogPosition(ctx, q, &pos)
	}
	if err != nil {
		return nil, err
	}
	from := int64(-1)
	if pos.From == topic {
		from = pos.Replay
	}
	err = w.readCommitted(ctx, w.cfg.Topics.Repartition, q, from, func(r *kgo.Record) error {
		if r.Attrs.IsControl() {
			return nil
		}
		// As COUNT does, skip records that are not batches of this topic, and batches that do not continue the chain.
		b, err := window.ParseBatch(r.Value)
		if err == nil && b.For(topic) {
			_ = pos.At.Fold(&b)
		}
		return nil
	})
	return pos.At.Ingestion, err
}

// positionInterval is the time between two attempts to find a position that has not been written yet.
const positionInterval = 200 * time.Millisecond

// lastPosition returns the last position of a COUNT task, and false if there is
// none. It searches backwards from the changelog's end.
func (w *worker) lastPosition(ctx context.Context, partition int32) (pos window.Position, found bool, err error) {
	topic := w.cfg.Topics.Changelog
	start, end, err := w.bounds(ctx, topic, partition)
	if err != nil {
		return pos, false, err
	}
	for back := int64(16); !found; back *= 16 {
		from := max(start, end-back)
		err := w.readCommitted(ctx, topic, partition, from, func(r *kgo.Record) error {
			if string(r.Key) != string(positionKey) {
				return nil
			}
			p, err := window.ParsePosition(r.Value)
			if err != nil {
				return nil // the COUNT task reports the unreadable position
			}
			pos, found = p, true
			return nil
		})
		if err != nil || from == start {
			return pos, found, err
		}
	}
	return pos, found, nil
}

// bounds returns the first offset of a partition, and its end offset.
func (w *worker) bounds(ctx context.Context, topic string, partition int32) (start, end int64, err error) {
	t := &task{w: w, partition: partition}
	if start, err = t.offset(ctx, atStart, topic); err != nil {
		return 0, 0, err
	}
	end, err = t.offset(ctx, atEnd, topic)
	return start, end, err
}
