package schema

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// If the brokers do not describe a topic, its settings are unknown. Differences must then return an error, instead of
// reporting that there are no differences.
func TestDifferencesOfATopicThatWasNotDescribed(t *testing.T) {
	topic := config().All()[0]
	found, err := topic.Differences(kadm.ResourceConfigs{{Name: topic.Name, Err: kerr.RequestTimedOut}})
	if !errors.Is(err, kerr.RequestTimedOut) {
		t.Errorf("got %v, %v; want the error that the brokers returned for the topic", found, err)
	}
}

// Settings that let a replica that was away undo an erasure, or lose likes, are reported with their remedy. They do not
// stop a fleet, and do not matter for a single copy, such as the embedded broker's.
func TestDifferencesThatEndangerReplicas(t *testing.T) {
	for _, tt := range []struct {
		copies          int
		key, have, want string
	}{
		{3, "delete.retention.ms", "600000", "86400000"},
		{2, "delete.retention.ms", "600000", "86400000"},
		{1, "delete.retention.ms", "600000", ""},
		{3, "delete.retention.ms", "86400000", ""},
		{3, "delete.retention.ms", "604800000", ""},
		{3, "unclean.leader.election.enable", "true", "false"},
		{3, "unclean.leader.election.enable", "FALSE", ""},
		{1, "unclean.leader.election.enable", "true", ""},
	} {
		c := config()
		c.Replication = tt.copies
		for _, topic := range c.All() {
			found, err := topic.Differences(kadm.ResourceConfigs{{Name: topic.Name, Configs: []kadm.Config{{Key: tt.key, Value: &tt.have}}}})
			if err != nil {
				t.Fatal(err)
			}
			compacted := topic.Name == c.Topics.Live || topic.Name == c.Topics.Changelog
			if tt.want == "" || tt.key == "delete.retention.ms" && !compacted {
				if len(found) > 0 {
					t.Errorf("%+v: %s has the differences %v, want none", tt, topic.Name, found)
				}
			} else if len(found) != 1 || found[0].Dangerous || !strings.HasSuffix(found[0].Mend([]string{"kafka:9092"}), tt.key+"="+tt.want) {
				t.Errorf("%+v: %s has the differences %v, want one that does not stop processors", tt, topic.Name, found)
			}
		}
	}
}
