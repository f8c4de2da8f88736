package status

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/processor/window"
)

// tail is how many offsets are read from the end of the repartition topic. They cover some seconds.
const tail = 400

// progress reads the newest records of the internal topics, to find out how far counting has come, and
// whether it can go on. It does not depend on a processor being alive.
func (f observer) progress(ctx context.Context, s *sight) error {
	s.published, s.watermarks = make(map[int32]time.Time), make(map[int32]time.Time)
	s.positions = make(map[int32]*window.Position)
	var mu sync.Mutex // guards what the goroutines write to s
	var reading errgroup.Group
	reading.SetLimit(cluster.Readers)
	// read runs fetch in the background, and then the function that it returns, under the lock.
	read := func(fetch func() (note func(), err error)) {
		reading.Go(func() error {
			note, err := fetch()
			mu.Lock()
			defer mu.Unlock()
			if unreadable, ok := errors.AsType[*cluster.UnreadableError](err); ok {
				s.unusable = unusable(unreadable)
				return nil
			}
			if err == nil {
				note()
			}
			return err
		})
	}
	for partition := range s.stable[f.Topics.Changelog] {
		read(func() (func(), error) {
			r := s.readable(f.Topics.Changelog, partition)
			pos, _, err := cluster.LastPosition(ctx, f.Cluster, r, window.ParsePosition)
			return func() { s.notePosition(partition, pos) }, err
		})
	}
	for partition := range s.stable[f.Topics.Positions] {
		read(func() (func(), error) {
			pos, at, err := f.ingestionPosition(ctx, s, partition)
			return func() {
				if pos != nil && pos.Known {
					s.watermarks[partition] = time.UnixMilli(pos.Watermark).Add(-s.cfg.Grace)
				}
				if at.After(s.positionAt) {
					s.positionAt, s.skew = at, max(time.Until(at), 0)
				}
			}, err
		})
	}
	read(func() (func(), error) { return func() {}, f.checkNewestSums(ctx, s) })
	if err := reading.Wait(); err != nil || len(s.published) > 0 {
		return err
	}
	return f.findFirstLike(ctx, s)
}

// notePosition takes in the newest position of a repartition partition, which may be nil.
func (s *sight) notePosition(partition int32, pos *window.Position) {
	if pos == nil {
		return
	}
	s.positions[partition] = pos
	if pos.Published >= 0 {
		s.published[partition], s.pane = pos.Published.Start(pos.Pane), pos.Pane
	}
	changelog := s.details[s.cfg.Topics.Changelog]
	if s.unusable == nil && !pos.Incomplete() && pos.To != window.TopicID(changelog.ID) {
		s.unusable = &Problem{
			fmt.Sprintf("topic %s is a copy of another topic, and processors do not count in it", changelog.Topic),
			"stop the copying and all processors, and run counter adopt",
		}
	}
}

func unusable(e *cluster.UnreadableError) *Problem {
	return &Problem{
		e.Error() + ": processors of this version do not count past it",
		"use the version that wrote it, for the processors and for this command; the log of a processor says more",
	}
}

// readable returns the range of a partition that can be read. [sight.diagnose] reports one without a leader.
func (s *sight) readable(topic string, partition int32) reader.Range {
	r := reader.Range{Topic: topic, Partition: partition}
	start, listed := s.start[topic][partition]
	if end := s.stable[topic][partition]; listed && start.Err == nil && end.Err == nil {
		r.From, r.To = start.Offset, end.Offset
	}
	return r
}

// ingestionPosition returns the newest position of an ingestion partition, or nil, and the broker's timestamp on it, if
// it has one.
func (f observer) ingestionPosition(
	ctx context.Context, s *sight, partition int32,
) (*window.IngestionPosition, time.Time, error) {
	positions := s.readable(f.Topics.Positions, partition)
	pos, rec, err := cluster.LastPosition(ctx, f.Cluster, positions, window.ParseIngestionPosition)
	if rec == nil || !stampedByBroker(rec) {
		return pos, time.Time{}, cluster.UnlessDeleted(err)
	}
	return pos, rec.Timestamp, nil
}

// findFirstLike finds the time of the oldest like. While nothing is published, only that time shows
// whether anything should be.
func (f observer) findFirstLike(ctx context.Context, s *sight) error {
	topic := f.Topics.Ingestion
	for partition := range s.stable[topic] {
		r := s.readable(topic, partition)
		r.To = min(r.To, r.From+1)
		err := f.Read(ctx, r, func(rec *kgo.Record) error {
			if s.firstLike.IsZero() || rec.Timestamp.Before(s.firstLike) {
				s.firstLike = rec.Timestamp
			}
			return nil
		})
		if err := cluster.UnlessDeleted(err); err != nil {
			return err
		}
	}
	return nil
}

// checkNewestSums checks that the last batches of one repartition partition can be read.
func (f observer) checkNewestSums(ctx context.Context, s *sight) error {
	topic := f.Topics.Repartition
	for partition, end := range s.stable[topic] {
		start := s.start[topic][partition]
		if end.Err != nil || start.Err != nil {
			continue
		}
		r := reader.Range{Topic: topic, Partition: partition, From: max(start.Offset, end.Offset-tail), To: end.Offset}
		return f.Read(ctx, r, func(rec *kgo.Record) error {
			_, err := window.ParseBatch(rec.Value)
			if err != nil && cluster.Versioned(rec.Value) && rec.Offset >= s.stages[1].committed[partition].At {
				return &cluster.UnreadableError{Record: rec, Err: err}
			}
			return nil
		})
	}
	return nil
}

// counts returns the positions of COUNT, with nil where there is none.
func (s *sight) counts() []*window.Position {
	t := &s.cfg.Topics
	positions := make([]*window.Position, min(len(s.stable[t.Repartition]), len(s.stable[t.Changelog])))
	for p := range positions {
		positions[p] = s.positions[int32(p)]
	}
	return positions
}

// importWarnings names the imports and merges that are begun, but not finished.
func (s *sight) importWarnings(warn adder) {
	if s.partial {
		return // a position that is not known would look like one that lacks the import
	}
	s.mergeWarnings(warn)
	for _, id := range parcels.Unfinished(s.counts()) {
		warn("if counter import is no longer running, run it again with the same file, or end it with counter import --abandon",
			"import %x has added only a part of its totals", id)
	}
}
