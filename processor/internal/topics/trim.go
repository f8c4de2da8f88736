package topics

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/internal/health"
)

// protectInputs gives existing topics of likes and intents the settings that keep what was acknowledged, unless an
// operator has chosen others. It updates configs with what it changes.
func (t *Set) protectInputs(
	ctx context.Context, specs []schema.Topic, listed kadm.TopicDetails, configs kadm.ResourceConfigs,
) {
	for _, s := range specs {
		if !s.Input {
			continue
		}
		described, _ := configs.On(s.Name, nil)
		switch retention.Of(configs, s.Name) {
		case retention.Trimmed:
			if t.Refused(s.Name) && t.DeleteRecords(ctx, s.Name, 0, 0) == nil {
				t.NoteRefusal(s.Name, false)
			}
		case strconv.FormatInt(t.IngestionRetention.Milliseconds(), 10):
			t.takeOverDeletion(ctx, described)
		default:
			t.NoteRefusal(s.Name, false)
		}
		unflushed := func(c kadm.Config) bool {
			return c.Key == schema.Flush && c.MaybeValue() != "1" && c.Source != kmsg.ConfigSourceDynamicTopicConfig
		}
		if listed[s.Name].Partitions.NumReplicas() == 1 && slices.ContainsFunc(described.Configs, unflushed) {
			_ = t.alter(ctx, described, schema.Flush, "1") // [Set.checkSettings] reports the difference that remains
		}
	}
}

// takeOverDeletion marks a topic for trimming. It first tries a deletion, or the topic might grow without bound.
func (t *Set) takeOverDeletion(ctx context.Context, topic kadm.ResourceConfig) {
	err := t.DeleteRecords(ctx, topic.Name, 0, 0)
	if err == nil {
		err = t.alter(ctx, topic, "retention.ms", retention.Trimmed)
	}
	if ctx.Err() == nil && t.NoteRefusal(topic.Name, err != nil) && err != nil {
		t.Log.Warn("Kafka deletes records of a topic even if they are not counted, and processors cannot take the deleting over: "+
			"grant this user Delete and AlterConfigs on the topic", "topic", topic.Name, "err", err)
	}
}

// alter changes a setting of a topic, in Kafka and in its description.
func (t *Set) alter(ctx context.Context, topic kadm.ResourceConfig, key, value string) error {
	altered, err := t.Admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: key, Value: &value}}, topic.Name)
	if err == nil {
		_, err = altered.On(topic.Name, func(r *kadm.AlterConfigsResponse) error { return r.Err })
	}
	if err != nil {
		return fmt.Errorf("set %s: %w", key, err)
	}
	for i := range topic.Configs {
		if topic.Configs[i].Key == key {
			topic.Configs[i].Value = &value
		}
	}
	t.Log.Info("changed a setting of a topic, so that Kafka keeps its records until they are counted",
		"topic", topic.Name, "setting", key, "value", value)
	return nil
}

// DeleteRecords deletes the records of a partition below an offset.
func (t *Set) DeleteRecords(ctx context.Context, topic string, partition int32, offset int64) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	var below kadm.Offsets
	below.AddOffset(topic, partition, offset, -1)
	deleted, err := t.Admin.DeleteRecords(ctx, below)
	// Some brokers refuse an offset before the partition's start, where nothing is left to delete.
	if err = cmp.Or(err, deleted.Error()); err != nil && !errors.Is(err, kerr.OffsetOutOfRange) {
		return fmt.Errorf("delete records: %w", err)
	}
	return nil
}

// NoteRefusal notes whether Kafka keeps processors from deleting a topic's old records, and reports a change.
func (t *Set) NoteRefusal(topic string, refused bool) (changed bool) {
	before, _ := t.refused.Swap(topic, refused)
	return (before == true) != refused
}

// Refused returns what [Set.NoteRefusal] has noted last.
func (t *Set) Refused(topic string) bool {
	refused, _ := t.refused.Load(topic)
	return refused == true
}
