package topics

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/schema"
)

// kfake reports no default of flush.messages, so the test describes the topic as Apache Kafka would.
func TestExistingTopicWithFewCopiesIsFlushed(t *testing.T) {
	const never = "9223372036854775807"
	for _, tc := range []struct {
		copies  int
		source  kmsg.ConfigSource
		value   string
		altered bool
	}{
		{1, kmsg.ConfigSourceDefaultConfig, never, true},
		{2, kmsg.ConfigSourceDefaultConfig, never, true}, // one broker alone may confirm a like
		{1, kmsg.ConfigSourceStaticBrokerConfig, "1", false},
		{1, kmsg.ConfigSourceDynamicTopicConfig, never, false}, // the operator's choice
		{3, kmsg.ConfigSourceDefaultConfig, never, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			set := newSet(t)
			topic := set.Topics.Ingestion
			if _, err := set.Admin.CreateTopic(t.Context(), 1, 1, nil, topic); err != nil {
				t.Fatal(err)
			}
			listed := kadm.TopicDetails{topic: {Partitions: kadm.PartitionDetails{0: {Replicas: make([]int32, tc.copies)}}}}
			set.protect(t.Context(), set.All(), listed, kadm.ResourceConfigs{
				{Name: topic, Configs: []kadm.Config{{Key: schema.Flush, Value: &tc.value, Source: tc.source}}},
			})
			configs, err := set.Admin.DescribeTopicConfigs(t.Context(), topic)
			if err != nil {
				t.Fatal(err)
			}
			flushes := func(c kadm.Config) bool { return c.Key == schema.Flush && c.MaybeValue() == "1" }
			if got := slices.ContainsFunc(configs[0].Configs, flushes); got != tc.altered {
				t.Errorf("%+v: the topic was altered: %v", tc, got)
			}
		})
	}
}

// kfake does not report a limit of the brokers as the topics' own, so the test does.
func TestInheritedLimitOfSizeIsLifted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set := newSet(t)
		if err := set.Open(t.Context()); err != nil {
			t.Fatal(err)
		}
		topics := append(set.Topics.Aggregations[:], set.Topics.Ingestion)
		small := []kadm.AlterConfig{{Name: schema.BySize, Value: new("1000")}}
		if _, err := set.Admin.AlterTopicConfigs(t.Context(), small, topics...); err != nil {
			t.Fatal(err)
		}
		for _, want := range []int64{1000, -1} {
			configs, err := set.Admin.DescribeTopicConfigs(t.Context(), topics...)
			if err != nil {
				t.Fatal(err)
			}
			for _, topic := range configs {
				if got := schema.SizeLimit(topic.Configs); got != want {
					t.Errorf("%s has a limit of %d bytes, want %d", topic.Name, got, want)
				}
				i := slices.IndexFunc(topic.Configs, func(c kadm.Config) bool { return c.Key == schema.BySize })
				topic.Configs[i].Source = kmsg.ConfigSourceStaticBrokerConfig
			}
			set.protect(t.Context(), set.All(), nil, configs)
		}
	})
}

func TestRevertedRetentionIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set := newSet(t)
		if err := set.Open(t.Context()); err != nil {
			t.Fatal(err)
		}
		go set.WatchSettings(t.Context())
		back := []kadm.AlterConfig{{Name: schema.ByAge, Value: new("3600000")}}
		if _, err := set.Admin.AlterTopicConfigs(t.Context(), back, set.Topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{schema.Reverted, ""} {
			time.Sleep(revertedFor - time.Minute)
			if got := set.Obstacle(set.Topics.Ingestion); got != want {
				t.Errorf("the obstacle is %q, want %q", got, want)
			}
		}
	})
}
