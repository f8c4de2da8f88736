package schema

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/retention"
)

const day = 24 * time.Hour

func TestProtections(t *testing.T) {
	likes, finals, sums := Topic{Input: true, Keep: day}, Topic{Final: true}, Topic{State: true}
	type changes = map[string]string
	for _, tc := range []struct {
		name      string
		topic     Topic
		ms, bytes string // "own:" marks a value of the topic's own
		want      changes
	}{
		{"made by this release", likes, "own:" + retention.Trimmed, "own:-1", nil},
		{"made by 0.14.0", likes, "own:86400000", "-1", changes{ByAge: retention.Trimmed}},
		{"made by 0.14.0 on small brokers", likes, "own:86400000", "1000", changes{ByAge: retention.Trimmed, BySize: "-1"}},
		{"converted by 0.15.0 on small brokers", likes, "own:" + retention.Trimmed, "1000", changes{BySize: "-1"}},
		{"inherits a week", likes, "604800000", "-1", changes{ByAge: "631152604800"}},
		{"inherits an hour", likes, "3600000", "0", changes{ByAge: retention.Trimmed, BySize: "-1"}},
		{"inherits no limit", likes, "-1", "-1", nil},
		{"inherits only a limit of size", likes, "-1", "1000", nil},
		{"is to keep all", likes, "own:-1", "1000", changes{BySize: "-1"}},
		{"has the operator's limits", likes, "own:604800000", "own:1000", nil},
		{"final counts on small brokers", finals, "own:604800000", "1000", changes{BySize: "-1"}},
		{"final counts that inherit all", finals, "604800000", "1000", changes{BySize: "-1"}},
		{"final counts with the operator's limit", finals, "604800000", "own:1000", nil},
		{"state, which stops the start instead", sums, "604800000", "1000", nil},
	} {
		var described []kadm.Config
		for key, value := range map[string]string{ByAge: tc.ms, BySize: tc.bytes} {
			c := kadm.Config{Key: key, Value: &value, Source: kmsg.ConfigSourceStaticBrokerConfig}
			if value, own := strings.CutPrefix(value, "own:"); own {
				c.Value, c.Source = &value, kmsg.ConfigSourceDynamicTopicConfig
			}
			described = append(described, c)
		}
		if got := tc.topic.Protections(described, 3); !maps.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
	if got := likes.Protections(nil, 1); len(got) > 0 {
		t.Errorf("a topic that the brokers do not describe gets %v", got)
	}
}

// Whatever the topic had, each remedy that names a retention ends Kafka's deleting, and keeps counted likes as long.
func TestNoRemedyShortensTheRetention(t *testing.T) {
	named := regexp.MustCompile(`retention\.ms=(\d+)`)
	for _, age := range []time.Duration{time.Millisecond, time.Hour, day, day + time.Millisecond, 30 * day, 730 * day, 7304 * day} {
		have := fmt.Sprint(age.Milliseconds())
		topic := Topic{Name: "likes", Input: true, Keep: day, Settings: map[string]string{ByAge: retention.Trimmed}}
		found, _ := topic.Differences(kadm.ResourceConfigs{{Name: "likes", Configs: []kadm.Config{{Key: ByAge, Value: &have}}}})
		remedies := []string{found[0].Mend([]string{"kafka:9092"})}
		for _, r := range []Retention{{}, {Refused: true}, {Obstacle: Policy}, {Obstacle: Reverted}} {
			r.MS, r.Keep, r.Bytes = have, day, -1
			remedies = append(remedies, r.Advice([]string{"kafka:9092"})[0].Remedy)
		}
		for _, remedy := range remedies {
			mark := named.FindStringSubmatch(remedy)[1]
			keep, trims := retention.Keeps(mark, day)
			if _, expires := retention.Expires(mark); expires || !trims || keep < max(age, day) || keep > max(age, day)+time.Second {
				t.Errorf("after %q, a topic of %v keeps likes for %v; trimmed: %v", remedy, age, keep, trims)
			}
		}
	}
	for _, chosen := range []string{"-1", "", "662688000000", "9223372036854775807"} { // the third is 21 years
		if keep, trims := retention.Keeps(chosen, day); trims {
			t.Errorf("a topic with retention.ms=%s is trimmed after %v", chosen, keep)
		}
	}
}
