package settings

import (
	"fmt"
	"strings"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// Bounds and defaults of names in Kafka.
const (
	longestTopic    = 249
	longestSuffixed = longestTopic - len("-changelog") // leaves room for the suffix that forms an internal topic's name
	longestGroup    = 200
	defaultGroup    = "distirbuted-video-clicks-counter"
)

// applyPrefix puts COUNTER_PREFIX before the names of the group and the topics. All other names, transactional ids
// included, begin with one of these.
func applyPrefix(s *Settings) (faults []error) {
	if s.Prefix == "" {
		return nil
	}
	t, usual := &s.Topics, likes.DefaultTopics()
	for _, n := range []struct {
		setting string
		name    *string
		usual   string
		longest int
	}{
		{"KAFKA_GROUP_ID_FOR_WORKER", &s.Group, defaultGroup, longestGroup},
		{"VIDEO_EVENTS_INGESTION_TOPIC_NAME", &t.Ingestion, usual.Ingestion, longestSuffixed},
		{"VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME", &t.Repartition, usual.Repartition, longestSuffixed},
		{"LIKES_1_MIN_AGGREGATION_TOPIC_NAME", &t.Aggregations[0], usual.Aggregations[0], longestTopic},
		{"LIKES_5_MIN_AGGREGATION_TOPIC_NAME", &t.Aggregations[1], usual.Aggregations[1], longestTopic},
		{"LIKES_10_MIN_AGGREGATION_TOPIC_NAME", &t.Aggregations[2], usual.Aggregations[2], longestTopic},
		{"VIDEO_LIKES_LIVE_TOPIC_NAME", &t.Live, usual.Live, longestTopic},
		{"VIDEO_CLICKS_DEAD_TOPIC_NAME", &t.Dead, usual.Dead, longestTopic},
		{"VIEWER_INTENTS_TOPIC_NAME", &s.Viewers.Intents, pairs.DefaultIntents, longestTopic},
		{"VIEWER_LIKES_TOPIC_NAME", &s.Viewers.Pairs, pairs.DefaultPairs, longestSuffixed},
	} {
		// Logs and Kafka's tools show full names. Prefixing one again would start a fleet without its totals.
		if rest, twice := strings.CutPrefix(*n.name, s.Prefix); twice && *n.name != n.usual {
			faults = append(faults, fmt.Errorf(
				"%s is %q: expected a name that does not begin with COUNTER_PREFIX, which is put before it: set it to %q",
				n.setting, clip(*n.name), rest))
		} else if room := n.longest - len(s.Prefix); len(*n.name) > room {
			faults = append(faults, fmt.Errorf("%s is %q: expected at most %d bytes, because COUNTER_PREFIX is put before it",
				n.setting, clip(*n.name), room))
		}
		*n.name = s.Prefix + *n.name
	}
	return faults
}
