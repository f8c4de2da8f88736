package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/program"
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
	if err := c.createIngestion(ctx); err != nil {
		return err
	}
	if err := c.likeEach(ctx); err != nil {
		return err
	}
	filling := *c
	filling.env = []string{"COUNTER_MEMORY_MIB=4096"} // enough to count all videos in one pass, not in parts
	return filling.whileRunning(ctx, func(p *program.Program) error {
		return await(ctx, p, "likes_final_counts_total", windowsPerLike*c.videos)
	})
}

// createIngestion creates the ingestion topic, instead of leaving that to a processor. A processor that finds the
// topic empty might advance the watermark to the present. The likes are an hour old, so all would then be late.
func (c *counter) createIngestion(ctx context.Context) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.broker))
	if err != nil {
		return err
	}
	defer cl.Close()
	settings := map[string]*string{"message.timestamp.type": new("CreateTime")}
	if _, err := kadm.NewClient(cl).CreateTopic(ctx, int32(c.parts), 1, settings, ingestion); err != nil {
		return fmt.Errorf("create %s: %w", ingestion, err)
	}
	return nil
}

// whileRunning starts a processor, calls f once it is ready, and stops it.
func (c *counter) whileRunning(ctx context.Context, f func(*program.Program) error) (err error) {
	p, err := c.start(ctx)
	if err != nil {
		return err
	}
	defer func() {
		_, stopped := p.Stop()
		err = errors.Join(err, stopped)
	}()
	if _, err := p.Ready(ctx); err != nil {
		return err
	}
	return f(p)
}

// await waits until a metric of the processor has reached a value.
func await(ctx context.Context, p *program.Program, metric string, want int) error {
	ctx, cancel := context.WithTimeout(ctx, countedWithin)
	defer cancel()
	for {
		m, err := p.Metrics(ctx)
		if err != nil {
			return err
		}
		if int(m[metric]) >= want { // the metric can be higher than expected if likes were read twice
			return nil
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
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.broker), kgo.DefaultProduceTopic(ingestion),
		kgo.UnknownTopicRetries(-1), // the topic is new
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.MaxBufferedRecords(200_000))
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer cl.Close()
	var mu sync.Mutex // guards failed
	var failed error
	for i := range n {
		cl.Produce(ctx, record(i), func(_ *kgo.Record, err error) {
			if err != nil {
				mu.Lock()
				defer mu.Unlock()
				failed = err
			}
		})
	}
	if err := cl.Flush(ctx); err != nil {
		return fmt.Errorf("send likes: %w", err)
	}
	mu.Lock()
	defer mu.Unlock()
	if failed != nil {
		return fmt.Errorf("send likes: %w", failed)
	}
	return nil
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

// duration is a duration in a log: a text such as "1.5s" or, in logs of older
// processors, a number of nanoseconds.
type duration time.Duration

// UnmarshalJSON implements json.Unmarshaler.
func (d *duration) UnmarshalJSON(b []byte) error {
	if b[0] != '"' {
		return json.Unmarshal(b, (*time.Duration)(d))
	}
	parsed, err := time.ParseDuration(string(bytes.Trim(b, `"`)))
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
