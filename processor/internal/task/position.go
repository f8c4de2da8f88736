package task

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// These are the keys of a position and of a barrier.
var (
	PositionKey = []byte(window.PositionKey)
	BarrierKey  = []byte(window.BarrierKey)
)

// Fence fences the task's transactional id, and commits a barrier to the partition that holds
// the task's position. Tasks of all stages call fence before they lead. Once that partition
// has been read up to the barrier, the task knows everything that earlier owners of the id
// have committed there, and those owners can commit nothing more. A barrier is used because a
// reader is sure to receive it. The partition's end offset is harder to recognize, since control
// records and compaction leave gaps in the offsets. The caller must close the returned producer.
func (t *Task) Fence(ctx context.Context, topic string) (*commit.Producer, *kgo.Record, error) {
	t.Producers.LearnLimits(ctx)
	p, err := t.Producers.Open(ctx, t.stage, window.TransactionalID(topic, t.Partition))
	if err != nil {
		return nil, nil, err
	}
	p.Yields = t.Yields.Load
	barrier := &kgo.Record{Topic: topic, Partition: t.Partition, Key: BarrierKey}
	t.fencing = time.Now()
	if err := p.Commit(ctx, []*kgo.Record{barrier}); err != nil {
		p.Close()
		return nil, nil, fmt.Errorf("commit barrier: %w", err)
	}
	t.Fenced, t.explained = time.Now(), barrier.Offset+1
	return p, barrier, nil
}

// ReadToBarrier reads a subscription up to the barrier, and passes each record before the barrier to the given
// function. It skips control records and earlier barriers. It also sets the LeaderEpoch of the barrier.
func (t *Task) ReadToBarrier(
	ctx context.Context, sub *fetch.Subscription, barrier *kgo.Record, see func(*kgo.Record) error,
) error {
	return t.ReadAllToBarrier(ctx, sub, barrier, func(r *kgo.Record) error {
		if !HasData(r) {
			return nil
		}
		return see(r)
	})
}

// HasData reports whether a record is neither a control record nor a barrier.
func HasData(r *kgo.Record) bool { return !r.Attrs.IsControl() && string(r.Key) != string(BarrierKey) }

// ReadAllToBarrier is like [Task.ReadToBarrier], but skips nothing.
func (t *Task) ReadAllToBarrier(
	ctx context.Context, sub *fetch.Subscription, barrier *kgo.Record, see func(*kgo.Record) error,
) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("read %s/%d up to the barrier: %w", barrier.Topic, barrier.Partition, err)
		}
	}()
	for {
		f, err := sub.Wait(ctx)
		if err != nil {
			return err
		}
		if n := len(f.Records); n > 0 {
			t.Progress.NoteRestore(barrier.Topic, f.Records[0].Offset, f.Records[n-1].Offset+1, barrier.Offset)
		}
		for _, r := range f.Records {
			switch {
			case r.Offset == barrier.Offset && !r.Attrs.IsControl():
				barrier.LeaderEpoch = r.LeaderEpoch
				if string(r.Key) == string(BarrierKey) {
					t.LearnClock(t.Log, r, t.fencing, t.Fenced)
				}
				return nil
			case r.Offset > barrier.Offset:
				return fmt.Errorf("reached offset %d, but the barrier record that this task wrote at offset %d "+
					"is missing: %w", r.Offset, barrier.Offset, commit.ErrNotCommitted)
			default:
				if err := see(r); err != nil {
					return err
				}
			}
		}
		if f.Unreadable != nil {
			if err := t.PassBatch(barrier.Topic, f.Unreadable); err != nil {
				return err
			}
		}
		if f.Err != nil {
			return f.Err
		}
	}
}

