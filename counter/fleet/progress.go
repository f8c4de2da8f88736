package fleet

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/reader"
	"distributed-counter/processor/window"
)

// positionKey is the key of a position in the changelog.
const positionKey = "\x00p"

// Bounds for reading the newest records.
const (
	lookAtOnce = 8   // how many partitions are read at the same time
	tail       = 400 // how many offsets are read from the end of the repartition topic; they cover some seconds
)

// progress reads the newest records of the internal topics, to find out how far
// counting has come. It does not depend on a processor being alive.
func (f *Fleet) progress(ctx context.Context, s *sight) error {
	s.published, s.watermarks = make(map[int32]time.Time), make(map[int32]time.Time)
	var mu sync.Mutex // guards s.published, s.pane and s.watermarks
	var reading errgroup.Group
	reading.SetLimit(lookAtOnce)
	for partition := range s.stable[f.cfg.Topics.Changelog] {
		reading.Go(func() error {
			pos, err := f.position(ctx, s, partition)
			if err != nil || pos == nil || pos.Published < 0 {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			s.published[partition], s.pane = pos.Published.Start(pos.Pane), pos.Pane
			return nil
		})
	}
	reading.Go(func() error {
		marks, err := f.newestWatermarks(ctx, s)
		mu.Lock()
		defer mu.Unlock()
		s.watermarks = marks
		return err
	})
	return reading.Wait()
}

// position returns the newest position of a repartition partition, or nil if
// there is none. It searches the changelog backward, because the newest position is
// usually among the last records.
func (f *Fleet) position(ctx context.Context, s *sight, partition int32) (*window.Position, error) {
	topic := f.cfg.Topics.Changelog
	start, end := s.start[topic][partition], s.stable[topic][partition]
	if start.Err != nil || end.Err != nil {
		return nil, nil // the partition has no leader; sight.diagnose reports that
	}
	r := reader.Range{Topic: topic, Partition: partition, From: start.Offset, To: end.Offset}
	var found *window.Position
	_, err := reader.Last(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) bool {
		if string(rec.Key) != positionKey {
			return false
		}
		pos, err := window.ParsePosition(rec.Value)
		if err != nil {
			return false // another program wrote this record; processors skip it, too
		}
		found = &pos
		return true
	})
	return found, err
}

// newestWatermarks returns the watermarks of the ingestion partitions, from the last
// batches in the repartition topic. Every repartition partition gets all watermarks,
// so reading one partition is enough.
func (f *Fleet) newestWatermarks(ctx context.Context, s *sight) (map[int32]time.Time, error) {
	topic := f.cfg.Topics.Repartition
	marks := make(map[int32]time.Time)
	for partition, end := range s.stable[topic] {
		start := s.start[topic][partition]
		if end.Err != nil || start.Err != nil {
			continue
		}
		r := reader.Range{Topic: topic, Partition: partition, From: max(start.Offset, end.Offset-tail), To: end.Offset}
		err := reader.All(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) error {
			// A malformed batch is ignored here, because the processors already report such batches.
			if b, err := window.ParseBatch(rec.Value); err == nil && b.Last {
				marks[int32(b.IngestionPartition)] = time.UnixMilli(b.Watermark)
			}
			return nil
		})
		return marks, err
	}
	return marks, nil
}
