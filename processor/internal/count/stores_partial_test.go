package count_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
)

// A processor was stopped while it restored a store. Then the changelog was deleted and
// created again. The store has applied the old changelog up to some offset, but the new
// changelog has different records before that offset. So the store must be restored from nothing.
func TestPartOfAnotherChangelog(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 4)
		time.Sleep(2 * time.Minute)
		s.Stop()
		s.Cfg.Stores = new(pipelinetest.Disks)
		store, err := s.Cfg.Stores.Open(int(s.PartitionOf("cat")))
		if err != nil {
			t.Fatal(err)
		}
		const next = 12 // after the record of the video, and before the changelog's end
		var part state.WriteBatch
		part.SetChangelog(next, 0)
		if err := store.Apply(&part); err != nil {
			t.Fatal(err)
		}
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		s.Start()
		s.Like("cat", 3)
		time.Sleep(2 * time.Minute)
		s.Want("cat", 7)
	})
}

// A processor was stopped while it brought an old store up to date, so the store has newer counts
// than its position shows. Then the changelog loses its end. The processor must not use that store to rewrite
// the lost end. A replay from the store's position would count the newer likes a second time.
func TestPartOfALostChangelog(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		for range 4 {
			s.Like("cat", 1)
			time.Sleep(20 * time.Second)
		}
		s.Stop()
		old := s.Cfg.Stores
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Start()
		for range 3 {
			s.Like("cat", 1)
			time.Sleep(20 * time.Second)
		}
		s.Stop()
		catchUpInPart(t, old, s.Cfg.Stores, int(s.PartitionOf("cat")))
		s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), 8)
		s.Cfg.Stores = old
		s.Start()
		s.Like("cat", 1)
		time.Sleep(2 * time.Minute)
		s.Want("cat", 8)
	})
}

// The changelog is deleted, and the only store was partly brought up to date. So the processor ends with
// an error. The test follows the last remedy in that error, which includes deleting the store. If the
// store were kept, the processor would end with the same error again.
func TestRemedyForPartOfAStore(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.Counted(t)
		old, partition := s.Cfg.Stores, int(s.PartitionOf("cat"))
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Start()
		time.Sleep(20 * time.Second)
		s.Stop()
		catchUpInPart(t, old, s.Cfg.Stores, partition)
		s.Cfg.Stores = old
		topics := s.Cfg.Topics
		s.DeleteTopic(topics.Changelog)
		s.Refuses("Count again without a store")
		if err := old.Destroy(partition); err != nil {
			t.Fatal(err)
		}
		all := []string{topics.Changelog, topics.Repartition, topics.Positions, topics.Live}
		for _, topic := range append(all, topics.Aggregations[:]...) {
			s.DeleteTopic(topic)
		}
		s.GoesOn()
	})
}

// catchUpInPart copies the videos of a partition from a newer store to an older one. The
// older store keeps its position, as it would after an interrupted restore.
func catchUpInPart(t *testing.T, to, from state.Stores, partition int) {
	t.Helper()
	open := func(s state.Stores) (state.Store, state.Head) {
		store, err := s.Open(partition)
		if err != nil {
			t.Fatal(err)
		}
		head, _, err := store.Head()
		if err != nil {
			t.Fatal(err)
		}
		return store, head
	}
	older, _ := open(to)
	newer, head := open(from)
	videos, err := newer.List("", 100)
	if err != nil {
		t.Fatal(err)
	}
	var part state.WriteBatch
	for i := range videos {
		part.Put(videos[i].ID, &videos[i].Video, likes.Never)
	}
	part.SetChangelog(head.Changelog-1, head.Epoch) // the changelog's last record, a position, is not applied
	if err := older.Apply(&part); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(older.Close(), newer.Close()); err != nil {
		t.Fatal(err)
	}
}
