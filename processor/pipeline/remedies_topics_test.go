package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/procedure"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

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
				s := pipelinetest.NewStorage(t)
				s.Start()
				s.Like("cat", 7)
				time.Sleep(20 * time.Second)
				s.Stop()
				as := s.Cfg
				change(&s.Cfg)
				s.Refuses(remedy)
				s.Cfg = as
				s.Start()
				s.Like("cat", 3)
				time.Sleep(30 * time.Second)
				s.Want("cat", 10)
			})
		})
	}
}

// A processor refuses to start, and its error names a setting. Once that
// setting is changed, the processor continues to count.
func TestRemediesBySetting(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		remedy        string
		cause, follow func(*pipelinetest.Storage)
	}{
		{"VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS is 2: set it to 3",
			func(s *pipelinetest.Storage) { s.Cfg.RepartitionPartitions = 2 },
			func(s *pipelinetest.Storage) { s.Cfg.RepartitionPartitions = 3 }},
		{"set LIKES_1_MIN_AGGREGATION_TOPIC_PARTITIONS=1",
			func(s *pipelinetest.Storage) { s.Cfg.OutputPartitions[0] = 2 },
			func(s *pipelinetest.Storage) { s.Cfg.OutputPartitions[0] = 1 }},
		{"set LIKES_5_MIN_AGGREGATION_TOPIC_NAME to another topic",
			func(s *pipelinetest.Storage) { s.Cfg.OutputPartitions[1] = 2 },
			func(s *pipelinetest.Storage) {
				s.Cfg.Topics.Aggregations[1] = "other"
				s.Refuses("COUNTER_NEW_NAMES=other")
				s.Cfg.NewNames = []string{"other"}
			}},
		{"has 3 partitions, expected 2: set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=3",
			func(s *pipelinetest.Storage) {
				s.DeleteTopic(s.Cfg.Topics.Repartition)
				s.Cfg.RepartitionPartitions = 2
			},
			func(s *pipelinetest.Storage) { s.Cfg.RepartitionPartitions = 3 }},
		{"start more brokers",
			func(s *pipelinetest.Storage) { s.DeleteTopic(s.Cfg.Topics.Dead); s.Cfg.Replication = 2 },
			func(s *pipelinetest.Storage) {
				if _, _, err := s.Kafka.AddNode(-1, 9093); err != nil {
					s.T.Fatal(err)
				}
			}},
		{"lower COUNTER_REPLICATION",
			func(s *pipelinetest.Storage) { s.DeleteTopic(s.Cfg.Topics.Dead); s.Cfg.Replication = 3 },
			func(s *pipelinetest.Storage) { s.Cfg.Replication = 1 }},
		{"set VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME to another topic",
			func(s *pipelinetest.Storage) { s.Alter(s.Cfg.Topics.Repartition, "retention.ms", "900000") },
			func(s *pipelinetest.Storage) {
				s.Cfg.Topics.Repartition = "other"
				s.Cfg.Topics = s.Cfg.Topics.WithInternal()
			}},
		{"set VIDEO_EVENTS_INGESTION_TOPIC_NAME to another topic",
			func(s *pipelinetest.Storage) { s.Alter(s.Cfg.Topics.Positions, "retention.ms", "900000") },
			func(s *pipelinetest.Storage) {
				old := s.Cfg.Topics.Positions
				s.Cfg.Topics.Ingestion = "other"
				s.Cfg.Topics = s.Cfg.Topics.WithInternal()
				s.Refuses("delete the topic " + old)
				s.DeleteTopic(old)
			}},
		{"set VIDEO_LIKES_LIVE_TOPIC_NAME to another topic",
			func(s *pipelinetest.Storage) { s.Alter(s.Cfg.Topics.Live, "cleanup.policy", "delete") },
			func(s *pipelinetest.Storage) { s.Cfg.Topics.Live = "other" }},
	} {
		t.Run(tc.remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.Counted(t)
				tc.cause(s)
				s.Refuses(tc.remedy)
				tc.follow(s)
				s.GoesOn()
			})
		})
	}
}

// After its group or pane length has changed, a processor is given new topics. At first it still has the stores that
// belong to the old topics. It must not fill its new changelog from these stores.
func TestRemedyOfOwnTopics(t *testing.T) {
	race.SkipSlow(t)
	for name, change := range map[string]func(*pipeline.Config){
		"group": func(cfg *pipeline.Config) { cfg.Group = "other" },
		"pane":  func(cfg *pipeline.Config) { cfg.Pane /= 2 },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.Counted(t)
				first := s.Cfg
				change(&s.Cfg)
				s.Refuses("topics and a COUNTER_DATA_DIR of its own")
				s.Cfg.Topics = likes.Topics{
					Ingestion: "likes", Repartition: "sums", Live: "running", Dead: "dead", Aggregations: [...]string{"1", "5", "10"},
				}.WithInternal()
				s.Refuses("topics and a COUNTER_DATA_DIR of its own")
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Start()
				s.Like("cat", 1)
				time.Sleep(30 * time.Second)
				s.Want("cat", 1)
				s.Stop()
				s.Cfg = first
				s.GoesOn()
			})
		})
	}
}

// Another program writes a record that seems to come from a later version of the processor. The record holds up its
// partition. The log advises deleting the topic, and that ends the hold-up.
func TestRemedyForRecordOfNoVersion(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for topic, key := range map[string]string{topics.Positions: "\x00p", topics.Repartition: "", topics.Changelog: "cat"} {
		t.Run(topic, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.Counted(t)
				for p := range int32(3) {
					s.Produce(&kgo.Record{Topic: topic, Partition: p, Key: []byte(key), Value: []byte("\x07later")})
				}
				s.Start()
				if s.Log.With(string(procedure.RebuildTopics)) == 0 {
					t.Fatal("no line of the log has the remedy")
				}
				s.DeleteTopic(topic)
				s.Like("cat", 3)
				time.Sleep(90 * time.Second)
				s.Want("cat", 10)
			})
		})
	}
}