// CheckIdentity checks that a position was written with this processor's group and pane length. If it was not,
// CheckIdentity returns an error that ends the process. The ids of the topics may differ, since topics can be deleted
// and created again. The last argument describes where the position was found, and appears in the text of the error.
func CheckIdentity(got, want window.Identity, at string) error {
	switch {
	case got.Group != want.Group:
		return health.Stopf("%s was written by group %q, but this processor is in group %q: set KAFKA_GROUP_ID_FOR_WORKER to %q (leave out any COUNTER_PREFIX), or give this processor topics and a COUNTER_DATA_DIR of its own", at, got.Group, want.Group, got.Group)
	case got.Pane != want.Pane:
		return health.Stopf("%s counts in panes of %v, but this processor is set to %v: set COUNTER_PANE=%v, or give this processor topics and a COUNTER_DATA_DIR of its own", at, got.Pane, want.Pane, got.Pane)
	}
	return nil
}

// PositionIn names the task's position in a topic, for CheckIdentity.
func (t *Task) PositionIn(topic string) string {
	return fmt.Sprintf("the position in %s/%d", topic, t.Partition)
}

// ResumeKey is the key of the record with which COUNT asks the PARTITION task to resume. The record is
// written to the topic of positions. The PARTITION task must not rely on positions that precede this record.
var ResumeKey = []byte(window.ResumeKey)

// CheckChangelogPosition returns an error that ends the process if a position in the changelog belongs
// to another group, another pane length, another changelog, or another ingestion topic.
func (e *Env) CheckChangelogPosition(ctx context.Context, partition int32, pos *window.Position) error {
	at := fmt.Sprintf("the position in %s/%d", e.Topics.Changelog, partition)
	if err := CheckIdentity(pos.Identity, window.Identity{Group: e.Group, Pane: e.Pane}, at); err != nil {
		return err
	}
	if err := e.TopicSet.CheckCopy(ctx, pos); err != nil {
		return err
	}
	return e.checkIngestion(ctx, pos)
}

// checkIngestion returns an error that ends the process if the likes in a position of the changelog come
// from another ingestion topic that is still in use. It looks at all partitions, since a task of a
// partition that the other topic lacks has no progress of its own that would show the slip.
func (e *Env) checkIngestion(ctx context.Context, pos *window.Position) error {
	var old window.TopicID
	for _, at := range pos.At.Ingestion {
		if at.Known && at.Origin.Topic == e.TopicID(e.Topics.Ingestion) {
			return nil
		}
		if at.Known && old == (window.TopicID{}) {
			old = at.Origin.Topic
		}
	}
	if old == (window.TopicID{}) {
		return nil
	}
	return e.CheckRetired(ctx, old)
}

// CheckRetired returns an error that ends the process if the old ingestion topic exists under another name
// than the present one, and still has its positions. If the present name is only a slip, the old topic would
// be counted from its start after the slip is corrected.
func (e *Env) CheckRetired(ctx context.Context, old window.TopicID) error {
	topic := e.Topics.Ingestion
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	listed, err := e.Kafka.Admin.ListTopics(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	for name, detail := range listed {
		positions := likes.Topics{Ingestion: name}.WithInternal().Positions
		if detail.ID == old && name != topic && listed.Has(positions) {
			return health.Stopf("the counts in %s come from the likes in %s, but this processor is set to %s: correct VIDEO_EVENTS_INGESTION_TOPIC_NAME, or give this fleet topics of its own, with COUNTER_PREFIX; to move to the new topic for good, wait until the old one is counted, stop all processors, and delete the topic %s",
				e.Topics.Changelog, name, topic, positions)
		}
	}
	return nil
}

// LastPosition returns the last position of a COUNT task, and false if there is
// none. It searches backwards from the changelog's end.
func (e *Env) LastPosition(ctx context.Context, partition int32) (pos window.Position, found bool, err error) {
	topic := e.Topics.Changelog
	start, end, err := e.Kafka.Bounds(ctx, topic, partition)
	if err != nil {
		return pos, false, err
	}
	read := e.Kafka.Ranges(ctx, topic, partition)
	_, err = kclient.LastRecord(read, start, end, kclient.NearEnd, func(r *kgo.Record) bool {
		if string(r.Key) == string(PositionKey) {
			if p, err := window.ParsePosition(r.Value); err == nil { // the COUNT task reports an unreadable position
				pos, found = p, true
			}
		}
		return found
	})
	return pos, found, err
}

// ClocksAgree is how far the clocks of processors may differ.
const ClocksAgree = 10 * time.Minute
