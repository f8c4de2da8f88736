package schema

import (
	"fmt"
	"strconv"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/kafka/segments"
	"distributed-counter/likes"
)

// Config describes the topics as the settings define them.
type Config struct {
	Topics                likes.Topics
	IngestionPartitions   int
	RepartitionPartitions int
	OutputPartitions      [len(likes.Windows)]int
	Replication           int           // with 3 or more, min.insync.replicas is 2
	IngestionRetention    time.Duration // how long counted likes and intents stay
	CreateTime            bool          // the ingestion topic keeps its producers' timestamps
	Viewers               pairs.Config  // if they are on, there are two more topics
}

// Topic describes a topic that processors need.
type Topic struct {
	Name       string
	Setting    string // common prefix of the topic's two environment variables, *_NAME and *_PARTITIONS
	Partitions int
	Copies     int  // replicas of each partition; some settings matter only if there are several
	MayGrow    bool // the topic may have more partitions than the field Partitions states
	State      bool // the topic's records are needed, no matter how old they are
	Input      bool // the topic has what clients were promised: likes, intents or erasures
	Final      bool // the topic has final counts
	Viewers    bool // only VIEWER needs the topic, so what is wrong with it stops no other stage
	Settings   map[string]string

	Keep time.Duration // of an input: for how long counted records stay, by the settings
}

// Flush is the setting that, with the value 1, makes a broker sync each record before it confirms it. With fewer than
// [SafeCopies], a confirmed like may otherwise be in the memory of only one machine.
const Flush = "flush.messages"

// SafeCopies is the least number of copies with which a write can need two of them, although one broker is down.
const SafeCopies = 3

// repartitionSetting is the prefix of the repartition topic's settings.
const repartitionSetting = "VIDEO_EVENTS_REPARTITIONED_TOPIC"

const (
	// MaxDead is the largest size of a batch in the dead-letter topic, in bytes.
	// It has room for a record of the largest size that the ingestion topic
	// accepts by default, and for the headers with the reason.
	MaxDead = 2 << 20
	// MaxAhead is how far the time of a like may be ahead of the clock. If a like is further ahead, either the broker
	// refuses it, or the processor reports it in a metric.
	MaxAhead = 5 * time.Second
)

const (
	forever = "-1"
	delete_ = "delete"
	compact = "compact"

	// keepMarks is the delete.retention.ms of the compacted topics: how long compaction keeps tombstones, and the
	// markers of transactions that have no record left. A replica that is away for longer misses them. Once it leads,
	// erased videos are back, and a transaction may stay open forever. So this is Kafka's default, although a day's
	// markers take 70 to 140 MB in each partition of the running counts.
	keepMarks = 24 * time.Hour

	// maxAge is how old a like with its producer's timestamp may be: a year less than [retention.Trimmed].
	maxAge = 19 * 365 * 24 * time.Hour

	// compactAfter is the min.compaction.lag.ms of the compacted topics. Most of their records are written in a burst,
	// when a pane is published. Without this delay, the brokers would start to compact during the burst, and slow
	// the publication down. With the delay, they compact halfway between two publications.
	compactAfter = 30 * time.Second
)

