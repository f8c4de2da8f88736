package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/race"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
)

// The changelog is lost, and the processor that starts has no store. The
// test follows the remedy in the processor's error to the letter.
func TestRemedyForLostPosition(t *testing.T) {
	race.SkipSlow(t)
	for name, found := range map[string]bool{"another processor has the store": true, "no processor has the store": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.cfg.KeepSums = s.cfg.Pane
				s.start()
				s.like("cat", 7)
				time.Sleep(40 * time.Second) // wait until the counts are final, and the sums have been deleted
				s.stop()
				s.deleteTopic(s.cfg.Topics.Changelog)
				store := s.cfg.Stores
				s.cfg.Stores = new(disks)
				s.refuses("start another processor that has the folder count-")
				if found {
					s.cfg.Stores = store
				} else {
					topics := s.cfg.Topics
					for _, topic := range append([]string{topics.Changelog, topics.Repartition, topics.Positions, topics.Live}, topics.Aggregations[:]...) {
						s.deleteTopic(topic)
					}
				}
				s.start()
				s.like("cat", 3)
				time.Sleep(30 * time.Second)
				s.want("cat", 10)
			})
		})
	}
}

// A processor exits while it is rewriting the changelog from its store. A second processor
// must not continue with only some of the counts, so it exits with an error. The test
// follows the remedy in that error.
func TestRemedyForIncompleteChangelog(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		s.like("cat", 7)
		time.Sleep(40 * time.Second)
		s.stop()
		var last *kgo.Record
		s.read(s.cfg.Topics.Changelog, func(r *kgo.Record) {
			if r.Partition == s.partitionOf("cat") && string(r.Key) == "\x00p" {
				last = r
			}
		})
		pos, err := window.ParsePosition(last.Value)
		if err != nil {
			t.Fatal(err)
		}
		pos.To = window.TopicID{}
		s.truncate(s.cfg.Topics.Changelog, s.partitionOf("cat"), 8)
		for range 20 { // so that the changelog grows beyond the last offset that the store has applied
			s.produce(&kgo.Record{Topic: last.Topic, Partition: last.Partition, Key: last.Key, Value: pos.Append(nil)})
		}
		store := s.cfg.Stores
		s.cfg.Stores = new(disks)
		// Start the second processor twice. Its first start fails, and leaves a store with only some of the counts.
		// Its second start must not treat that store as complete.
		for range 2 {
			s.refuses("start that processor again with the same COUNTER_DATA_DIR")
		}
		s.cfg.Stores = store
		s.start()
		s.like("cat", 3)
		time.Sleep(30 * time.Second)
		s.want("cat", 10)
		s.wantLine("the changelog is complete again", 1)
	})
}

// If a processor's group or pane length differs from the one recorded in the topics, the processor's error states which
// setting to change. After the change, the processor continues to count.
func TestRemedyForOtherSettings(t *testing.T) {
	race.SkipSlow(t)
	for remedy, change := range map[string]func(*pipeline.Config){
		"set KAFKA_GROUP_ID_FOR_WORKER to \"g\"": func(cfg *pipeline.Config) { cfg.Group = "other" },
		"set COUNTER_PANE=10s":                   func(cfg *pipeline.Config) { cfg.Pane = 20 * time.Second },
	} {
		t.Run(remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.start()
				s.like("cat", 7)
				time.Sleep(20 * time.Second)
				s.stop()
				as := s.cfg
				change(&s.cfg)
				s.refuses(remedy)
				s.cfg = as
				s.start()
				s.like("cat", 3)
				time.Sleep(30 * time.Second)
				s.want("cat", 10)
			})
		})
	}
}
