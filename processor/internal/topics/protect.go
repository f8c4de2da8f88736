package topics

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/kafka/schema"
)

// revertedFor is how long a processor reports that another program has undone its change of a topic.
const revertedFor = time.Hour

// obstacle is why a topic's retention does not stay as processors need it.
type obstacle struct {
	kind string // schema.Policy or schema.Reverted
	at   time.Time
}

// protect makes the changes of [schema.Topic.Protections], in Kafka and in configs. If Kafka refuses one,
// [Set.checkSettings] reports the difference that remains.
func (t *Set) protect(
	ctx context.Context, specs []schema.Topic, listed kadm.TopicDetails, configs kadm.ResourceConfigs,
) {
	for _, s := range specs {
		described, _ := configs.On(s.Name, nil)
		copies := listed[s.Name].Partitions.NumReplicas()
		if copies == 0 { // the brokers have not answered
			copies = s.Copies
		}
		changes := s.Protections(described.Configs, copies)
		_, trims := retention.Keeps(retention.Of(configs, s.Name), s.Keep)
		switch mark := changes[schema.ByAge]; {
		case !s.Input:
		case mark != "":
			t.takeOverDeletion(ctx, described, mark)
		case !trims:
			t.NoteRefusal(s.Name, false)
			t.obstacles.Delete(s.Name)
		case t.Refused(s.Name) && t.DeleteRecords(ctx, s.Name, 0, 0) == nil:
			t.NoteRefusal(s.Name, false)
		}
		for _, key := range []string{schema.BySize, schema.Flush} {
			if value, ok := changes[key]; ok {
				_ = t.alter(ctx, described, key, value)
			}
		}
	}
}

// takeOverDeletion marks a topic for trimming. It first tries a deletion, or the topic might grow without bound.
func (t *Set) takeOverDeletion(ctx context.Context, topic kadm.ResourceConfig, mark string) {
	before, _ := t.configs.Load().(kadm.ResourceConfigs) // nil while the set is being opened
	if _, trimmed := retention.Keeps(retention.Of(before, topic.Name), 0); trimmed {
		t.obstacles.Store(topic.Name, obstacle{schema.Reverted, time.Now()})
	}
	err := t.DeleteRecords(ctx, topic.Name, 0, 0)
	if err == nil {
		if err = t.alter(ctx, topic, schema.ByAge, mark); schema.RefusesSettings(err) {
			t.obstacles.Store(topic.Name, obstacle{schema.Policy, time.Now()})
			t.NoteRefusal(topic.Name, false)
			return
		}
	}
	if ctx.Err() == nil && t.NoteRefusal(topic.Name, err != nil) && err != nil {
		t.Log.Warn("cannot take the deleting of a topic's records over from Kafka", "topic", topic.Name, "err", err)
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
	t.Log.Info("changed a setting of a topic, so that Kafka keeps its records until they are read",
		"topic", topic.Name, "setting", key, "value", value)
	return nil
}

// Keeps reports whether processors trim a topic, and for how long they keep its counted records.
func (t *Set) Keeps(topic string) (keep time.Duration, trims bool) {
	return retention.Keeps(retention.Of(t.Configs(), topic), t.IngestionRetention)
}

// Obstacle returns the [schema.Retention.Obstacle] of a topic.
func (t *Set) Obstacle(topic string) string {
	stored, _ := t.obstacles.Load(topic)
	o, found := stored.(obstacle)
	if !found || time.Since(o.at) >= revertedFor {
		return ""
	}
	if _, trims := t.Keeps(topic); trims && o.kind == schema.Policy {
		return ""
	}
	return o.kind
}

// SizeLimits returns the retention.bytes of the topics that a stage watches over, given the stage's topic. For COUNT,
// these are the topics of final counts.
func (t *Set) SizeLimits(topic string) (limits []int64) {
	watched := []string{topic}
	if topic == t.Topics.Repartition {
		watched = t.Topics.Aggregations[:]
	}
	for _, name := range watched {
		limits = append(limits, t.sizeLimit(name))
	}
	return limits
}

func (t *Set) sizeLimit(topic string) int64 {
	described, _ := t.Configs().On(topic, nil)
	return schema.SizeLimit(described.Configs)
}

// retentionOf describes a topic of likes or intents, or else of final counts, as of the last check.
func (t *Set) retentionOf(topic string, input bool) schema.Retention {
	r := schema.Retention{Topic: topic, Bytes: t.sizeLimit(topic)}
	if input {
		r.MS, r.Keep = retention.Of(t.Configs(), topic), t.IngestionRetention
		r.Refused, r.Obstacle = t.Refused(topic), t.Obstacle(topic)
	}
	return r
}

// logAdvice logs the advice on a topic whenever it has changed.
func (t *Set) logAdvice(s *schema.Topic) {
	r := t.retentionOf(s.Name, s.Input)
	all := r.Advice(t.Brokers)
	if _, trims := retention.Keeps(r.MS, r.Keep); trims && r.Refused {
		all = all[1:] // the task whose deletion has failed logs that, with its error
	}
	if !t.logged.Changed(s.Name+" advice", fmt.Sprint(all)) {
		return
	}
	for _, a := range all {
		t.Log.Warn("the retention of a topic can lose records", "topic", s.Name, "what", a.What, "remedy", a.Remedy)
	}
}

// RemedyForLoss returns what to do after records of a topic of likes or intents were deleted unread.
func (t *Set) RemedyForLoss(topic string) string {
	var remedies []string
	for _, a := range t.retentionOf(topic, true).Advice(t.Brokers) {
		remedies = append(remedies, a.What+": "+a.Remedy)
	}
	if len(remedies) == 0 {
		return "the topic's settings keep all records now: find out who has deleted these, or has changed the settings"
	}
	return strings.Join(remedies, "; also, ")
}
