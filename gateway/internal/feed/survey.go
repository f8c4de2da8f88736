package feed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/kafka/kclient"
)

// survey asks Kafka for the facts from which a feed begins.
type survey struct {
	cfg    *env
	client *kgo.Client
	kafka  *kadm.Client // wraps client
}

// layout returns the layout of the topics. It fails if a topic is missing.
func (s survey) layout(ctx context.Context) (resume.Layout, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	listed, err := s.kafka.ListTopics(ctx, s.cfg.topics()...)
	if errors.Is(err, kerr.TopicAuthorizationFailed) { // ask for each topic alone, to name the forbidden one
		for _, name := range s.cfg.topics() {
			if _, err := s.kafka.ListTopics(ctx, name); err != nil {
				return nil, fmt.Errorf("list topic %s: %w", name, err)
			}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	all := make(resume.Layout)
	for _, name := range s.cfg.topics() {
		detail := listed[name]
		if errors.Is(detail.Err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("topic %s does not exist yet; a processor creates it: %w", name, detail.Err)
		}
		if detail.Err != nil {
			return nil, fmt.Errorf("list topic %s: %w", name, detail.Err)
		}
		if len(detail.Partitions) == 0 {
			return nil, fmt.Errorf("topic %s has no partitions yet", name)
		}
		all[name] = resume.Shape{ID: detail.ID.String(), Partitions: len(detail.Partitions)}
	}
	return all, nil
}

// facts returns all that does not depend on a saved state.
func (s survey) facts(ctx context.Context) (_ *resume.Facts, err error) {
	f := &resume.Facts{Topics: s.cfg.Topics, Pane: s.cfg.Pane, NoHistory: s.cfg.HistoryBytes == 0}
	if f.Layout, err = s.layout(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	f.Now = time.Now()
	// The ends come first. A record that is published between the requests then lies beyond them, and is a new change.
	if f.Ends, err = kclient.ListOffsets(ctx, s.kafka.ListCommittedOffsets, s.cfg.topics()...); err != nil {
		return nil, err
	}
	if f.Starts, err = kclient.ListOffsets(ctx, s.kafka.ListStartOffsets, s.cfg.topics()...); err != nil {
		return nil, err
	}
	recent, err := s.recalled(ctx, f.Now.UnixMilli())
	if err := cmp.Or(err, recent.Error()); err != nil {
		return nil, fmt.Errorf("list offsets: %w", err)
	}
	f.Recent = marks(recent)
	return f, nil
}

// compare adds the facts about a saved state.
func (s survey) compare(ctx context.Context, saved *resume.State, f *resume.Facts) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	for _, topic := range s.cfg.topics() {
		lost, err := follow.Rewritten(ctx, s.client, topic, saved.Topics[topic].Next, saved.Latest())
		if err != nil {
			return err
		}
		f.Rewritten = f.Rewritten || len(lost) > 0
	}
	// A partition whose own answer is an error, as for a batch that nobody can read, is read from its start.
	unread, err := s.recalled(ctx, saved.Latest())
	if err != nil {
		return fmt.Errorf("list offsets: %w", err)
	}
	f.Unread = marks(unread)
	return nil
}

// recalled lists the first final counts of the last few panes before an instant.
func (s survey) recalled(ctx context.Context, ms int64) (kadm.ListedOffsets, error) {
	since := ms - resume.Recall*s.cfg.Pane.Milliseconds()
	return kclient.ListSince(ctx, s.client, since, s.cfg.Topics.Aggregations[:]...)
}

func marks(listed kadm.ListedOffsets) map[kclient.Partition]resume.Mark {
	all := make(map[kclient.Partition]resume.Mark)
	listed.Each(func(o kadm.ListedOffset) {
		m := resume.Mark{Offset: o.Offset}
		if o.Timestamp > 0 {
			m.At = time.UnixMilli(o.Timestamp)
		}
		all[kclient.PartitionIn(o.Topic, o.Partition)] = m
	})
	return all
}

// emptied returns the ends of the partitions of final counts that have no records. It is empty if Kafka fails.
func (s survey) emptied(ctx context.Context) kclient.Offsets {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	starts, errStarts := kclient.ListOffsets(ctx, s.kafka.ListStartOffsets, s.cfg.Topics.Aggregations[:]...)
	ends, errEnds := kclient.ListOffsets(ctx, s.kafka.ListEndOffsets, s.cfg.Topics.Aggregations[:]...)
	if errStarts != nil || errEnds != nil {
		return nil // the caller asks again in a few seconds, and the monitor reports what is wrong with Kafka
	}
	maps.DeleteFunc(ends, func(at kclient.Partition, end int64) bool { return starts[at] != end })
	return ends
}