// All returns the topics that processors create, in the order of their creation.
// Some topics get small segments. Kafka never deletes or compacts the
// active segment, so large segments would keep old records for too long.
func (c *Config) All() []Topic {
	t := c.Topics
	ingestion := map[string]string{
		"cleanup.policy":         delete_,
		"retention.ms":           retention.Trimmed,
		"retention.bytes":        forever,
		"message.timestamp.type": "LogAppendTime",
	}
	if c.CreateTime {
		ingestion["message.timestamp.type"] = "CreateTime"
		ingestion["message.timestamp.after.max.ms"] = ms(MaxAhead) // the broker refuses likes from the future
		// Kafka's retention uses the producers' timestamps, so a like from 1970 would expire before it is counted.
		ingestion["message.timestamp.before.max.ms"] = ms(maxAge)
	}
	specs := []Topic{
		{Name: t.Positions, Setting: "VIDEO_EVENTS_INGESTION_TOPIC", Partitions: c.IngestionPartitions,
			MayGrow: true, State: true, Settings: map[string]string{
				"cleanup.policy": delete_, "retention.ms": forever, "retention.bytes": forever,
				"segment.bytes":          size(1 << 20),
				"message.timestamp.type": "LogAppendTime"}}, // so that processors can read the brokers' clock
		{Name: t.Repartition, Setting: repartitionSetting, Partitions: c.RepartitionPartitions,
			MayGrow: true, State: true, Settings: map[string]string{
				"cleanup.policy": delete_, "retention.ms": forever, "retention.bytes": forever,
				"segment.bytes": size(64 << 20)}},
		{Name: t.Changelog, Setting: repartitionSetting, Partitions: c.RepartitionPartitions,
			MayGrow: true, State: true, Settings: map[string]string{
				"cleanup.policy": compact, "segment.bytes": size(64 << 20),
				"min.cleanable.dirty.ratio": "0.3", "delete.retention.ms": ms(keepMarks),
				"min.compaction.lag.ms": ms(compactAfter), "message.timestamp.type": "LogAppendTime"}},
		{Name: t.Live, Setting: "VIDEO_LIKES_LIVE_TOPIC", Partitions: c.RepartitionPartitions, MayGrow: true,
			Settings: map[string]string{
				"cleanup.policy": compact, "min.cleanable.dirty.ratio": "0.1",
				"segment.bytes": size(16 << 20), "segment.ms": ms(segments.RollAfter),
				"min.compaction.lag.ms": ms(compactAfter), "delete.retention.ms": ms(keepMarks)}},
		{Name: t.Dead, Setting: "VIDEO_CLICKS_DEAD_TOPIC", Partitions: 1, MayGrow: true,
			Settings: map[string]string{
				"cleanup.policy": delete_, "retention.ms": ms(14 * 24 * time.Hour),
				"max.message.bytes": size(MaxDead)}},
	}
	for i, w := range likes.Windows {
		specs = append(specs, Topic{
			Name: t.Aggregations[i], Setting: fmt.Sprintf("LIKES_%d_MIN_AGGREGATION_TOPIC", w.Panes),
			Partitions: c.OutputPartitions[i], Final: true,
			Settings: map[string]string{
				"cleanup.policy": delete_, "retention.ms": ms(7 * 24 * time.Hour), "retention.bytes": forever},
		})
	}
	if c.Viewers.On {
		specs = append(specs, c.viewerTopics()...)
	}
	// The ingestion topic is the last to be created, so that no like is
	// accepted before it can be counted.
	specs = append(specs, Topic{
		Name: t.Ingestion, Setting: "VIDEO_EVENTS_INGESTION_TOPIC", Partitions: c.IngestionPartitions,
		MayGrow: true, Input: true, Settings: ingestion,
	})
	for i := range specs {
		if specs[i].Input {
			specs[i].Keep = c.IngestionRetention
		}
		specs[i].setCopies(c.Replication)
	}
	return specs
}

// Erasures returns the topic of requests to erase videos. The eraser creates it, and deletes its records.
func Erasures(names likes.Topics, copies int) Topic {
	t := Topic{Name: names.Erasures, Partitions: 1, Input: true, Settings: map[string]string{
		"cleanup.policy": delete_, "retention.ms": forever, "retention.bytes": forever,
		"message.timestamp.type": "LogAppendTime",
	}}
	t.setCopies(copies)
	return t
}

// setCopies sets the number of copies, and the settings that keep acknowledged records with that number.
func (t *Topic) setCopies(n int) {
	t.Copies = max(n, 1)
	t.Settings["unclean.leader.election.enable"] = "false" // Apache Kafka's default, but not Amazon MSK's
	if t.Input && t.Copies < SafeCopies {
		t.Settings[Flush] = "1"
	}
	if t.Copies >= SafeCopies {
		t.Settings["min.insync.replicas"] = "2"
	}
}

// viewerTopics returns the topic of viewers' likes, and that of their intents. Their segments are closed every hour,
// so that the records of an erased viewer disappear in a known time.
func (c *Config) viewerTopics() []Topic {
	v := &c.Viewers
	return []Topic{
		{Name: v.Pairs, Setting: "VIEWER_LIKES_TOPIC", Partitions: v.Partitions, Viewers: true, State: true,
			Settings: map[string]string{
				"cleanup.policy": compact, "segment.bytes": size(256 << 20), "segment.ms": ms(time.Hour),
				"min.compaction.lag.ms":  ms(time.Hour), // the audit reads the records of single transactions
				"max.compaction.lag.ms":  ms(24 * time.Hour),
				"delete.retention.ms":    ms(7 * 24 * time.Hour), // a store that is three days old is still used
				"message.timestamp.type": "LogAppendTime"}},
		{Name: v.Intents, Setting: "VIEWER_INTENTS_TOPIC", Partitions: v.Partitions, Viewers: true, Input: true,
			Settings: map[string]string{
				"cleanup.policy": delete_, "retention.ms": retention.Trimmed, "retention.bytes": forever,
				"segment.ms": ms(time.Hour), "message.timestamp.type": "LogAppendTime"}},
	}
}

func ms(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
func size(n int) string         { return strconv.Itoa(n) }
