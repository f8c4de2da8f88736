package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// copyAge is how much older than the likes that were counted a like must be to count as a copy.
const copyAge = 2 * time.Minute

// checkIngestion returns an error that ends the process if the likes in a position of the changelog come
// from another ingestion topic that is still in use. It looks at all partitions, since a task of a
// partition that the other topic lacks has no progress of its own that would show the slip.
func (w *worker) checkIngestion(ctx context.Context, pos *window.Position) error {
	var old window.TopicID
	for _, at := range pos.At.Ingestion {
		if at.Known && at.Origin.Topic == w.ids[w.cfg.Topics.Ingestion] {
			return nil
		}
		if at.Known && old == (window.TopicID{}) {
			old = at.Origin.Topic
		}
	}
	if old == (window.TopicID{}) {
		return nil
	}
	return w.checkRetired(ctx, old)
}

// checkRetired returns an error that ends the process if the old ingestion topic exists under another name
// than the present one, and still has its positions. If the present name is only a slip, the old topic would
// be counted from its start after the slip is corrected.
func (w *worker) checkRetired(ctx context.Context, old window.TopicID) error {
	topic := w.cfg.Topics.Ingestion
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	listed, err := w.admin.ListTopics(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	for name, detail := range listed {
		positions := likes.Topics{Ingestion: name}.WithInternal().Positions
		if detail.ID == old && name != topic && listed.Has(positions) {
			return stopf("the counts in %s come from the likes in %s, but this processor is set to %s: correct VIDEO_EVENTS_INGESTION_TOPIC_NAME, or give this fleet topics of its own, with COUNTER_PREFIX; to move to the new topic for good, wait until the old one is counted, stop all processors, and delete the topic %s",
				w.cfg.Topics.Changelog, name, topic, positions)
		}
	}
	return nil
}

// checkSuccessor returns an error that ends the process unless the ingestion topic is a new topic that has
// taken the place of the old one, whose likes were counted up to the given time, in Unix milliseconds.
// A task counts such a topic from its start, which is wrong for a copy.
func (t *partitionTask) checkSuccessor(ctx context.Context, old window.TopicID, until int64) error {
	if err := t.w.checkRetired(ctx, old); err != nil {
		return err
	}
	// With CreateTime, new likes may have old timestamps. A partition that was gone has no time.
	if t.w.cfg.CreateTime || until > time.Now().Add(clocksAgree).UnixMilli() {
		return nil
	}
	first, err := t.firstLike(ctx)
	if first == nil || first.Attrs.TimestampType() != 0 || first.Timestamp.Add(copyAge).UnixMilli() >= until {
		return err
	}
	return stopf("topic %s was created again, and begins with a like of %s, so it seems to be a copy of likes that are counted already: to count only later likes, delete its records from before %s with kafka-delete-records.sh; if none of its likes is counted yet, set COUNTER_EVENT_TIME=create",
		t.w.cfg.Topics.Ingestion, first.Timestamp.UTC().Format(time.RFC3339), time.UnixMilli(until).UTC().Format(time.RFC3339))
}

// firstLike returns the first record of the ingestion partition, or nil.
func (t *partitionTask) firstLike(ctx context.Context) (first *kgo.Record, err error) {
	errFound := errors.New("reading of the ingestion topic stopped on purpose: only one record is needed")
	err = t.w.readCommitted(ctx, t.w.cfg.Topics.Ingestion, t.partition, -1, func(r *kgo.Record) error {
		if r.Attrs.IsControl() {
			return nil
		}
		first = r
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return first, err
}
