package pipeline_test

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/race"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// The topics of COUNT are deleted. In most test cases, the ingestion topic has also lost old likes. The first
// processor to start has no store, and must exit. Otherwise it would begin all totals at 0,
// and the processor that has the stores would later wipe them as outdated.
func TestTotalsWaitForTheProcessorWithTheStore(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	expire := (*storage).expireLikes
	both := []string{topics.Repartition, topics.Changelog}
	for name, tt := range map[string]struct {
		deleted   []string
		loseLikes func(*storage)
	}{
		"all likes and positions remain": {both, func(*storage) {}},
		"old likes have expired":         {both, expire},
		"the ingestion topic is new":     {both, (*storage).recreateIngestion},
		"likes and positions are gone":   {append(both, topics.Positions), expire},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				stores := s.cfg.Stores
				videos := s.finalVideos(6)
				s.stop()
				tt.loseLikes(s)
				for _, topic := range tt.deleted {
					s.deleteTopic(topic)
				}
				s.cfg.Stores = new(disks)
				s.refuses("to keep all counts, start another processor that has the folder")
				s.cfg.Stores = stores
				s.start()
				s.likeEach(videos, 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				s.wantEach(videos, 2)
			})
		})
	}
}

// The topics of COUNT lose records, and the first processor to start has an old store, or restores one
// from the truncated changelog. The likes that are newer than this store have expired. The processor must exit
// with an error that names two remedies. The test tries both.
func TestProcessorWithOutdatedStoreExits(t *testing.T) {
	race.SkipSlow(t)
	deleteBoth := func(s *storage) {
		s.deleteTopic(s.cfg.Topics.Changelog)
		s.deleteTopic(s.cfg.Topics.Repartition)
	}
	cut := func(s *storage) {
		s.truncate(s.cfg.Topics.Changelog, s.partitionOf("cat"), 4)
		s.deleteTopic(s.cfg.Topics.Repartition)
	}
	cutSums := func(s *storage) {
		s.truncate(s.cfg.Topics.Repartition, s.partitionOf("cat"), 0)
		s.deleteTopic(s.cfg.Topics.Changelog)
	}
	cutLaterSums := func(s *storage) {
		s.truncate(s.cfg.Topics.Repartition, s.partitionOf("cat"), 230) // keeps the records that the old store has seen
		s.deleteTopic(s.cfg.Topics.Changelog)
	}
	for name, tt := range map[string]outdatedStore{
		"the repartition topic has lost its end":                       {cutLaterSums, true},
		"both topics are deleted":                                      {deleteBoth, true},
		"the changelog has lost its end":                               {cut, true},
		"the store is restored from a changelog that has lost its end": {cut, false},
		"the repartition topic has lost its records":                   {cutSums, true},
	} {
		t.Run(name+", and the last leader starts", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { tt.run(t, false) })
		})
		t.Run(name+", and the last leader's folder is lost", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { tt.run(t, true) })
		})
	}
}

// outdatedStore is a case of [TestProcessorWithOutdatedStoreExits].
type outdatedStore struct {
	lose     func(*storage) // makes the changelog and the repartition topic lose records
	hasStore bool           // the first processor to start still has its old store
}

func (tt outdatedStore) run(t *testing.T, folderLost bool) {
	s := newStorage(t)
	topics, older, newer := s.cfg.Topics, s.cfg.Stores, new(disks)
	for _, stores := range []pipeline.Stores{older, newer} {
		s.cfg.Stores = stores
		s.start()
		s.like("cat", 2)
		time.Sleep(25 * time.Second) // until the counts are final
		s.stop()
	}
	tt.lose(s)
	s.expireLikes()
	kept := uint64(2) // the likes that the outdated store has
	if !tt.hasStore {
		older, kept = new(disks), 0
	}
	s.cfg.Stores = older
	s.refuses("start the processor that led the partition last")
	s.cfg.Stores = newer
	wantSum, wantTotal := uint64(5), uint64(5)
	if folderLost {
		for _, topic := range topics.Aggregations {
			s.deleteTopic(topic)
		}
		s.cfg.Stores, wantSum, wantTotal = older, 1, kept+1
	}
	s.start()
	s.like("cat", 1)
	time.Sleep(time.Minute)
	if sum, total := s.finals("cat"); sum != wantSum || total != wantTotal {
		t.Errorf("final counts add up to %d, and the total is %d; want %d and %d", sum, total, wantSum, wantTotal)
	}
}

