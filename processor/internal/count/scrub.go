package count

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

const (
	// scrubAfter is the time from a takeover to the first round of a scrub. It is also
	// the time until a scrub tries again after an error.
	scrubAfter = time.Minute
	// scrubBytes is how much a scrub asks for at once. The broker still sends at least one whole batch.
	scrubBytes = 64 << 10
	// After each response from a broker, all scrubs of the process pause for scrubPause, plus
	// scrubRecordPause for each record in the response.
	scrubPause       = time.Second
	scrubRecordPause = time.Millisecond
	// scrubMemory limits the memory for the decompressed batches of one response: see [fetch.Memory].
	scrubMemory = 1 << 20
	// A scrub collects the videos whose last record has no counts. Once it has maxScrubVideos of them,
	// it hands them to its task, even if the round has not ended.
	maxScrubVideos = 10_000
)

// scrub slowly reads a partition of the changelog from its start to its end, again and again.
// Without a scrub, old records would be read only when a store is rebuilt from nothing. By then, there might
// be no store left from which to repair damaged records. See package recovery.
//
// It outlasts the attempts of its task, since a round may take longer than the time between two erasures.
type scrub struct {
	t        *countTask
	requests fetch.Requests
	replaced chan map[string]bool // sends videos to the task, which writes their counts again
	videos   map[string]bool      // as in [changelogRepair], for the records read so far
	next     int64                // offset of the next record to check; -1 before a round
	end      int64                // the round ends at this offset
	damaged  bool                 // the next record to check is damaged, so a restore would stop there
	due      time.Time            // when it goes on
	resumed  bool                 // the task has begun again since the field end was set
}

// startScrub starts or resumes the scrub of the task's partition. The channel delivers videos whose
// last record has no counts. The returned function stops the scrub, and waits until it has ended.
func (t *countTask) startScrub(ctx context.Context) (replaced <-chan map[string]bool, stop func()) {
	if t.scrub == nil {
		t.scrub = &scrub{
			t: t, replaced: make(chan map[string]bool), videos: make(map[string]bool), next: -1,
			due: time.Now().Add(scrubAfter),
		}
	}
	s := t.scrub
	s.requests = t.Kafka.Reader.Requests(health.TopicPartition{Topic: t.Topics.Changelog, Partition: t.Partition})
	s.resumed = true
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { s.run(ctx) })
	return s.replaced, func() { cancel(); running.Wait() }
}

func (s *scrub) run(ctx context.Context) {
	if s.damaged {
		s.t.Metrics.DamagedChangelogs.Inc()
	}
	defer func() {
		if s.damaged {
			s.t.Metrics.DamagedChangelogs.Dec() // the task may end here
		}
	}()
	for wait.Sleep(ctx, time.Until(s.due)) {
		pause := scrubAfter
		var damage *health.HoldError
		switch err := s.round(ctx); {
		case err == nil:
			s.t.Metrics.Scrubs.Inc()
			s.next, pause = -1, every.Scrub
		case ctx.Err() != nil:
			return
		case errors.As(err, &damage):
			if !s.damaged {
				s.damaged = true
				s.t.Metrics.DamagedChangelogs.Inc()
				s.t.Log.Error("a restore would fail because part of the changelog cannot be read: counting goes on; keep the stores until the changelog is repaired",
					"topic", s.requests.At.Topic, "err", err)
			}
		case errors.Is(err, kerr.OffsetOutOfRange):
			s.next = -1
		default:
			s.t.Log.Debug("cannot scrub the changelog", "err", err) // the task itself warns of trouble with Kafka
		}
		s.due = time.Now().Add(pause)
	}
}

// round begins or continues a round. At a record that would stop a restore, it returns a
// [health.HoldError], and the next call reads that record again. The end of a round is fixed when
// the round begins, since the changelog may grow faster than the scrub reads.
func (s *scrub) round(ctx context.Context) error {
	if s.next < 0 {
		clear(s.videos)
		if err := s.setEnd(ctx); err != nil {
			return err
		}
	}
	next, leader, err := s.requests.Locate(ctx, s.next, window.NoEpoch)
	if err != nil {
		return err
	}
	for s.next = next; s.next < s.end; {
		if err := s.step(ctx, leader); err != nil {
			return err
		}
		if len(s.videos) >= maxScrubVideos {
			s.handOver(ctx)
		}
	}
	if len(s.videos) > 0 && s.resumed { // they may have been erased beyond the round's end
		if err := s.setEnd(ctx); err != nil {
			return err
		}
		return s.round(ctx)
	}
	s.handOver(ctx)
	return ctx.Err()
}

