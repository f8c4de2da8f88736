package schema

import (
	"errors"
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
