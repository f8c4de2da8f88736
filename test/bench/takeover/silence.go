//go:build unix

package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/probe"
)

// partitions is the number of partitions of the ingestion topic and of the
// repartition topic. Processors create both topics with this number by default.
const partitions = 3

// lateAfter is how long a final count may take, from the end of its window, before it
// is considered late. A final count usually takes seven seconds: the grace plus COUNTER_IDLE_AFTER.
const lateAfter = 10 * time.Second

// silence finds out for how long a video had no running count, and which final counts
// were late.
type silence struct {
	videos [][]string // videos[i][j] is liked through ingestion partition i and counted in repartition partition j

	mu   sync.Mutex // guards the rest
	last map[string]time.Time
	most time.Duration      // the longest silence in the current measurement
	late map[time.Time]bool // ends of the windows whose final counts were late in the current measurement
}

func newSilence() *silence {
	s := &silence{last: make(map[string]time.Time), late: make(map[time.Time]bool)}
	for from := range partitions {
		var videos []string
		for n := 0; len(videos) < partitions; n++ {
			if v := fmt.Sprintf("video-%d-%d", from, n); likes.Partition([]byte(v), partitions) == len(videos) {
				videos = append(videos, v)
			}
		}
		s.videos = append(s.videos, videos)
	}
	return s
}

// complete reports whether each video has had a running count.
func (s *silence) complete() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.last) == partitions*partitions
}

// begin begins a new measurement.
func (s *silence) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.most, s.late = 0, make(map[time.Time]bool)
}

// longest returns the longest silence of a video since the last call of
// [silence.begin], and the number of windows with late final counts. A silence
// that has not ended yet is included, with its length so far.
func (s *silence) longest() (time.Duration, int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, at := range s.last {
		s.most = max(s.most, time.Since(at))
	}
	return s.most, len(s.late)
}

const finals = "video_aggregations_1"

// see notes a running count or a final count.
func (s *silence) see(r *kgo.Record, now time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Topic == finals {
		if f, err := likes.ParseFinal(r.Value); err == nil && now.Sub(f.End) > lateAfter {
			s.late[f.End] = true
		}
		return nil
	}
	if at, known := s.last[string(r.Key)]; known {
		s.most = max(s.most, now.Sub(at))
	}
	s.last[string(r.Key)] = now
	return nil
}

// sendLikes sends a like to each video in turn, at the rate of the options, until ctx is done.
func sendLikes(ctx context.Context, o options, videos [][]string) error {
	cl, err := o.NewClient(kgo.DefaultProduceTopic("video_clicks_ingestion"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.UnknownTopicRetries(-1)) // the broker may not have learned of the new topic yet
	if err != nil {
		return err
	}
	defer cl.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	sent := 0
	probe.Pace(ctx, o.rate, func() {
		from := sent % partitions
		r := &kgo.Record{Partition: int32(from), Value: []byte(videos[from][sent/partitions%partitions])}
		sent++
		cl.Produce(ctx, r, func(_ *kgo.Record, err error) {
			if err != nil && ctx.Err() == nil {
				fail(fmt.Errorf("send a like: %w", err))
			}
		})
	})
	return context.Cause(ctx)
}

// coordinator returns the broker that coordinates the PARTITION stage's consumer group.
func coordinator(ctx context.Context, o options) (int32, error) {
	cl, err := o.NewClient() // a new one, which remembers no earlier coordinator
	if err != nil {
		return 0, err
	}
	defer cl.Close()
	const group = "distirbuted-video-clicks-counter"
	found := kadm.NewClient(cl).FindGroupCoordinators(ctx, group)
	c := found[group]
	if c.Err != nil {
		return 0, fmt.Errorf("find the coordinator of group %s: %w", group, c.Err)
	}
	return c.NodeID, nil
}
