package schema

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/retention"
)

// The settings by which Kafka deletes a topic's records, whether or not anybody has read them.
const (
	ByAge  = "retention.ms"
	BySize = "retention.bytes"
)

// Protections returns the settings that processors change in an existing topic with the given number of copies, so
// that Kafka keeps what was acknowledged. They replace what the topic merely inherits from the brokers. A value of the
// topic's own is the operator's choice, unless it is the retention that releases before 0.15.0 gave to the topic.
func (t *Topic) Protections(described []kadm.Config, copies int) map[string]string {
	changes := make(map[string]string)
	ms, inheritsAge := valueOf(described, ByAge)
	age, expires := retention.Expires(ms)
	if t.Input && expires && (inheritsAge || age == t.Keep) {
		changes[ByAge] = retention.Mark(age, t.Keep)
	}
	// If the brokers limit topics by their size alone, nothing else would bound this one.
	_, inheritsSize := valueOf(described, BySize)
	if (t.Input || t.Final) && inheritsSize && SizeLimit(described) >= 0 && (expires || !inheritsAge) {
		changes[BySize] = forever
	}
	if flush, inherits := valueOf(described, Flush); t.Input && copies < SafeCopies && inherits && flush != "1" {
		changes[Flush] = "1"
	}
	return changes
}

// SizeLimit returns a topic's retention.bytes, or -1 if it has no limit or the brokers do not state one.
func SizeLimit(described []kadm.Config) int64 {
	value, _ := valueOf(described, BySize)
	bytes, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return infinite
	}
	return max(bytes, infinite)
}

// valueOf returns "" and false for a setting that the brokers do not state.
func valueOf(described []kadm.Config, key string) (value string, inherited bool) {
	i := slices.IndexFunc(described, func(c kadm.Config) bool { return c.Key == key })
	if i < 0 {
		return "", false
	}
	return described[i].MaybeValue(), described[i].Source != kmsg.ConfigSourceDynamicTopicConfig
}
