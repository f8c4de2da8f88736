package pipeline_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// Somebody deletes topics while no processor runs. At that time, some likes are in final counts, and others have only
// been summed. The next start creates the topics and rebuilds what was in them. Afterwards, every like is in exactly
// one final count of each window length, and totals continue from their previous values.
func TestTopicsDeletedWhileStopped(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for name, deleted := range map[string][]string{
		"positions":                         {topics.Positions},
		"repartition":                       {topics.Repartition},
		"changelog":                         {topics.Changelog},
		"positions, repartition":            {topics.Positions, topics.Repartition},
		"repartition, changelog":            {topics.Repartition, topics.Changelog},
		"positions, repartition, changelog": {topics.Positions, topics.Repartition, topics.Changelog},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Start()
				s.Like("cat", 7)
				s.Like("dog", 2)
				time.Sleep(25 * time.Second) // until the counts are final
				s.Like("cat", 5)
				time.Sleep(time.Second) // until the likes are summed
				s.Stop()
				for _, topic := range deleted {
					s.DeleteTopic(topic)
				}
				s.Like("cat", 3)
				s.Start()
				time.Sleep(time.Minute)
				s.Want("cat", 15)
				s.Want("dog", 2)
				s.Stop()
				s.Start() // there is nothing left to repair
				s.Like("dog", 1)
				time.Sleep(30 * time.Second)
				s.Want("cat", 15)
				s.Want("dog", 3)
			})
		})
	}
}

// Somebody deletes a topic while a processor runs. Within half a minute the
// topic is there again, and counting goes on as if nothing had happened.
func TestTopicsDeletedWhileRunning(t *testing.T) {
	race.SkipShort(t)
	topics := likes.DefaultTopics()
	for _, topic := range []string{
		topics.Ingestion, topics.Positions, topics.Repartition, topics.Changelog, topics.Live, topics.Dead, topics.Aggregations[1],
	} {
		t.Run(topic, func(t *testing.T) {
			if topic != topics.Changelog { // the cases run the same goroutines, so the detector needs only one
				race.SkipSlow(t)
			}
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Start()
				s.Like("cat", 7)
				time.Sleep(25 * time.Second) // until the counts are final
				s.Like("cat", 5)
				time.Sleep(time.Second) // until the likes are summed
				s.DeleteTopic(topic)
				time.Sleep(30 * time.Second)
				s.Like("cat", 3)
				time.Sleep(time.Minute)
				s.Want("cat", 15)
				s.WantLine("topics were deleted while in use", 1)
			})
		})
	}
}

// The ingestion topic is created again with fewer partitions. Windows no longer wait for the
// partitions that are gone. If the topic grows again, windows wait for the new partitions.
func TestIngestionTopicShrinks(t *testing.T) {
	race.SkipSlow(t)
	for name, running := range map[string]bool{"while the processor runs": true, "while the processor is stopped": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.IngestionPartitions = 1
				s.CreateIngestion(3)
				s.Start()
				s.Like("cat", 7)
				time.Sleep(25 * time.Second) // until the counts are final
				if !running {
					s.Stop()
				}
				s.DeleteTopic(s.Cfg.Topics.Ingestion)
				s.CreateIngestion(1)
				s.Like("cat", 5)
				if !running {
					s.Start()
				}
				time.Sleep(time.Minute)
				s.Want("cat", 12)
				s.WantLine("was created again with fewer partitions", 3) // one for each COUNT task
				if _, err := kadm.NewClient(s.Client).UpdatePartitions(context.Background(), 3, s.Cfg.Topics.Ingestion); err != nil {
					t.Fatal(err)
				}
				time.Sleep(30 * time.Second)
				s.Like("cat", 3)
				time.Sleep(30 * time.Second)
				s.Want("cat", 15)
			})
		})
	}
}
