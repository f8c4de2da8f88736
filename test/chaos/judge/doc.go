// Package judge follows a running counter through its topics and decides
// whether it counted every like exactly once. It reads the committed records of
// each partition in order, as they appear. It also reads the log of the API's answers.
// The judge recounts everything twice, once from the repartition topic and once from the
// likes themselves, and compares both results with what was published.
//
// These are the invariants, in terms of records:
//
//	I1  the final counts equal the acknowledged likes, however often each was sent;
//	    a like that was never acknowledged counts at most once
//	I2  a ten-minute count equals both the sum of its ten one-minute counts and
//	    the sum of its two five-minute counts
//	I3  at most one final record per video and window
//	I4  no final record comes before its window and the grace have ended; while all
//	    tasks run, each final record comes within a fixed time after the end of the grace
//	I5  the final counts equal both the recount of the repartition topic and the recount of
//	    the likes; the changelog and the last running counts agree with the final counts
//	I6  bad records and unreadable batches become dead letters, byte for byte;
//	    nothing else becomes a dead letter
//	owner  in each partition that belongs to one task, no former owner writes
//	    once the next owner has written
//	pairs  if viewers are on: at each position of VIEWER, its sums of a video equal the video's
//	    pairs; the pairs, and the sums of each pane, are those that the intents call for;
//	    at the end, the viewers' share of each total equals the video's pairs
package judge

import (
	"time"

	"distributed-counter/internal/format/record"
)

// Topics holds the names of the topics.
type Topics struct {
	Ingestion, Repartition, Positions, Changelog, Live, Dead string
	Finals                                                   [len(windows)]string
	Intents, Pairs                                           string // empty if viewers are off
}

// DefaultTopics returns the processor's default topic names.
func DefaultTopics() Topics {
	return Topics{
		Ingestion:   "video_clicks_ingestion",
		Repartition: "video_clicks_partitioned",
		Positions:   "video_clicks_ingestion-positions",
		Changelog:   "video_clicks_partitioned-changelog",
		Live:        "video_likes_live",
		Dead:        "video_clicks_dead",
		Finals:      [...]string{"video_aggregations_1", "video_aggregations_5", "video_aggregations_10"},
	}
}

// WithViewers adds the default names of the topics of viewers.
func (t Topics) WithViewers() Topics {
	t.Intents, t.Pairs = "viewer_intents", "viewer_likes"
	return t
}

// All returns all names.
func (t Topics) All() []string {
	all := append(t.Finals[:], t.Ingestion, t.Repartition, t.Positions, t.Changelog, t.Live, t.Dead)
	if t.Intents != "" {
		all = append(all, t.Intents, t.Pairs)
	}
	return all
}

// windows holds the types of the final counts and their lengths in panes, in
// the order of Topics.Finals.
var windows = [...]struct {
	name  string
	panes int64
}{{"1min", 1}, {"5min", 5}, {"10min", 10}}

// Config describes how the counter was configured, and the time limits that its
// output must meet.
type Config struct {
	Topics                Topics
	Pane                  time.Duration
	Grace                 time.Duration
	Idle                  time.Duration // COUNTER_IDLE_AFTER
	Slack                 time.Duration // a window must be final at most Grace + Idle + Slack after its end
	IngestionPartitions   int
	RepartitionPartitions int
	ViewerPartitions      int // 0 if viewers are off
}

func (c *Config) hasViewers() bool { return c.ViewerPartitions > 0 }

func (c *Config) ms() int64 { return c.Pane.Milliseconds() }

func (c *Config) start(pane int64) time.Time { return time.UnixMilli(pane * c.ms()).UTC() }

func (c *Config) owner(video string) int { return record.Partition(video, c.RepartitionPartitions) }
