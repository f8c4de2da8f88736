package count_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// eraseCat erases cat while the processor is away, with the given marker. It returns the new position's record.
func eraseCat(s *pipelinetest.Storage, d *watchedDisks, marker *kgo.Record) *kgo.Record {
	var pos window.Position
	d.changeHead(s.T, func(h *state.Head) { pos = h.Position })
	pos.Imports = pos.Imports.With()
	position := &kgo.Record{Key: []byte(window.PositionKey), Value: pos.Append(nil)}
	for _, r := range []*kgo.Record{schema.Tombstone("cat", pos.Published.Start(pos.Pane)), marker, position} {
		r.Topic = s.Cfg.Topics.Changelog
		s.Produce(r)
	}
	return position
}

// expireTombstones compacts the changelog as if a day had passed, and returns the keys that are left.
func expireTombstones(s *pipelinetest.Storage) map[string]bool {
	s.Alter(s.Cfg.Topics.Changelog, "delete.retention.ms", "0")
	s.Kafka.Compact()
	keys := make(map[string]bool)
	s.Read(s.Cfg.Topics.Changelog, func(r *kgo.Record) { keys[string(r.Key)] = true })
	if keys["cat"] {
		s.T.Fatal("compaction has left a record of cat")
	}
	return keys
}

// likeAgain starts a processor, likes cat three times, checks its total, and stops the processor.
func likeAgain(s *pipelinetest.Storage, want int64) {
	s.T.Helper()
	s.Start()
	s.Like("cat", 3)
	time.Sleep(time.Minute)
	if total := s.Total(); total != want {
		s.T.Errorf("the total is %d, want the %d likes since the erasure", total, want)
	}
	s.Stop()
}

func TestStoreThatMissedAnErasureIsRestored(t *testing.T) {
	race.SkipShort(t)
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		eraseCat(s, d, &kgo.Record{Key: schema.ErasedKey}) // as 0.16.0 writes it, so that it expires too
		expireTombstones(s)
		likeAgain(s, 3)
		d.want(t, 1, 0)
	})
}

func TestMarkerOutlastsTheTombstones(t *testing.T) {
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		eraseCat(s, d, schema.ErasedMarker())
		if !expireTombstones(s)[string(schema.ErasedKey)] {
			t.Error("compaction has removed the marker, which processors of 0.16.0 need")
		}
	})
}

// A restore would stop the counts for seconds if there are a million videos.
func TestStoreThatSeesAllTombstonesStays(t *testing.T) {
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		eraseCat(s, d, schema.ErasedMarker())
		likeAgain(s, 3)
		d.want(t, 0, 0)
	})
}

// missErasure leaves the store as 0.16.0 does after it has missed the erasure of cat: caught up, but with the video.
func missErasure(s *pipelinetest.Storage, d *watchedDisks) {
	position := eraseCat(s, d, &kgo.Record{Key: schema.ErasedKey})
	expireTombstones(s)
	d.changeHead(s.T, func(h *state.Head) {
		h.Position.Imports = h.Position.Imports.With()
		h.Changelog, h.Unchecked = position.Offset+1, true
	})
}

func TestStoreOfAnEarlierReleaseIsRestoredOnce(t *testing.T) {
	race.SkipShort(t)
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		missErasure(s, d)
		likeAgain(s, 3)
		likeAgain(s, 6)
		d.want(t, 1, 0)
	})
}

func TestStoreThatMissedAnErasureMayBeTheLastCopy(t *testing.T) {
	race.SkipShort(t)
	t.Run("the changelog is lost", func(t *testing.T) {
		withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
			missErasure(s, d)
			s.DeleteTopic(s.Cfg.Topics.Changelog)
			s.GoesOn()
			d.want(t, 0, 0)
		})
	})
	t.Run("the changelog is unreadable", func(t *testing.T) {
		withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
			s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Changelog, Key: []byte("dog"), Value: []byte("\x07later")})
			missErasure(s, d)
			s.Start()
			d.want(t, 0, 0)
			if s.Log.With("may have missed an erasure") == 0 {
				t.Error("the log does not say why the task waits")
			}
		})
	})
}

func TestLostTombstoneIsWrittenAgain(t *testing.T) {
	race.SkipShort(t)
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		topic := s.Cfg.Topics.Changelog
		batches := 0
		s.Read(topic, func(r *kgo.Record) {
			if string(r.Key) != "cat" { // a barrier or a position, which ends a batch that a marker follows
				batches += 2
			}
		})
		eraseCat(s, d, schema.ErasedMarker())
		s.Start()
		s.Stop()
		s.Truncate(topic, 0, batches)
		s.Start()
		s.Stop()
		s.WantLine("the changelog is complete again", 1)
		s.Cfg.Stores = new(pipelinetest.Disks)
		likeAgain(s, 3)
	})
}
