package count_test

import (
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/procedure"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// Both topics of COUNT are created again with one partition instead of three. The processor sees
// only the store of partition 0, and each video in that store still belongs to partition 0. The
// processor must nevertheless refuse to run, or the totals from the two removed partitions would begin at 0.
func TestFewerPartitionsAreFoundWithOneStore(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.DataDir = t.TempDir()
		stores := s.Cfg.Stores.(*pipelinetest.Disks)
		videos := finalVideos(s, 30)
		s.Stop()
		deleteBoth := func() {
			s.DeleteTopic(s.Cfg.Topics.Repartition)
			s.DeleteTopic(s.Cfg.Topics.Changelog)
		}
		deleteBoth()
		s.Cfg.RepartitionPartitions, s.Cfg.Stores = 1, listedDisks{stores, []int{0}}
		s.Refuses(string(procedure.RestorePartitions))
		deleteBoth()
		s.Cfg.RepartitionPartitions, s.Cfg.Stores = 3, stores
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos, 2)
	})
}

// The repartition topic and the changelog are deleted, and a processor creates them with fewer partitions. The
// processor must not fill the new changelog from its stores, because videos now belong to other partitions.
func TestRemedyForStoresOfOtherPartitions(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		videos := finalVideos(s, 30)
		s.Stop()
		deleteBoth := func() {
			s.DeleteTopic(s.Cfg.Topics.Repartition)
			s.DeleteTopic(s.Cfg.Topics.Changelog)
		}
		deleteBoth()
		s.Cfg.RepartitionPartitions = 2
		s.Refuses(string(procedure.RestorePartitions))
		deleteBoth()
		s.Cfg.RepartitionPartitions = 3
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos, 2)
	})
}

// listedDisks are disks that list the partitions of their stores.
type listedDisks struct {
	*pipelinetest.Disks
	partitions []int
}

func (d listedDisks) Partitions() ([]int, error) { return d.partitions, nil }

// The repartition topic and the changelog are deleted, and a processor creates them with one partition instead of
// three. Each video in the store of partition 0 still belongs to that partition, so this store looks valid. The
// processor must nevertheless refuse to start, or it would lose the totals in its other stores.
func TestRemedyForStoresOfPartitionsThatAreGone(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		stores := s.Cfg.Stores.(*pipelinetest.Disks)
		videos := finalVideos(s, 30)
		s.Stop()
		deleteBoth := func() {
			s.DeleteTopic(s.Cfg.Topics.Repartition)
			s.DeleteTopic(s.Cfg.Topics.Changelog)
		}
		deleteBoth()
		s.Cfg.RepartitionPartitions, s.Cfg.Stores = 1, listedDisks{stores, []int{0, 1, 2}}
		s.Refuses(string(procedure.RestorePartitions))
		deleteBoth()
		s.Cfg.RepartitionPartitions = 3
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos, 2)

		// The processor also refuses to start if a resize has left the store of a removed partition behind.
		s.Stop()
		s.DeleteTopic(s.Cfg.Topics.Changelog)
		s.Cfg.Stores = listedDisks{stores, []int{0, 1, 2, 3}}
		s.Refuses("move the folder count-3")
		s.Cfg.Stores = stores
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute)
		wantEach(s, videos, 3)
	})
}
