package schema

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/retention"
)

// Difference describes a setting in which an existing topic guarantees less than it would if a processor had created
// it. An example is a shorter retention.
type Difference struct {
	Topic     *Topic
	Key       string
	Have      string
	Want      string
	Dangerous bool // whether the difference could cause the loss of counts, or of likes that are not counted yet
}

// Differences compares an existing topic with the one that a processor would
// have created.
func (t *Topic) Differences(configs kadm.ResourceConfigs) ([]Difference, error) {
	rc, err := configs.On(t.Name, nil)
	if err == nil {
		err = rc.Err
	}
	if err != nil {
		return nil, fmt.Errorf("describe topic %s: %w", t.Name, err)
	}
	var found []Difference
	for _, c := range rc.Configs {
		want, set := t.Settings[c.Key]
		if !set || c.Value == nil || !weaker(c.Key, *c.Value, want) || !t.needs(c.Key) {
			continue
		}
		if age, _ := retention.Expires(*c.Value); t.Input && c.Key == ByAge {
			want = retention.Mark(age, t.Keep)
		}
		deletes := c.Key == ByAge || c.Key == BySize
		found = append(found, Difference{t, c.Key, *c.Value, want, c.Key == "cleanup.policy" || t.State && deletes})
	}
	return found, nil
}

// needs reports whether a setting matters with the topic's number of copies.
func (t *Topic) needs(key string) bool {
	switch key {
	case "delete.retention.ms", "unclean.leader.election.enable": // against a replica that falls behind, and then leads
		return t.Copies > 1
	case Flush:
		return t.Copies < SafeCopies
	}
	return true
}

// weaker reports whether the actual value of a topic's setting guarantees less than the wanted value.
func weaker(key, have, want string) bool {
	switch key {
	case "cleanup.policy", "message.timestamp.type":
		return have != want
	case "unclean.leader.election.enable":
		return !strings.EqualFold(have, want)
	case "retention.ms", "retention.bytes", "delete.retention.ms", "min.insync.replicas", "max.message.bytes":
		h, err1 := strconv.ParseInt(have, 10, 64)
		n, err2 := strconv.ParseInt(want, 10, 64)
		return err1 == nil && err2 == nil && h != infinite && (n == infinite || h < n)
	case "message.timestamp.before.max.ms", "max.compaction.lag.ms", Flush:
		h, err1 := strconv.ParseInt(have, 10, 64)
		n, err2 := strconv.ParseInt(want, 10, 64)
		return err1 == nil && err2 == nil && h > n
	}
	return false
}

// infinite is the value that means "no limit" in Kafka's settings.
const infinite = -1

// Mend returns the command that changes the topic's setting to the wanted value.
func (d *Difference) Mend(brokers []string) string {
	return AlterCommand(brokers, d.Topic.Name, d.Key, d.Want)
}

// AlterCommand returns the command that changes a setting of a topic.
func AlterCommand(brokers []string, topic, key, value string) string {
	return fmt.Sprintf("kafka-configs.sh --bootstrap-server %s --alter --entity-type topics --entity-name %s --add-config %s=%s", brokers[0], topic, key, value)
}

// Ignored returns the name of the environment variable that has no effect
// because the topic exists already. It returns "" if there is no such variable.
func (d *Difference) Ignored(cfg *Config) string {
	switch {
	case d.Topic.Name != cfg.Topics.Ingestion:
	case d.Key == "retention.ms":
		return "COUNTER_INGESTION_RETENTION"
	case d.Key == "message.timestamp.type":
		return "COUNTER_EVENT_TIME"
	}
	return ""
}
