package task

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
)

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
