package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/bench/internal/rig"
)

// ingestion is the processor's default name of the ingestion topic.
const ingestion = "video_clicks_ingestion"

// The benchmark sends one like per video. The timestamps of these likes begin about likesAgo before now,
// and are spread over likesSpan. So all windows that contain these likes have already ended.
const (
	likesSpan = 10 * time.Minute
	likesAgo  = time.Hour
)

// windowsPerLike is the number of final counts that result from a video's only like:
// one for each window length.
const windowsPerLike = 3

// countedWithin bounds the time until everything is published.
const countedWithin = 10 * time.Minute

// fill makes a processor count one like of each video, and returns once the last final count
// is published. It sends all likes before it starts the processor. A running processor would
// close the likes' panes too early, so some likes would be late. Those likes would be
// counted in a current window, whose counts would become final only minutes later.
func (c *counter) fill(ctx context.Context) error {
	// A processor that created the topic, and found it empty, might advance the watermark to the present.
	if err := c.Create(ctx, c.parts, rig.CreateTime, ingestion); err != nil {
		return err
	}
	if err := c.likeEach(ctx); err != nil {
		return err
	}
	// The memory is enough to count all videos in one pass, not in parts.
	return c.runUntil(ctx, "likes_final_counts_total", windowsPerLike*c.videos, "COUNTER_MEMORY_MIB=4096")
}

// runUntil starts a processor, and stops it once it is ready and a metric has reached a value.
func (c *counter) runUntil(ctx context.Context, metric string, want int, env ...string) error {
	p, err := c.Ready(ctx, c.processor, env...)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, countedWithin)
	defer cancel()
	for {
		m, err := p.Metrics(ctx)
		if err != nil {
			return err
		}
		if int(m[metric]) >= want { // the metric can be higher than expected if likes were read twice
			return c.StopAll()
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// likeEach sends a like of each video, with timestamps in ascending order.
func (c *counter) likeEach(ctx context.Context) error {
	random := rand.New(rand.NewPCG(1, 1))
	start := time.Now().Add(-likesAgo).Truncate(likesSpan)
	return c.send(ctx, c.videos, func(i int) *kgo.Record {
		return &kgo.Record{Timestamp: spread(start, i, c.videos), Value: []byte(uuid(random))}
	})
}

// spread spreads n likes evenly over likesSpan, beginning at start, and returns
// the instant of like i. The first like has i = 0.
func spread(start time.Time, i, n int) time.Time {
	return start.Add(time.Duration(float64(likesSpan) * float64(i) / float64(n)))
}

// send sends n records to the ingestion topic, and returns once all are stored.
func (c *counter) send(ctx context.Context, n int, record func(i int) *kgo.Record) error {
	return c.Load(ctx, func(send func(*kgo.Record) bool) {
		for i := 0; i < n && send(record(i)); {
			i++
		}
	}, kgo.DefaultProduceTopic(ingestion))
}

func uuid(r *rand.Rand) string {
	return fmt.Sprintf("%08x-%04x-4%03x-8%03x-%012x", r.Uint32(), r.UintN(1<<16), r.UintN(1<<12), r.UintN(1<<12), r.Uint64N(1<<48))
}

// read parses a processor's log. It finds when each COUNT partition began to count,
// and how many records the partition had restored by then.
func (r *result) read(log []byte, parts int) error {
	restored := make(map[int]int)
	counting := make(map[int]time.Duration)
	lines, err := parseLog(log)
	if err != nil {
		return err
	}
	for _, line := range lines {
		switch line.Message {
		case "restored from the changelog":
			restored[line.Partition] = line.Records
		case "counting":
			counting[line.Partition] = line.Time.Sub(r.began)
		}
	}
	if len(counting) != parts {
		return fmt.Errorf("the processor began to count in %d partitions, expected %d", len(counting), parts)
	}
	r.first, r.perSecond = math.MaxInt64, math.Inf(1)
	for p, at := range counting {
		r.first, r.last = min(r.first, at), max(r.last, at)
		r.records += restored[p]
		r.perSecond = min(r.perSecond, float64(restored[p])/at.Seconds())
	}
	return nil
}

// logLine holds the fields of a processor's log line that the measurements need.
type logLine struct {
	Time      time.Time `json:"time"`
	Message   string    `json:"msg"`
	Partition int       `json:"partition"`
	Records   int       `json:"records"`
	Took      duration  `json:"took"`
}

// duration is a duration in a log, such as "1.5s".
type duration time.Duration

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *duration) UnmarshalText(b []byte) error {
	parsed, err := time.ParseDuration(string(b))
	*d = duration(parsed)
	return err
}

func parseLog(log []byte) (lines []logLine, err error) {
	for text := range bytes.Lines(log) {
		var line logLine
		if err := json.Unmarshal(text, &line); err != nil {
			return nil, fmt.Errorf("log line %q: %w", text, err)
		}
		lines = append(lines, line)
	}
	return lines, nil
}
