package count_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/window"
)

// The changelog is lost, and the processor that starts has no store. The
// test follows the remedy in the processor's error to the letter.
func TestRemedyForLostPosition(t *testing.T) {
	race.SkipSlow(t)
	for name, found := range map[string]bool{"another processor has the store": true, "no processor has the store": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.KeepSums = s.Cfg.Pane
				s.Start()
				s.Like("cat", 7)
				time.Sleep(40 * time.Second) // wait until the counts are final, and the sums have been deleted
				s.Stop()
				s.DeleteTopic(s.Cfg.Topics.Changelog)
				store := s.Cfg.Stores
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Refuses("start another processor that has the folder count-")
				if found {
					s.Cfg.Stores = store
				} else {
					topics := s.Cfg.Topics
					for _, topic := range append([]string{topics.Changelog, topics.Repartition, topics.Positions, topics.Live}, topics.Aggregations[:]...) {
						s.DeleteTopic(topic)
					}
				}
				s.Start()
				s.Like("cat", 3)
				time.Sleep(30 * time.Second)
				s.Want("cat", 10)
			})
		})
	}
}

// A processor exits while it is rewriting the changelog from its store. A second processor
// must not continue with only some of the counts, so it exits with an error. The test
// follows the remedy in that error.
func TestRemedyForIncompleteChangelog(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 7)
		time.Sleep(40 * time.Second)
		s.Stop()
		var last *kgo.Record
		s.Read(s.Cfg.Topics.Changelog, func(r *kgo.Record) {
			if r.Partition == s.PartitionOf("cat") && string(r.Key) == "\x00p" {
				last = r
			}
		})
		pos, err := window.ParsePosition(last.Value)
		if err != nil {
			t.Fatal(err)
		}
		pos.To = window.TopicID{}
		s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), 8)
		for range 20 { // so that the changelog grows beyond the last offset that the store has applied
			s.Produce(&kgo.Record{Topic: last.Topic, Partition: last.Partition, Key: last.Key, Value: pos.Append(nil)})
		}
		store := s.Cfg.Stores
		s.Cfg.Stores = new(pipelinetest.Disks)
		// Start the second processor twice. Its first start fails, and leaves a store with only some of the counts.
		// Its second start must not treat that store as complete.
		for range 2 {
			s.Refuses("start that processor again with the same COUNTER_DATA_DIR")
		}
		s.Cfg.Stores = store
		s.Start()
		s.Like("cat", 3)
		time.Sleep(30 * time.Second)
		s.Want("cat", 10)
		s.WantLine("the changelog is complete again", 1)
	})
}
