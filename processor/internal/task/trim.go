package task

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
)

// trimAgain is the time until the first trim, and until the next after one that could not be done.
const trimAgain = time.Minute

// trimInput deletes old records of the stage's topic, from when the task leads until ctx is done. It does not depend
// on the attempts, so it goes on while the task is held up.
func (t *Task) trimInput(ctx context.Context) {
	select {
	case <-t.Lead:
	case <-ctx.Done():
		return
	}
	interval := retention.TrimInterval(t.TopicSet.IngestionRetention)
	for pause := min(interval, trimAgain); wait.Sleep(ctx, pause); {
		pause = interval
		if err := t.trim(ctx); err != nil {
			t.Log.Debug("cannot trim the topic yet", "topic", t.info.Topic, "err", err)
			pause = min(interval, trimAgain)
		}
	}
}

// trim deletes the records that lie before the task's position, and are a retention older than all that is not final.
func (t *Task) trim(ctx context.Context) error {
	topic := t.info.Topic
	keep, trims := t.TopicSet.Keeps(topic)
	if !trims {
		return errors.New("its retention.ms leaves the deleting to Kafka")
	}
	next, known := t.Progress.Position()
	if !known {
		return errors.New("the task has no position")
	}
	asking, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	done, err := t.finalUntil(asking)
	if err != nil {
		return err
	}
	// In a backlog, VIEWER still looks back at the intents before the one that it handles.
	if reached := t.Losses.Behind(); !reached.IsZero() && reached.Before(done) {
		done = reached
	}
	young, err := t.Offset(asking, fetch.AtTime(done.Add(-keep).UnixMilli()), topic)
	if err != nil {
		return err
	}
	roller, rolls := t.work.(Roller)
	below := min(young, next)
	if !rolls {
		// The last old record stays. Its time tells an audit that a quiet partition has lost nothing since.
		below = min(max(young-1, 0), next)
	}
	err = errors.New("other deletions take too long")
	t.inTurn(ctx, func() { err = t.deleteBefore(ctx, topic, below) })
	if rolls && err == nil && below > 0 {
		return t.rollIfOld(ctx, roller, young)
	}
	return err
}

// finalUntil returns the instant before which all partitions of COUNT have published their panes.
func (t *Task) finalUntil(ctx context.Context) (time.Time, error) {
	group, topic := t.Group+"-count", t.Topics.Repartition
	offsets, err := offsetmeta.Fetch(ctx, t.Kafka.Admin, group)
	if err != nil {
		return time.Time{}, fmt.Errorf("fetch offsets of group %s: %w", group, err)
	}
	until := time.Now()
	for p := range int32(t.RepartitionPartitions) {
		noted := offsetmeta.Parse(offsets[topic][p].Metadata)
		if noted.Final.IsZero() || noted.Topic != fmt.Sprintf("%x", t.TopicID(topic)) {
			return time.Time{}, fmt.Errorf("partition %d of COUNT has not noted which panes are final", p)
		}
		if noted.Final.Before(until) {
			until = noted.Final
		}
	}
	return until, nil
}

// rollIfOld writes a record to the partition if it has none from the offset young on. The partition need not be empty,
// since a position may stop before a transaction's marker.
func (t *Task) rollIfOld(ctx context.Context, r Roller, young int64) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	end, err := t.Offset(ctx, fetch.AtEnd, t.info.Topic)
	if err != nil || end > young {
		return err
	}
	return r.Roll(ctx, end)
}

// DeleteBefore deletes a partition's records below an offset, in the background. If that fails, a later call does it.
func (t *Task) DeleteBefore(ctx context.Context, topic string, offset int64) {
	t.CleanUp(ctx, func() {
		if err := t.deleteBefore(ctx, topic, offset); err != nil {
			t.Log.Debug("cannot delete old records", "topic", topic, "below", offset, "err", err)
		}
	})
}

// deletionsToWarn is how many deletions must fail in a row for a warning. A few fail whenever a leader moves.
const deletionsToWarn = 5

// deleteBefore deletes a partition's records below an offset. A missing permission and a lasting failure are each
// logged once as a warning, because Kafka deletes nothing from the topic, which grows meanwhile.
func (t *Task) deleteBefore(ctx context.Context, topic string, offset int64) error {
	err := t.TopicSet.DeleteRecords(ctx, topic, t.Partition, offset)
	switch {
	case ctx.Err() != nil:
	case err == nil:
		t.failedDeletions.Store(0)
		t.TopicSet.NoteRefusal(topic, false)
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		if t.TopicSet.NoteRefusal(topic, true) {
			t.Log.Warn("this user may not delete old records of a topic, so the topic only grows: grant Delete on it", "topic", topic, "err", err)
		}
	case t.failedDeletions.Add(1) >= deletionsToWarn && t.TopicSet.NoteRefusal(topic, true):
		t.Log.Warn("deleting old records keeps failing, so the topic only grows: the brokers must allow the request DeleteRecords", "topic", topic, "err", err)
	}
	return err
}
