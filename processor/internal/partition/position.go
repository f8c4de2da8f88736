package partition

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/chainends"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// keyLimitHeader is the header of a position that states the limit beyond which its writer forgets keys, in
// decimal. The audit needs it to forget the same keys.
const keyLimitHeader = "key-limit"

func (t *partitionTask) positionRecord(pos window.IngestionPosition) *kgo.Record {
	r := &kgo.Record{Topic: t.Topics.Positions, Partition: t.Partition, Key: task.PositionKey, Value: pos.Append(nil)}
	if keys := &t.stage.Keys; keys.Forget {
		r.Headers = []kgo.RecordHeader{{Key: keyLimitHeader, Value: strconv.AppendInt(nil, int64(keys.Most), 10)}}
	}
	return r
}

// withLags returns the record of a position, followed by that of its lags unless the chains are level.
func (t *partitionTask) withLags(position *kgo.Record, behind []int64) []*kgo.Record {
	if behind == nil {
		return []*kgo.Record{position}
	}
	return []*kgo.Record{
		position,
		{Topic: position.Topic, Partition: t.Partition, Key: task.ResumeKey, Value: chainends.Append(nil, behind)},
	}
}

// beginning is where an attempt begins. At most one of the lists is set.
type beginning struct {
	pos    window.IngestionPosition
	lags   []int64
	resume []window.Resumption
}

// committedPosition holds the last position that the topic of positions contains for a partition.
type committedPosition struct {
	pos   window.IngestionPosition
	lags  []int64
	found bool
	asked bool // after the position was written, COUNT asked for missing likes to be sent again
}

// see updates c with a record of the topic of positions.
func (c *committedPosition) see(t *partitionTask, r *kgo.Record) error {
	switch string(r.Key) {
	case string(task.PositionKey):
	case string(task.ResumeKey):
		c.lags = chainends.Parse(r.Value, t.RepartitionPartitions, c.pos.Chain())
		c.asked = c.asked || c.lags == nil
		return nil
	default:
		t.PassKey(r)
		return nil
	}
	pos, err := window.ParseIngestionPosition(r.Value)
	if err != nil {
		return t.PassRecord(r, err)
	}
	if topics := t.Topics; pos.To == t.TopicID(topics.Positions) {
		// A position of version 1 names its own topic. If the repartition topic was replaced
		// since, COUNT finds the chain broken, and asks for the missing likes.
		pos.To = t.TopicID(topics.Repartition)
	}
	*c = committedPosition{pos: pos, found: true}
	return nil
}

// findPosition reads the topic of positions for as long as the task is a standby. Then it
// fences the transactional id, and returns the position to begin at: the last position that
// was written. If there is no such position, or if it is no longer valid, findPosition
// writes a new position, and returns it. The caller closes the producer.
func (t *partitionTask) findPosition(ctx context.Context) (*commit.Producer, beginning, error) {
	var last committedPosition
	var begin beginning
	sub, err := t.standBy(ctx, &last)
	if err != nil {
		return nil, begin, err
	}
	defer sub.Close()
	producer, barrier, err := t.Fence(ctx, sub.At.Topic)
	if err != nil {
		return nil, begin, err
	}
	err = t.ReadToBarrier(ctx, sub, barrier, func(r *kgo.Record) error { return last.see(t, r) })
	if err == nil {
		begin, err = t.checkPosition(ctx, producer, last)
	}
	if err != nil {
		producer.Close()
		return nil, begin, fmt.Errorf("find position: %w", err)
	}
	return producer, begin, nil
}

// checkPosition returns where the task begins, given the last position that was written.
func (t *partitionTask) checkPosition(
	ctx context.Context, p *commit.Producer, last committedPosition,
) (beginning, error) {
	topics, pos, found := t.Topics, last.pos, last.found
	pos.Resuming = pos.Resuming || last.asked
	id := window.Identity{Group: t.Group, Pane: t.Pane, From: t.TopicID(topics.Ingestion),
		To: t.TopicID(topics.Repartition)}
	if found {
		if err := task.CheckIdentity(pos.Identity, id, t.PositionIn(topics.Positions)); err != nil {
			return beginning{}, err
		}
	}
	if found && pos.To == id.To && !pos.Resuming {
		begin := beginning{pos: pos, lags: last.lags}
		if pos.From == id.From {
			return begin, nil
		}
		if err := t.checkSuccessor(ctx, pos.From, pos.Watermark); err != nil {
			return begin, err
		}
		err := t.continueInNewTopic(ctx, p, &begin.pos, begin.lags)
		return begin, err
	}
	began, first := time.Now(), int64(0)
	if pos.From == id.From {
		first = pos.First
	}
	next, resume, known, err := t.resumeFromBatches(ctx, id, first)
	if err == nil && !known {
		next, resume = window.IngestionPosition{Identity: id, Epoch: window.NoEpoch}, nil
		next.Next, err = t.firstOffset(ctx)
		next.Next = max(next.Next, first)
		next.First = next.Next
	}
	if err == nil {
		err = p.Commit(ctx, []*kgo.Record{t.positionRecord(next)})
	}
	if err != nil {
		return beginning{}, err
	}
	attrs := []any{"ingestion_topic", topics.Ingestion, "from", next.Next, "took",
		time.Since(began).Round(time.Millisecond)}
	switch {
	case found && !pos.Resuming:
		t.Log.Error("the repartition topic was deleted and created again: "+
			"likes that were not published yet are read again unless they have expired; run counter audit",
			append(attrs, "topic", topics.Repartition)...)
	case !found && known:
		t.Log.Error("the topic of positions has lost a position: "+
			"the position was rebuilt from the repartition topic, and all counts are kept unless that topic has lost records too",
			append(attrs, "topic", topics.Positions)...)
	}
	return beginning{pos: next, resume: resume}, nil
}

