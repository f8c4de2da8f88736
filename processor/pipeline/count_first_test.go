package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/race"
	"distributed-counter/likes"
)

// The topics of COUNT are deleted, and the ingestion topic has lost old likes. The first
// processor to start has no store. It must end, or it would begin all totals at 0, and the
// stores of the other processor would be wiped as outdated.
func TestTotalsWaitForTheProcessorWithTheStore(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	expire := func(s *storage) {
		end := s.cluster.PartitionInfo(topics.Ingestion, 0).HighWatermark
		if err := s.cluster.DeleteRecords(topics.Ingestion, 0, end); err != nil {
			s.t.Fatal(err)
		}
	}
	both := []string{topics.Repartition, topics.Changelog}
	for name, tt := range map[string]struct {
		deleted   []string
		loseLikes func(*storage)
	}{
		"old likes have expired":         {both, expire},
		"the ingestion topic is new":     {both, (*storage).recreateIngestion},
		"the positions are deleted, too": {append(both, topics.Positions), expire},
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
