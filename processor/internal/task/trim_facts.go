package task

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/internal/trim"
)

// trimFacts returns what a trim depends on, and the bounds of the task's partition.
func (t *Task) trimFacts(ctx context.Context) (f trim.Facts, start, end int64, err error) {
	done := t.Progress.Done()
	f.Position, _ = t.Progress.Position()
	if start, end, err = t.Kafka.Bounds(ctx, t.info.Topic, t.Partition); err != nil {
		return f, 0, 0, err
	}
	// A task that is beyond the end has yet to notice that its notes name lost records.
	if !done.IsZero() && f.Position <= end {
		f.CaughtUp, _, _ = t.Clock.At(done)
	}
	if f.Final, err = t.finalUntil(ctx); err != nil {
		return f, 0, 0, err
	}
	if t.info.Topic != t.Topics.Ingestion || !t.TopicSet.Viewers.On {
		return f, start, end, nil
	}
	var trimmed bool
	if f.Intents, trimmed = t.schedule(t.TopicSet.Viewers.Intents); trimmed {
		f.Viewers, err = t.viewersTrims(ctx)
	}
	return f, start, end, err
}

// finalUntil returns the instant before which all partitions of COUNT have published their panes, or zero if one of
// them has not noted that.
func (t *Task) finalUntil(ctx context.Context) (until time.Time, err error) {
	offsets, err := t.GroupOffsets(ctx, schema.CountGroup(t.Group), t.Topics.Repartition)
	if err != nil {
		return time.Time{}, err
	}
	for p := range int32(t.RepartitionPartitions) {
		if final := offsets[p].Final; p == 0 || final.Before(until) {
			until = final
		}
	}
	return until, nil
}

// viewersTrims returns what the tasks of VIEWER state about their trims.
func (t *Task) viewersTrims(ctx context.Context) ([]offsetmeta.Trim, error) {
	group, topic := t.TopicSet.Viewers.Group, t.TopicSet.Viewers.Intents
	offsets, err := t.GroupOffsets(ctx, group, topic)
	if errors.Is(err, kerr.GroupAuthorizationFailed) {
		return nil, nil // so VIEWER cannot run
	}
	if err != nil {
		return nil, err
	}
	listed, err := t.Kafka.Admin.ListTopics(ctx, topic)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list topic %s: %w", topic, err)
	}
	var all []offsetmeta.Trim
	for p := range listed[topic].Partitions {
		noted, found := offsets[p]
		// Without an offset, the task may be about to read its intents again, as after a loss of the pairs.
		noted.Trim.Active = noted.Trim.Active || !found
		all = append(all, noted.Trim)
	}
	return all, nil
}

// GroupOffsets returns the offsets that the processors of a group have committed in the present topic of a name.
func (e *Env) GroupOffsets(ctx context.Context, group, topic string) (offsetmeta.Partitions, error) {
	offsets, err := offsetmeta.Fetch(ctx, e.Kafka.Admin, group)
	return offsets[topic].Of(e.TopicID(topic)), err
}
