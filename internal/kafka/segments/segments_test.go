package segments_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/kafka/segments"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// settingsIn returns the settings of a list such as that of --add-config.
func settingsIn(list string) map[string]*string {
	all := make(map[string]*string)
	for setting := range strings.SplitSeq(list, ",") {
		key, value, _ := strings.Cut(setting, "=")
		all[key] = &value
	}
	return all
}

func TestCheck(t *testing.T) {
	const never = ",max.compaction.lag.ms=9223372036854775807"
	var ofNewFleet string
	for _, topic := range (&schema.Config{Topics: likes.DefaultTopics()}).All() {
		if topic.Name == likes.DefaultTopics().Live {
			ofNewFleet = "segment.ms=" + topic.Settings["segment.ms"] + never
		}
	}
	for name, tc := range map[string]struct {
		cluster, settings string
		denied, warns     bool
	}{
		"a fleet of 0.13.0":       {cluster: "c", settings: "segment.ms=60000" + never, warns: true},
		"a new fleet":             {cluster: "c", settings: ofNewFleet},
		"hourly segments":         {cluster: "c", settings: "segment.ms=3600000" + never},
		"one server":              {cluster: "c", settings: "segment.ms=60000,max.compaction.lag.ms=259200000"},
		"the embedded broker":     {cluster: "embedded-01", settings: "segment.ms=60000" + never},
		"a user who may not look": {cluster: "c", settings: "segment.ms=60000" + never, denied: true},
	} {
		t.Run(name, func(t *testing.T) {
			kafka := kafkatest.StartInMemory(t, kfake.ClusterID(tc.cluster))
			admin := kadm.NewClient(kafka.Client())
			if _, err := admin.CreateTopic(t.Context(), 1, 1, settingsIn(tc.settings), "live"); err != nil {
				t.Fatal(err)
			}
			if tc.denied {
				kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Err: kerr.TopicAuthorizationFailed})
			}
			w := segments.Check(t.Context(), admin, "live", "broker:9092")
			if (w != nil) != tc.warns {
				t.Fatalf("got %+v, want a warning: %t", w, tc.warns)
			}
			if w == nil {
				return
			}
			_, advice, _ := strings.Cut(w.Remedy, "--entity-name live --add-config ")
			for key, value := range settingsIn(advice) { // either of them must be enough to end the warning
				if _, err := admin.CreateTopic(t.Context(), 1, 1, settingsIn(tc.settings+","+key+"="+*value), key); err != nil {
					t.Fatal(err)
				}
				if w := segments.Check(t.Context(), admin, key, "broker:9092"); w != nil {
					t.Errorf("with %s=%s: got %+v", key, *value, w)
				}
			}
		})
	}
}
