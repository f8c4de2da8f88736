package viewer_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/kafkatest"
)

// A processor that was started on the wrong cluster still has the address at which the right one's gateways ask.
func TestGatewayOfAnotherCluster(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat")
		other := kafkatest.StartInMemory(t, kfake.SeedTopics(1, pairs.DefaultIntents))
		for topic, want := range map[string]int{
			pairs.ShortID(s.Kafka.TopicInfo(pairs.DefaultIntents).TopicID): 200,
			pairs.ShortID(other.TopicInfo(pairs.DefaultIntents).TopicID):   409,
			"": 200, // a query that names no topic
		} {
			if a, code := s.ask(pairs.Query{Topic: topic, Viewer: "ann", Limit: 1}); code != want {
				t.Errorf("topic %q: status %d and %+v, want %d", topic, code, a, want)
			}
		}
	})
}
