package count

import (
	"errors"
	"fmt"
	"time"

	"distributed-counter/processor/internal/recovery"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
)

// open opens the store, or enters the phase Damaged.
func (s *restorer) open() error {
	s.head = state.Head{}
	store, err := s.stage.Stores.Open(int(s.Partition))
	if err == nil {
		if s.head, _, err = store.Head(); err != nil {
			err = errors.Join(err, store.Close())
		}
	}
	s.layout = nil
	if errors.As(err, &s.layout) && s.layout.Position != nil {
		s.head = state.Head{Position: *s.layout.Position, HasPosition: true}
	}
	if task.Damaged(err) {
		s.phase = recovery.Damaged
		s.damage = err
		return nil
	}
	return s.use(store, err)
}

// resumeWithin is how long after its beginning a restore from nothing may be resumed. It is far less than the day for
// which compaction keeps a tombstone, so the restore still finds the tombstone of each video that it has read.
const resumeWithin = 6 * time.Hour

// use takes the result of opening a store.
func (s *restorer) use(store state.Store, err error) error {
	if err != nil {
		return fmt.Errorf("open store: %w", err)
	}
	// These calls write files, so they come after Open has checked that the disk has space.
	if err := s.stage.recordOrigin(); err != nil {
		return errors.Join(fmt.Errorf("record the origin of the stores: %w", err), store.Close())
	}
	s.stage.markPartitions()
	s.r.store = timedStore{store, s.Metrics.LookUps(s.stage.Name)}
	s.phase = recovery.Opened
	if s.head.Changelog > 0 && !s.head.HasPosition && time.Since(s.restoreBegan) > resumeWithin {
		s.phase = recovery.HalfRestored
	}
	return nil
}

// deleteStore replaces the store with an empty one.
func (s *restorer) deleteStore(cause recovery.Fact) error {
	s.head = state.Head{}
	switch cause {
	case recovery.Damaged, recovery.OtherLayout:
		s.Log.Warn("rebuilding the store from the changelog: the old store is damaged, or has the format of another version",
			"topic", s.Topics.Changelog, "err", s.damage)
		if err := s.stage.Stores.Destroy(int(s.Partition)); err != nil {
			return fmt.Errorf("open store: %w", err)
		}
		return s.use(s.stage.Stores.Open(int(s.Partition)))
	case recovery.HalfRestored:
		s.Log.Info("rebuilding the store from the changelog: an earlier restore was left half done",
			"topic", s.Topics.Changelog)
	case recovery.MissedErasure:
		s.Log.Info("rebuilding the store from the changelog: the old store may have missed an erasure",
			"topic", s.Topics.Changelog)
	default:
		s.startOver(cause)
	}
	if err := s.r.store.Wipe(); err != nil {
		return err
	}
	s.phase = recovery.Opened
	s.differs = nil
	return nil
}

// setStoreAside is like deleteStore, but keeps the store's folder, since it may have likes that Kafka has lost.
func (s *restorer) setStoreAside(cause recovery.Fact) error {
	switch {
	case cause == recovery.OtherLayout:
		if err := s.stage.setAside(s.Partition, &s.head.Position); err != nil {
			return err
		}
		return s.open()
	case cause == recovery.OtherChangelog:
		defer s.endRewrite()
		s.startedOver = true
		return s.replaceStore(func() error { return s.stage.setAside(s.Partition, &s.head.Position) })
	case s.stage.SetAside == nil: // the stores have no folders
		return s.deleteStore(cause)
	}
	s.startOver(cause)
	return s.replaceStore(func() error {
		folder, err := s.stage.SetAside(int(s.Partition))
		if err == nil {
			s.Log.Warn("a store was set aside: delete its folder once you have seen that the totals are right", "folder", folder)
		}
		return err
	})
}

// startOver notes that a store which differs gives way to the changelog.
func (s *restorer) startOver(cause recovery.Fact) {
	s.endRewrite()
	s.startedOver = true
	why := s.differs
	if cause == recovery.PutBack {
		s.putBack = true
		why = errors.New(task.PutBackCause)
	}
	s.Log.Warn("rebuilding the store from the changelog: the old store does not match the changelog",
		"topic", s.Topics.Changelog, "err", why)
}

// replaceStore closes the store, lets the function move it away, and opens an empty one.
func (s *restorer) replaceStore(move func() error) error {
	if err := s.r.store.Close(); err != nil {
		return fmt.Errorf("close store: %w", err)
	}
	if err := move(); err != nil {
		return err
	}
	s.differs = nil
	return s.open()
}
