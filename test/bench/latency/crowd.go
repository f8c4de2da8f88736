package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
)

// finals lists the topics that hold final counts.
var finals = []string{"video_aggregations_1", "video_aggregations_5", "video_aggregations_10"}

// crowd holds the many videos that each get one like in a run with the flag -pane.
// It also holds statistics about these videos' records in the output topics.
type crowd struct {
	mu         sync.Mutex // guards the fields below
	rows       map[string]*rows
	silence    []silence
	running    rows
	hasRunning []bool // by index, whether a video has a running count
	lastLive   map[int32]time.Time
}

// rows holds the number of records that one topic has for the crowd's videos,
// and the times at which the first and the last of these records were read.
type rows struct {
	n           int
	first, last time.Time
}

func (r *rows) add(at time.Time) {
	if r.n++; r.n == 1 {
		r.first = at
	}
	r.last = at
}

// silence is an interval in which no running count came from a partition.
type silence struct {
	until time.Time
	took  time.Duration
}

func newCrowd(videos int) *crowd {
	c := &crowd{rows: make(map[string]*rows), hasRunning: make([]bool, videos),
		lastLive: make(map[int32]time.Time)}
	for _, topic := range finals {
		c.rows[topic] = new(rows)
	}
	return c
}

// see notes a record of any output topic.
func (c *crowd) see(r *kgo.Record, at time.Time) error {
	video, ours := indexOf(r.Key, ofTheMany)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case r.Topic == live:
		if last, known := c.lastLive[r.Partition]; known && at.After(last) {
			c.silence = append(c.silence, silence{at, at.Sub(last)})
		}
		c.lastLive[r.Partition] = at
		// Note only the first running count of each video. A processor that is short of memory counts in
		// several passes, and may publish a running count twice.
		if ours && !c.hasRunning[video] {
			c.hasRunning[video] = true
			c.running.add(at)
		}
	case ours:
		c.rows[r.Topic].add(at)
	}
	return nil
}

// of returns the statistics of the crowd's records that have been read from the given topic so far.
func (c *crowd) of(topic string) rows {
	c.mu.Lock()
	defer c.mu.Unlock()
	if topic == live {
		return c.running
	}
	return *c.rows[topic]
}

// silent returns the length of the longest silence that overlaps the given
// interval. It considers the silences of all partitions.
func (c *crowd) silent(from, to time.Time) (longest time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.silence {
		if s.until.After(from) && s.until.Add(-s.took).Before(to) {
			longest = max(longest, s.took)
		}
	}
	return longest
}

// wait waits until all final and running counts are published.
func (c *crowd) wait(ctx context.Context, many int) error {
	deadline := time.Now().Add(publishedWithin)
	for {
		missing := 0
		for _, topic := range append([]string{live}, finals...) {
			n := c.of(topic).n
			if n > many {
				return fmt.Errorf("%s has %d records more than expected", topic, n-many)
			}
			missing += many - n
		}
		switch {
		case missing == 0:
			return nil
		case time.Now().After(deadline):
			return fmt.Errorf("%d final or running counts are still not published after %v", missing, publishedWithin)
		}
		if !wait.Sleep(ctx, 100*time.Millisecond) {
			return context.Cause(ctx)
		}
	}
}
