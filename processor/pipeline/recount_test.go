package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/race"
)

// The first release commits offsets without a mark. A recount must not begin at them.
func TestRecountWithUnmarkedOffsets(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := counted(t)
		topics, admin := s.cfg.Topics, kadm.NewClient(s.cl)
		s.deleteTopic(topics.Changelog)
		s.deleteTopic(topics.Repartition)
		s.cfg.Stores = new(disks)
		s.refuses("delete the consumer group " + s.cfg.Group)
		var offsets kadm.Offsets
		offsets.AddOffset(topics.Ingestion, 0, 7, -1)
		if err := admin.CommitAllOffsets(t.Context(), s.cfg.Group, offsets); err != nil {
			t.Fatal(err)
		}
		for _, topic := range append(topics.Aggregations[:], topics.Changelog, topics.Repartition, topics.Positions, topics.Live) {
			s.deleteTopic(topic)
		}
		if _, err := admin.DeleteGroup(t.Context(), s.cfg.Group); err != nil {
			t.Fatal(err)
		}
		s.cfg.Stores = new(disks)
		s.start()
		time.Sleep(30 * time.Second)
		s.want("cat", 7)
	})
}
