package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/race"
)

// Both topics of COUNT are created again with one partition instead of three. The processor sees
// only the store of partition 0, and each video in that store still belongs to partition 0. The
// processor must nevertheless refuse to run, or the totals from the two removed partitions would begin at 0.
func TestFewerPartitionsAreFoundWithOneStore(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.DataDir = t.TempDir()
		stores := s.cfg.Stores.(*disks)
		videos := s.finalVideos(30)
		s.stop()
		deleteBoth := func() {
			s.deleteTopic(s.cfg.Topics.Repartition)
			s.deleteTopic(s.cfg.Topics.Changelog)
		}
		deleteBoth()
		s.cfg.RepartitionPartitions, s.cfg.Stores = 1, listedDisks{stores, []int{0}}
		s.refuses("set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS to the previous number")
		deleteBoth()
		s.cfg.RepartitionPartitions, s.cfg.Stores = 3, stores
		s.start()
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		s.wantEach(videos, 2)
	})
}
