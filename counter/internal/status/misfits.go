package status

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/kafka/schema"
)

// Misfits compares the existing topics with the topics that the settings describe.
// It returns each important difference, together with a remedy. An operator has to apply
// the remedy, except for what processors change themselves: see [schema.Topic.Protections].
func Misfits(ctx context.Context, c *cluster.Cluster, want *schema.Config) ([]Problem, error) {
	f := observer{c}
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	if err := f.Ping(ctx); err != nil {
		return nil, err
	}
	viewerTopics, err := viewers.Find(ctx, f.Cluster)
	if err != nil {
		return nil, err
	}
	found := *want // the topics decide whether there are viewers, not the operator's settings
	found.Viewers, want = f.Viewers, &found
	found.Viewers.On = viewerTopics != nil
	listed, err := f.List.Topics(ctx, append(f.Names(), viewerTopics.Names()...)...)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	misfits := []Problem{}
	if err := want.CheckPartitions(func(topic string) int { return len(listed[topic].Partitions) },
		f.Brokers); err != nil {
		what, remedy, _ := strings.Cut(err.Error(), ": ")
		misfits = append(misfits, Problem{what + "; processors do not start", remedy})
	}
	if want.Replication > 1 {
		misfits = append(misfits, copyMisfits(want, listed)...)
	}
	for _, topic := range want.All() {
		if !listed.Has(topic.Name) && topic.Viewers {
			continue // see viewerMisfits
		}
		more, err := f.misfitsOf(ctx, want, &topic, listed[topic.Name])
		if err != nil {
			return nil, err
		}
		misfits = append(misfits, more...)
	}
	if viewerTopics != nil {
		more, err := f.viewerMisfits(ctx, viewerTopics)
		if err != nil {
			return nil, err
		}
		misfits = append(misfits, more...)
	}
	identity, err := f.identityMisfits(ctx, listed)
	return append(misfits, identity...), err
}

// copyMisfits returns one problem that lists all topics with too few replicas, or nil if there are none.
func copyMisfits(want *schema.Config, listed kadm.TopicDetails) []Problem {
	var few []string
	for _, topic := range listed.Sorted() {
		if have := topic.Partitions.NumReplicas(); topic.Err == nil && have < want.Replication {
			few = append(few, fmt.Sprintf("%s (%d)", topic.Topic, have))
		}
	}
	if len(few) == 0 {
		return nil
	}
	return []Problem{{
		fmt.Sprintf("COUNTER_REPLICATION is %d, but these topics have fewer copies: %s", want.Replication, strings.Join(few, ", ")),
		"assign their partitions to more brokers with kafka-reassign-partitions.sh, then run this command again",
	}}
}

func (f observer) misfitsOf(
	ctx context.Context, want *schema.Config, topic *schema.Topic, detail kadm.TopicDetail,
) (misfits []Problem, err error) {
	if errors.Is(detail.Err, kerr.UnknownTopicOrPartition) {
		return []Problem{{fmt.Sprintf("topic %s does not exist", topic.Name),
			"start a processor, which creates it"}}, nil
	}
	configs, err := f.Admin.DescribeTopicConfigs(ctx, topic.Name)
	if err != nil {
		return nil, fmt.Errorf("describe topic %s: %w", topic.Name, f.Explain(ctx, err, kmsg.DescribeConfigs))
	}
	topic.Copies = max(topic.Copies, detail.Partitions.NumReplicas())
	differences, err := topic.Differences(configs)
	for _, d := range differences {
		if d.Key == "min.insync.replicas" && detail.Partitions.NumReplicas() < want.Replication {
			continue // do not advise raising this setting while the topic has too few replicas: writes could stop
		}
		what := fmt.Sprintf("topic %s has %s=%s, expected %s", topic.Name, d.Key, d.Have, d.Want)
		if d.Dangerous && topic.Viewers {
			what += ", without which viewers' likes would be lost; processors do not handle them"
		} else if d.Dangerous {
			what += ", without which counts would be lost; processors do not start"
		}
		if ignored := d.Ignored(want); ignored != "" {
			what += ": " + ignored + " has no effect"
		}
		misfits = append(misfits, Problem{what, d.Mend(f.Brokers)})
	}
	return misfits, err
}

// identityMisfits compares the configured group and pane length with the values that
// processors have recorded in the changelog.
func (f observer) identityMisfits(ctx context.Context, listed kadm.TopicDetails) ([]Problem, error) {
	if len(listed[f.Topics.Changelog].Partitions) == 0 {
		return nil, nil
	}
	pos, err := f.Position(ctx, 0)
	if unreadable, ok := errors.AsType[*cluster.UnreadableError](err); ok {
		return []Problem{*unusable(unreadable)}, nil
	}
	if err != nil || pos == nil {
		return nil, err
	}
	var misfits []Problem
	if pos.Group != f.Group {
		misfits = append(misfits, Problem{
			fmt.Sprintf("these topics were counted by consumer group %s, but the settings name group %s; processors do not start", pos.Group, f.Group),
			"set KAFKA_GROUP_ID_FOR_WORKER=" + pos.Group + " (leave out any COUNTER_PREFIX)",
		})
	}
	if pos.Pane != f.Pane {
		misfits = append(misfits, Problem{
			fmt.Sprintf("likes are counted in panes of %v, but COUNTER_PANE is %v; processors do not start", pos.Pane, f.Pane),
			"set COUNTER_PANE=" + pos.Pane.String(),
		})
	}
	return misfits, nil
}
