package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// The first release commits offsets without a mark. A recount must not begin at them.
func TestRecountWithUnmarkedOffsets(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.Counted(t)
		topics, admin := s.Cfg.Topics, kadm.NewClient(s.Client)
		s.DeleteTopic(topics.Changelog)
		s.DeleteTopic(topics.Repartition)
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Refuses("GROUP='" + s.Cfg.Group)
		var offsets kadm.Offsets
		offsets.AddOffset(topics.Ingestion, 0, 7, -1)
		if err := admin.CommitAllOffsets(t.Context(), s.Cfg.Group, offsets); err != nil {
			t.Fatal(err)
		}
		for _, topic := range append(topics.Aggregations[:], topics.Changelog, topics.Repartition, topics.Positions, topics.Live) {
			s.DeleteTopic(topic)
		}
		if _, err := admin.DeleteGroup(t.Context(), s.Cfg.Group); err != nil {
			t.Fatal(err)
		}
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Start()
		time.Sleep(30 * time.Second)
		s.Want("cat", 7)
	})
}