// firstOffset returns the offset at which a task without a position begins. If another
// program, such as the counter's predecessor, has committed an offset for the group, the
// task begins at that offset. Otherwise it begins at the partition's start. An offset that a
// processor has committed for the group is ignored. An offset beyond the partition's end is also ignored,
// because it must belong to an earlier topic of the same name.
//
// Processors that write version 1 of the encodings do not mark their offsets, which therefore
// look like another program's. So the task says what it leaves out.
func (t *partitionTask) firstOffset(ctx context.Context) (int64, error) {
	topic := t.Topics.Ingestion
	start, end, err := t.Kafka.Bounds(ctx, topic, t.Partition)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	committed, err := offsetmeta.Fetch(ctx, t.Kafka.Admin, t.Group)
	if err != nil {
		return 0, err
	}
	o := committed[topic][t.Partition]
	if !o.Foreign || o.Err != nil || o.At <= start {
		return start, nil
	}
	if o.At > end {
		t.Log.Warn("the group's committed offset is beyond the partition's end: "+
			"counting begins at the partition's start",
			"topic", topic, "group", t.Group, "offset", o.At, "end", end, "start", start)
		return start, nil
	}
	t.Log.Warn("counting begins at the group's committed offset, and leaves out the likes before it: "+
		"a recount of all likes needs the group deleted along with the topics",
		"topic", topic, "group", t.Group, "offset", o.At, "left_out", o.At-start)
	return o.At, nil
}

// resumeFromBatches computes a new position for a task that has no valid one. There is no valid position if the task
// starts for the first time, the topic of positions has lost the position, the repartition topic was deleted, or COUNT
// has asked for missing likes. For each repartition partition, resumeFromBatches finds the last ingestion record whose
// sums have arrived there. The boolean result is false if no repartition partition shows any progress. The argument
// named first is the offset at which counting originally began.
func (t *partitionTask) resumeFromBatches(
	ctx context.Context, id window.Identity, first int64,
) (window.IngestionPosition, []window.Resumption, bool, error) {
	start, err := t.Offset(ctx, fetch.AtStart, t.Topics.Ingestion)
	if err != nil {
		return window.IngestionPosition{}, nil, false, err
	}
	have := make([]window.IngestionProgress, t.RepartitionPartitions)
	for q := range have {
		if have[q], err = t.progressIn(ctx, int32(q), id.To); err != nil {
			return window.IngestionPosition{}, nil, false, fmt.Errorf(
				"find out which likes have reached partition %d of the repartition topic %s: %w",
				q, t.Topics.Repartition, err)
		}
	}
	other := func(m window.IngestionProgress) bool { return m.Known && !m.Origin.In(id.From) }
	if i := slices.IndexFunc(have, other); i >= 0 {
		if err := t.checkSuccessor(ctx, have[i].Origin.Topic, have[i].Watermark); err != nil {
			return window.IngestionPosition{}, nil, false, err
		}
		t.NoteLoss(ctx, offsetmeta.Loss{Cause: offsetmeta.Replaced, From: time.UnixMilli(have[i].Watermark)})
	}
	start = max(start, first)
	pos, resume, known := window.Resume(id, have, start, t.Grace)
	pos.First = first
	if pos.Known {
		if pos.Newest, err = t.newestBefore(ctx, pos, start); err != nil {
			return window.IngestionPosition{}, nil, false, fmt.Errorf("find the greatest event time: %w", err)
		}
	}
	return pos, resume, known, nil
}

// progressIn returns how far repartition partition q has received the batches of the task's ingestion partition.
func (t *partitionTask) progressIn(
	ctx context.Context, q int32, topic window.TopicID,
) (window.IngestionProgress, error) {
	all, err := t.stage.progress.of(ctx, q, t.Fenced,
		func() ([]window.IngestionProgress, error) { return t.stage.readProgress(ctx, q, topic) })
	if p := int(t.Partition); p < len(all) {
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
func (s *stage) readProgress(ctx context.Context, q int32, topic window.TopicID) ([]window.IngestionProgress, error) {
	pos, found, err := s.LastPosition(ctx, q)
	for err == nil && (!found || pos.Incomplete()) {
		// Wait for the position that the COUNT task writes as soon as it starts:
		// that task's store may have progress that the topics have lost.
		if !wait.Sleep(ctx, positionInterval) {
			return nil, ctx.Err()
		}
		pos, found, err = s.LastPosition(ctx, q)
	}
	if err == nil {
		err = s.CheckChangelogPosition(ctx, q, &pos)
	}
	if err != nil {
		return nil, err
	}
	from := int64(-1)
	if pos.From == topic {
		from = pos.Replay
	}
	err = s.Kafka.ReadCommitted(ctx, s.Topics.Repartition, q, from, func(r *kgo.Record) error {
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
