// Package retention says who deletes old likes and intents. Kafka deletes by age, also what nobody has read. So
// processors trim these topics instead: they delete only what is counted.
package retention

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Trimmed is the retention.ms that marks a topic which processors trim: twenty years. It is not -1, which an operator
// may have chosen to keep all likes. A shorter value leaves the deleting to Kafka. See also [Mark].
const Trimmed = "631152000000"

// Setting says how long counted records stay in such a topic. Processors note its value in their offsets.
const Setting = "COUNTER_INGESTION_RETENTION"

// TrimInterval returns the time between two trims, if counted records are kept for the given time. Trims are rare,
// so that they seldom overtake a reader of the whole topic.
func TrimInterval(keep time.Duration) time.Duration { return min(keep/24, time.Hour) }

// Of returns a topic's retention.ms, or "" if the settings lack it.
func Of(configs kadm.ResourceConfigs, topic string) string {
	described, _ := configs.On(topic, nil)
	for _, c := range described.Configs {
		if c.Key == "retention.ms" {
			return c.MaybeValue()
		}
	}
	return ""
}

// Expires reports whether Kafka itself deletes records under a retention.ms, and at which age.
func Expires(retentionMS string) (time.Duration, bool) {
	ms, err := strconv.ParseInt(retentionMS, 10, 64)
	if err != nil || ms < 0 || ms >= trimmedMS {
		return 0, false
	}
	return time.Duration(ms) * time.Millisecond, true
}
