// Package offsetmeta has what processors tell each other, and operators, in the metadata of their groups' offsets.
// That is a place which every stage has, which needs no further permission, and which can be read before anything is
// fenced. [Offset] has the format.
package offsetmeta

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// A Name is the place of a name in a [Fleet].
type Name int

// The names of a fleet. The last two are empty if viewers are off.
const (
	Group Name = iota
	Ingestion
	Repartition
	Live
	Finals1
	Finals5
	Finals10
	Intents
	Likes
	names
)

// Setting returns the setting that gives the name.
func (n Name) Setting() string {
	return [names]string{
		"KAFKA_GROUP_ID_FOR_WORKER", "VIDEO_EVENTS_INGESTION_TOPIC_NAME", "VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME",
		"VIDEO_LIKES_LIVE_TOPIC_NAME", "LIKES_1_MIN_AGGREGATION_TOPIC_NAME", "LIKES_5_MIN_AGGREGATION_TOPIC_NAME",
		"LIKES_10_MIN_AGGREGATION_TOPIC_NAME", "VIEWER_INTENTS_TOPIC_NAME", "VIEWER_LIKES_TOPIC_NAME",
	}[n]
}

// Fleet holds the names that make a fleet on its cluster. The offset of partition 0 of each stage has them.
type Fleet [names]string

// NewFleet returns the names in some settings.
func NewFleet(group string, t likes.Topics, v pairs.Config) Fleet {
	f := Fleet{group, t.Ingestion, t.Repartition, t.Live, t.Aggregations[0], t.Aggregations[1], t.Aggregations[2]}
	if v.On {
		f[Intents], f[Likes] = v.Intents, v.Pairs
	}
	return f
}

// Shares reports whether two fleets have a topic in common.
func (f Fleet) Shares(other Fleet) bool {
	return slices.ContainsFunc(f[Ingestion:], func(topic string) bool {
		return topic != "" && slices.Contains(other[Ingestion:], topic)
	})
}

// Fingerprint returns a text that tells secrets apart, but is too short to find one by.
func Fingerprint(secret string) string {
	return fmt.Sprintf("#%.2x", sha256.Sum256([]byte("fingerprint\x00"+secret)))
}