// expireLikes deletes all likes from ingestion partition 0, as its retention would.
func (s *storage) expireLikes() {
	topic := s.cfg.Topics.Ingestion
	if err := s.cluster.DeleteRecords(topic, 0, s.cluster.PartitionInfo(topic, 0).HighWatermark); err != nil {
		s.t.Fatal(err)
	}
}

// The changelog is deleted, and each of two processors has only one partition's store. A
// processor exits if it gets the partition whose store it lacks. But it must first finish
// rewriting the changelog from the store that it has. Otherwise the two processors would
// take turns exiting forever, and the changelog would never be complete.
func TestSplitStoresCompleteTheChangelog(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.RepartitionPartitions = 2
		videos := s.finalVideos(5)
		other := "a"
		for s.partitionOf(other) == s.partitionOf(videos[0]) {
			other += "a"
		}
		s.likeEach([]string{other}, 1)
		videos = append(videos, other)
		s.stop()
		one := int(s.partitionOf(videos[0]))
		s.deleteTopic(s.cfg.Topics.Repartition)
		s.deleteTopic(s.cfg.Topics.Changelog)
		all := s.cfg.Stores
		first := &splitStores{Stores: all, others: new(disks), has: one}
		s.cfg.Stores = first
		s.refuses("to keep all counts, start another processor that has the folder")
		if !slices.Equal(first.destroyed, []int{1 - one}) {
			t.Errorf("deleted the stores of partitions %v, want only that of partition %d, which is empty",
				first.destroyed, 1-one)
		}
		s.cfg.Stores = &splitStores{Stores: all, others: new(disks), has: 1 - one}
		s.start()
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		s.wantEach(videos, 2)
	})
}

// splitStores takes the store of one partition from the embedded Stores. It takes the stores of all
// remaining partitions from a second source.
type splitStores struct {
	pipeline.Stores
	others pipeline.Stores
	has    int

	mu        sync.Mutex // guards destroyed
	destroyed []int
}

func (d *splitStores) of(p int) pipeline.Stores {
	if p == d.has {
		return d.Stores
	}
	return d.others
}

func (d *splitStores) Open(p int) (state.Store, error) {
	store, err := d.of(p).Open(p)
	return slowList{store}, err
}

// slowList is a store that takes some seconds to list its videos, as a large store does.
type slowList struct{ state.Store }

func (s slowList) List(after string, limit int) ([]window.Value, error) {
	time.Sleep(3 * time.Second)
	return s.Store.List(after, limit)
}

func (d *splitStores) Destroy(p int) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.destroyed = append(d.destroyed, p)
	return d.of(p).Destroy(p)
}

// An unused store is deleted, but only after another processor has published counts of the store's partition.
func TestUnusedStoreWaitsForASuccessor(t *testing.T) {
	race.SkipSlow(t)
	for name, publishes := range map[string]bool{"the successor publishes": true, "the successor is held up": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.cfg.IngestionPartitions, s.cfg.RepartitionPartitions, s.cfg.Standbys = 1, 1, 0
				s.cfg.CommitInterval, s.cfg.LiveInterval = time.Second, time.Second // fewer commits speed up the test
				s.start()
				s.like("cat", 1)
				time.Sleep(25 * time.Second) // until the count is final
				s.stop()
				old := listedDisks{s.cfg.Stores.(*disks), []int{0}}
				s.cfg.Stores = new(disks)
				s.start()
				if !publishes {
					s.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: s.cfg.Topics.Changelog, Err: kerr.TopicAuthorizationFailed, Count: -1})
				}
				stopSuccessor, successorEnded := s.stopProcessor, s.ended
				s.cfg.Stores = old
				s.start()
				time.Sleep(11 * time.Minute)
				if deleted := s.log.with("deleted unused store") > 0; deleted != publishes {
					t.Errorf("the store was deleted: %v, want %v", deleted, publishes)
				}
				stopSuccessor()
				if err := <-successorEnded; err != nil {
					t.Error(err)
				}
			})
		})
	}
}
