package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

const (
	perStream = 10 // hot videos that one stream follows
	// streamsWithin is how long the benchmark waits for the streams to deliver their first or their last counts.
	streamsWithin = 30 * time.Second
)

// streams is a set of clients that receive the counts of hot videos as server-sent events.
type streams struct {
	close   context.CancelFunc
	reading sync.WaitGroup

	mu     sync.Mutex                // guards the rest
	totals []map[likes.VideoID]int64 // for each stream, the newest totals that it has delivered
	delays program.Times             // the times from writing a count until its event arrives
	err    error                     // why a stream has ended early
}

// openStreams opens n streams, and waits until each has delivered the current counts.
func openStreams(ctx context.Context, url string, n int) (*streams, error) {
	ctx, cancel := context.WithCancel(ctx)
	s := &streams{close: cancel, totals: make([]map[likes.VideoID]int64, n)}
	for k := range n {
		s.totals[k] = make(map[likes.VideoID]int64)
		s.reading.Go(func() {
			if err := s.read(ctx, url, k); ctx.Err() == nil {
				s.mu.Lock()
				defer s.mu.Unlock()
				s.err = err
			}
		})
	}
	if err := s.await(func(_ int, total int64) bool { return total > 0 }); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// followed returns the index of the i-th hot video that stream k follows.
func followed(k, i int) int { return (k*perStream + i) % hot }

// read reads stream k until it ends. It always returns an error.
func (s *streams) read(ctx context.Context, url string, k int) error {
	ids := make([]string, perStream)
	for i := range ids {
		ids[i] = string(videoID(followed(k, i)))
	}
	var decoder likes.Decoder
	return probe.Stream(ctx, url, ids, func(event string, data []byte) error {
		if event != "live_counts" {
			return nil
		}
		counts, err := decoder.RunningCounts(data)
		if err != nil {
			return fmt.Errorf("read stream %d: %w", k, err)
		}
		delay := time.Since(counts.AsOf)
		s.mu.Lock()
		if _, changed := s.totals[k][counts.Video]; changed {
			s.delays = append(s.delays, delay)
		}
		s.totals[k][counts.Video] = counts.Total
		s.mu.Unlock()
		return nil
	})
}

// await waits until the predicate holds for the total of every video in every stream.
func (s *streams) await(right func(video int, total int64) bool) error {
	for end := time.Now().Add(streamsWithin); ; time.Sleep(50 * time.Millisecond) {
		wrong := 0
		s.mu.Lock()
		for k, totals := range s.totals {
			for i := range perStream {
				if video := followed(k, i); !right(video, totals[videoID(video)]) {
					wrong++
				}
			}
		}
		err := s.err
		s.mu.Unlock()
		if err != nil || wrong == 0 {
			return err
		}
		if time.Now().After(end) {
			return fmt.Errorf("after %v, the streams have still not delivered %d of the newest totals", streamsWithin, wrong)
		}
	}
}

// end waits until each stream has delivered the last totals that were published, closes the streams, and returns the
// delays of their events. The given array holds the last published total of each hot video, or 0 if that
// video's total has not changed.
func (s *streams) end(last *[hot]int64) (program.Times, error) {
	err := s.await(func(video int, total int64) bool { return last[video] == 0 || total == last[video] })
	s.close()
	s.reading.Wait()
	return s.delays, err
}
