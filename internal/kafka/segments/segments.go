// Package segments finds out whether Kafka piles up the segments of a compacted topic.
//
// Kafka joins segments only when it compacts, and by default it compacts only once enough of a partition is new. With
// many videos and few likes, that takes months. Each segment keeps a file open, and a broker ends when it has no more.
// An existing topic of running counts may be set to begin a segment every minute.
package segments

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/features"
)

const (
	// RollAfter is the segment.ms of the running counts. On a busy site, segment.bytes closes a segment much sooner.
	RollAfter = 24 * time.Hour

	shortestRoll = time.Hour
	longestLag   = 7 * 24 * time.Hour // of compaction; it bounds the segments, however short they are
)

// Check returns a weakness if a topic's segments may pile up, or else nil. It also returns nil if Kafka does not
// answer, and for the embedded broker, which closes segments only by size.
func Check(ctx context.Context, admin *kadm.Client, topic, broker string) *features.Weakness {
	described, err := admin.DescribeTopicConfigs(ctx, topic)
	if err != nil || len(described) == 0 {
		return nil
	}
	roll, hasRoll := millis(described[0], "segment.ms")
	lag, hasLag := millis(described[0], "max.compaction.lag.ms")
	isBounded := hasLag && lag <= longestLag.Milliseconds()
	if !hasRoll || roll >= shortestRoll.Milliseconds() || isBounded {
		return nil
	}
	if cluster, err := admin.BrokerMetadata(ctx); err != nil || strings.HasPrefix(cluster.Cluster, "embedded") {
		return nil
	}
	// A longer segment.ms alone would leave the segments that exist.
	return &features.Weakness{
		What: fmt.Sprintf("topic %s has segment.ms=%d, so with many videos and few likes, its segments pile up until "+
			"the brokers run out of open files", topic, roll),
		Remedy: fmt.Sprintf("kafka-configs.sh --bootstrap-server %s --alter --entity-type topics --entity-name %s "+
			"--add-config segment.ms=%d,max.compaction.lag.ms=%d",
			broker, topic, RollAfter.Milliseconds(), longestLag.Milliseconds()),
	}
}

// millis returns the number in a setting, and whether the brokers have reported one.
func millis(topic kadm.ResourceConfig, key string) (int64, bool) {
	for _, c := range topic.Configs {
		if c.Key == key {
			ms, err := strconv.ParseInt(c.MaybeValue(), 10, 64)
			return ms, err == nil
		}
	}
	return 0, false
}