// setEnd lets the round end where the changelog ends now.
func (s *scrub) setEnd(ctx context.Context) error {
	end, err := s.t.Offset(ctx, fetch.AtStable, s.requests.At.Topic)
	if err == nil {
		s.end, s.resumed = end, false
	}
	return err
}

// step waits for its turn, checks the next records, and pauses.
func (s *scrub) step(ctx context.Context, leader fetch.Source) error {
	select {
	case s.t.stage.scrubTurn <- struct{}{}:
		defer func() { <-s.t.stage.scrubTurn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	from := s.next
	records, err := s.read(ctx, leader)
	if s.damaged && s.next > from {
		s.damaged = false
		s.t.Metrics.DamagedChangelogs.Dec()
		s.t.Log.Info("the changelog can be read again", "topic", s.requests.At.Topic, "offset", from)
	}
	if !wait.Sleep(ctx, scrubPause+time.Duration(records)*scrubRecordPause) {
		return ctx.Err()
	}
	return err
}

// read checks the records of one response, and returns their number.
func (s *scrub) read(ctx context.Context, leader fetch.Source) (records int, err error) {
	topic := s.requests.At.Topic
	memory := s.t.Kafka.Reader.Memory.Separate(scrubMemory)
	f, after, err := s.requests.ReadStretch(ctx, leader, s.next, scrubBytes, memory)
	switch {
	case errors.Is(err, kerr.CorruptMessage):
		return 0, s.t.DamagedAt(topic, s.t.Partition, s.next, err)
	case err != nil && !errors.Is(err, fetch.ErrNoMemory):
		return 0, err
	case f.Unreadable != nil && !f.Unreadable.Intact:
		return 0, s.t.DamagedAt(topic, s.t.Partition, f.Unreadable.First, f.Unreadable.Reason)
	case after == s.next:
		// Kafka has lost the end of the changelog since the round began.
		return 0, fmt.Errorf("no record at offset %d: %w", after, kerr.OffsetOutOfRange)
	}
	for _, rec := range f.Records {
		if err := s.check(rec); err != nil {
			s.next = rec.Offset
			return len(f.Records), err
		}
	}
	s.next = after
	return len(f.Records), nil
}

// check returns a [health.HoldError] if a restore would stop at a record. It notes the videos whose
// last record has no counts. It ignores foreign records whose key is not a video id: they do no
// harm, and the task reported them when they were written.
func (s *scrub) check(rec *kgo.Record) error {
	var err error
	_, erased := schema.ErasedUntil(rec)
	switch {
	case rec.Attrs.IsControl():
	case string(rec.Key) == string(task.PositionKey):
		_, err = window.ParsePosition(rec.Value)
	case likes.CheckVideoID(rec.Key) != nil:
	case schema.IsNoCounts(rec):
		s.videos[string(rec.Key)] = false
	case erased:
		delete(s.videos, string(rec.Key))
	default:
		if _, err = window.ParseVideo(rec.Value); err != nil {
			s.videos[string(rec.Key)] = true
		} else {
			delete(s.videos, string(rec.Key))
		}
	}
	if err != nil && task.IsOurValue(rec.Value) {
		return s.t.UnknownRecord(rec, err)
	}
	return nil
}

// handOver gives the task the videos whose last record had no counts. A video may have received a
// newer record in the meantime. That does no harm, because the task writes the video's current counts.
func (s *scrub) handOver(ctx context.Context) {
	foreign := 0
	for _, is := range s.videos {
		if is {
			foreign++
		}
	}
	if foreign > 0 {
		s.t.Metrics.PassedOver.WithLabelValues(s.requests.At.Topic).Add(float64(foreign))
		s.t.Log.Warn("another program has replaced counts in the changelog: writing them again from the store",
			"topic", s.requests.At.Topic, "videos", foreign)
	}
	select {
	case s.replaced <- s.videos:
		s.videos = make(map[string]bool)
	case <-ctx.Done():
	}
}
