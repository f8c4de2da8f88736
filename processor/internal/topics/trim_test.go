package topics

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/schema"
)

// kfake reports no default of flush.messages, so the test describes the topic as Apache Kafka would.
func TestExistingTopicWithOneCopyIsFlushed(t *testing.T) {
	const never = "9223372036854775807"
	for _, tc := range []struct {
		copies  int
		source  kmsg.ConfigSource
		value   string
		altered bool
	}{
		{1, kmsg.ConfigSourceDefaultConfig, never, true},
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
			set.protectInputs(t.Context(), set.All(), listed, kadm.ResourceConfigs{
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
