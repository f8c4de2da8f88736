package count_test

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// The topics of COUNT are deleted. In most test cases, the ingestion topic has also lost old likes. The first
// processor to start has no store, and must exit. Otherwise it would begin all totals at 0,
// and the processor that has the stores would later wipe them as outdated.
func TestTotalsWaitForTheProcessorWithTheStore(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	expire := (*pipelinetest.Storage).ExpireLikes
	both := []string{topics.Repartition, topics.Changelog}
	for name, tt := range map[string]struct {
		deleted   []string
		loseLikes func(*pipelinetest.Storage)
	}{
		"all likes and positions remain": {both, func(*pipelinetest.Storage) {}},
		"old likes have expired":         {both, expire},
		"the ingestion topic is new":     {both, (*pipelinetest.Storage).RecreateIngestion},
		"likes and positions are gone":   {append(both, topics.Positions), expire},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				stores := s.Cfg.Stores
				videos := finalVideos(s, 6)
				s.Stop()
				tt.loseLikes(s)
				for _, topic := range tt.deleted {
					s.DeleteTopic(topic)
				}
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Refuses("to keep all counts, start another processor that has the folder")
				s.Cfg.Stores = stores
				s.Start()
				likeEach(s, videos, 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				wantEach(s, videos, 2)
			})
		})
	}
}

// The topics of COUNT lose records, and the first processor to start has an old store, or restores one
// from the truncated changelog. The likes that are newer than this store have expired. The processor must exit
// with an error that names two remedies. The test tries both.
func TestProcessorWithOutdatedStoreExits(t *testing.T) {
	race.SkipSlow(t)
	deleteBoth := func(s *pipelinetest.Storage) {
		s.DeleteTopic(s.Cfg.Topics.Changelog)
		s.DeleteTopic(s.Cfg.Topics.Repartition)
	}
	cut := func(s *pipelinetest.Storage) {
		s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), 4)
		s.DeleteTopic(s.Cfg.Topics.Repartition)
	}
	cutSums := func(s *pipelinetest.Storage) {
		s.Truncate(s.Cfg.Topics.Repartition, s.PartitionOf("cat"), 0)
		s.DeleteTopic(s.Cfg.Topics.Changelog)
	}
	cutLaterSums := func(s *pipelinetest.Storage) {
		s.Truncate(s.Cfg.Topics.Repartition, s.PartitionOf("cat"), -24) // keeps the records that the old store has seen
		s.DeleteTopic(s.Cfg.Topics.Changelog)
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
	lose     func(*pipelinetest.Storage) // makes the changelog and the repartition topic lose records
	hasStore bool                        // the first processor to start still has its old store
}

func (tt outdatedStore) run(t *testing.T, folderLost bool) {
	s := pipelinetest.NewStorage(t)
	topics, older, newer := s.Cfg.Topics, s.Cfg.Stores, new(pipelinetest.Disks)
	for _, stores := range []state.Stores{older, newer} {
		s.Cfg.Stores = stores
		s.Start()
		s.Like("cat", 2)
		time.Sleep(25 * time.Second) // until the counts are final
		s.Stop()
	}
	tt.lose(s)
	s.ExpireLikes()
	kept := uint64(2) // the likes that the outdated store has
	if !tt.hasStore {
		older, kept = new(pipelinetest.Disks), 0
	}
	s.Cfg.Stores = older
	s.Refuses("start the processor that led the partition last")
	s.Cfg.Stores = newer
	wantSum, wantTotal := uint64(5), uint64(5)
	if folderLost {
		for _, topic := range topics.Aggregations {
			s.DeleteTopic(topic)
		}
		s.Cfg.Stores, wantSum, wantTotal = older, 1, kept+1
	}
	s.Start()
	s.Like("cat", 1)
	time.Sleep(time.Minute)
	if sum, total := s.Finals("cat"); sum != wantSum || total != wantTotal {
		t.Errorf("final counts add up to %d, and the total is %d; want %d and %d", sum, total, wantSum, wantTotal)
	}
}

// The changelog is deleted, and each of two processors has only one partition's store. A
// processor exits if it gets the partition whose store it lacks. But it must first finish
// rewriting the changelog from the store that it has. Otherwise the two processors would
// take turns exiting forever, and the changelog would never be complete.
func TestSplitStoresCompleteTheChangelog(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.RepartitionPartitions = 2
		videos := finalVideos(s, 5)
		other := "a"
		for s.PartitionOf(other) == s.PartitionOf(videos[0]) {
			other += "a"
		}
		likeEach(s, []string{other}, 1)
		videos = append(videos, other)
		s.Stop()
		one := int(s.PartitionOf(videos[0]))
		s.DeleteTopic(s.Cfg.Topics.Repartition)
		s.DeleteTopic(s.Cfg.Topics.Changelog)
		all := s.Cfg.Stores
		first := &splitStores{Stores: all, others: new(pipelinetest.Disks), has: one}
		s.Cfg.Stores = first
		s.Refuses("to keep all counts, start another processor that has the folder")
		if !slices.Equal(first.destroyed, []int{1 - one}) {
			t.Errorf("deleted the stores of partitions %v, want only that of partition %d, which is empty",
				first.destroyed, 1-one)
		}
		s.Cfg.Stores = &splitStores{Stores: all, others: new(pipelinetest.Disks), has: 1 - one}
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos, 2)
	})
}

// splitStores takes the store of one partition from the embedded Stores. It takes the stores of all
// remaining partitions from a second source.
type splitStores struct {
	state.Stores
	others state.Stores
	has    int

	mu        sync.Mutex // guards destroyed
	destroyed []int
}

func (d *splitStores) of(p int) state.Stores {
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
				s := pipelinetest.NewStorage(t)
				s.Cfg.IngestionPartitions, s.Cfg.RepartitionPartitions, s.Cfg.Standbys = 1, 1, 0
				s.Cfg.CommitInterval, s.Cfg.LiveInterval = time.Second, time.Second // fewer commits speed up the test
				s.Start()
				s.Like("cat", 1)
				time.Sleep(25 * time.Second) // until the count is final
				s.Stop()
				old := listedDisks{s.Cfg.Stores.(*pipelinetest.Disks), []int{0}}
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Start()
				if !publishes {
					s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: s.Cfg.Topics.Changelog, Err: kerr.TopicAuthorizationFailed, Count: -1})
				}
				stopSuccessor, successorEnded := s.Cancel, s.Ended
				s.Cfg.Stores = old
				s.Start()
				time.Sleep(11 * time.Minute)
				if deleted := s.Log.With("deleted unused store") > 0; deleted != publishes {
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
