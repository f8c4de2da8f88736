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

// checkSuccessor returns an error that ends the process unless the ingestion topic is a new topic that has
// taken the place of the old one, whose likes were counted up to the given time, in Unix milliseconds.
// A task counts such a topic from its start, which is wrong for a copy. And if the name is only a slip,
// the old topic would be counted from its start after the slip is corrected.
func (t *partitionTask) checkSuccessor(ctx context.Context, old window.TopicID, until int64) error {
	topic := t.w.cfg.Topics.Ingestion
	asked, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	listed, err := t.w.admin.ListTopics(asked)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	for name, detail := range listed {
		positions := likes.Topics{Ingestion: name}.WithInternal().Positions
		if detail.ID == old && name != topic && listed.Has(positions) {
			return stopf("the counts in %s come from the likes in %s, but this processor is set to %s: correct VIDEO_EVENTS_INGESTION_TOPIC_NAME, or give this fleet topics of its own, with COUNTER_PREFIX; to move to the new topic for good, wait until the old one is counted, stop all processors, and delete the topic %s",
				t.w.cfg.Topics.Changelog, name, topic, positions)
		}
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
		topic, first.Timestamp.UTC().Format(time.RFC3339), time.UnixMilli(until).UTC().Format(time.RFC3339))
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
