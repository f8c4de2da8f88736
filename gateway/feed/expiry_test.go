package feed_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/expiry"
)

// The gateway starts long after the last processor has stopped, and may not read the topic's settings.
func TestExpiryWithoutProcessors(t *testing.T) {
	allow := func(resource kmsg.ACLResourceType) kfake.ACL {
		return kfake.ACL{Resource: resource, Name: "*", Pattern: kmsg.ACLResourcePatternTypeLiteral,
			Operation: kmsg.ACLOperationRead, Allow: true}
	}
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		topic, registry := w.topics.Ingestion, prometheus.NewRegistry()
		var stored []time.Time
		for range 3 {
			stored = append(stored, time.Now())
			w.produce(&kgo.Record{Topic: topic, Value: []byte("cat")})
			time.Sleep(7 * time.Minute)
		}
		w.metrics = registry
		_, stop := w.feedOf("processors")
		defer stop()
		hour := kadm.ResourceConfigs{{Name: topic, Configs: []kadm.Config{{Key: "retention.ms", Value: new("3600000")}}}}
		for next, want := range []int64{stored[0].Unix() + 3600, stored[1].Unix() + 3600, stored[2].Unix() + 3600, 0} {
			done := kadm.Offsets{topic: {0: {At: int64(next), LeaderEpoch: -1, Metadata: "admin= retention=" + expiry.Retention(hour, topic)}}}
			if err := kadm.NewClient(w.client).CommitAllOffsets(w.Context(), "processors", done); err != nil {
				w.Fatal(err)
			}
			time.Sleep(40 * time.Second)
			var got int64
			families, _ := registry.Gather()
			for _, f := range families {
				if f.GetName() == "likes_gateway_expiry_timestamp_seconds" {
					got = int64(f.GetMetric()[0].GetGauge().GetValue())
				}
			}
			if got > want || got < want-1 {
				w.Errorf("after %d likes, the expiry is %d, want %d", next, got, want)
			}
		}
	}, kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "admin", "admin"),
		kfake.User("PLAIN", "gateway", "gateway", allow(kmsg.ACLResourceTypeTopic), allow(kmsg.ACLResourceTypeGroup)))
}
