package pipeline_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/race"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
)

// refuses starts a processor, and checks that it ends with an error that contains the given remedy.
func (s *storage) refuses(remedy string) {
	s.t.Helper()
	s.start()
	select {
	case err := <-s.ended:
		s.stopProcessor()
		s.stopProcessor = nil
		if err == nil || !strings.Contains(err.Error(), remedy) {
			s.t.Fatalf("the processor ended with %v, want an error with %q", err, remedy)
		}
	case <-time.After(2 * time.Minute):
		s.t.Fatalf("the processor still runs, want it to end with %q", remedy)
	}
}

// total returns the total in the newest running counts. It is for tests with one video.
func (s *storage) total() (total int64) {
	s.t.Helper()
	s.read(s.cfg.Topics.Live, func(r *kgo.Record) {
		running, err := likes.ParseRunningCounts(r.Value)
		if err != nil {
			s.t.Error(err)
		}
		total = running.Total
	})
	return total
}

// counted returns a storage whose processor has counted seven likes of "cat", and has
// stopped. Five of the likes are in a final count.
func counted(t *testing.T) *storage {
	s := newStorage(t)
	s.start()
	s.like("cat", 5)
	time.Sleep(20 * time.Second)
	s.like("cat", 2)
	time.Sleep(time.Second)
	s.stop()
	return s
}

// goesOn starts a processor, and checks that it adds three likes of "cat" to
// the seven that were sent by [counted].
func (s *storage) goesOn() {
	s.t.Helper()
	s.start()
	s.like("cat", 3)
	time.Sleep(time.Minute)
	s.want("cat", 10)
}

// alter changes a setting of a topic.
func (s *storage) alter(topic, key, value string) {
	s.t.Helper()
	change := []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: &value}}
	if _, err := kadm.NewClient(s.cl).AlterTopicConfigs(s.t.Context(), change, topic); err != nil {
		s.t.Fatal(err)
	}
}

// A processor refuses to start, and its error names a setting. Once that
// setting is changed, the processor continues to count.
func TestRemediesBySetting(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		remedy        string
		cause, follow func(*storage)
	}{
		{"VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS is 2: set it to 3",
			func(s *storage) { s.cfg.RepartitionPartitions = 2 },
			func(s *storage) { s.cfg.RepartitionPartitions = 3 }},
		{"set LIKES_1_MIN_AGGREGATION_TOPIC_PARTITIONS=1",
			func(s *storage) { s.cfg.OutputPartitions[0] = 2 },
			func(s *storage) { s.cfg.OutputPartitions[0] = 1 }},
		{"set LIKES_5_MIN_AGGREGATION_TOPIC_NAME to another topic",
			func(s *storage) { s.cfg.OutputPartitions[1] = 2 },
			func(s *storage) { s.cfg.Topics.Aggregations[1] = "other" }},
		{"has 3 partitions, expected 2: set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=3",
			func(s *storage) { s.deleteTopic(s.cfg.Topics.Repartition); s.cfg.RepartitionPartitions = 2 },
			func(s *storage) { s.cfg.RepartitionPartitions = 3 }},
		{"start more brokers",
			func(s *storage) { s.deleteTopic(s.cfg.Topics.Dead); s.cfg.Replication = 2 },
			func(s *storage) {
				if _, _, err := s.cluster.AddNode(-1, 9093); err != nil {
					s.t.Fatal(err)
				}
			}},
		{"lower COUNTER_REPLICATION",
			func(s *storage) { s.deleteTopic(s.cfg.Topics.Dead); s.cfg.Replication = 3 },
			func(s *storage) { s.cfg.Replication = 1 }},
		{"set VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME to another topic",
			func(s *storage) { s.alter(s.cfg.Topics.Repartition, "retention.ms", "900000") },
			func(s *storage) { s.cfg.Topics.Repartition = "other"; s.cfg.Topics = s.cfg.Topics.WithInternal() }},
		{"set VIDEO_EVENTS_INGESTION_TOPIC_NAME to another topic",
			func(s *storage) { s.alter(s.cfg.Topics.Positions, "retention.ms", "900000") },
			func(s *storage) {
				old := s.cfg.Topics.Positions
				s.cfg.Topics.Ingestion = "other"
				s.cfg.Topics = s.cfg.Topics.WithInternal()
				s.refuses("delete the topic " + old)
				s.deleteTopic(old)
			}},
		{"set VIDEO_LIKES_LIVE_TOPIC_NAME to another topic",
			func(s *storage) { s.alter(s.cfg.Topics.Live, "cleanup.policy", "delete") },
			func(s *storage) { s.cfg.Topics.Live = "other" }},
	} {
		t.Run(tc.remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := counted(t)
				tc.cause(s)
				s.refuses(tc.remedy)
				tc.follow(s)
				s.goesOn()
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
				s := counted(t)
				first := s.cfg
				change(&s.cfg)
				s.refuses("topics and a COUNTER_DATA_DIR of its own")
				s.cfg.Topics = likes.Topics{
					Ingestion: "likes", Repartition: "sums", Live: "running", Dead: "dead", Aggregations: [...]string{"1", "5", "10"},
				}.WithInternal()
				s.refuses("topics and a COUNTER_DATA_DIR of its own")
				s.cfg.Stores = new(disks)
				s.start()
				s.like("cat", 1)
				time.Sleep(30 * time.Second)
				s.want("cat", 1)
				s.stop()
				s.cfg = first
				s.goesOn()
			})
		})
	}
}

// The repartition topic and the changelog are deleted, and a processor creates them with fewer partitions. The
// processor must not fill the new changelog from its stores, because videos now belong to other partitions.
func TestRemedyForStoresOfOtherPartitions(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		videos := s.finalVideos(30)
		s.stop()
		deleteBoth := func() {
			s.deleteTopic(s.cfg.Topics.Repartition)
			s.deleteTopic(s.cfg.Topics.Changelog)
		}
		deleteBoth()
		s.cfg.RepartitionPartitions = 2
		s.refuses("set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS to the previous number")
		deleteBoth()
		s.cfg.RepartitionPartitions = 3
		s.start()
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		s.wantEach(videos, 2)
	})
}

// listedDisks are disks that list the partitions of their stores.
type listedDisks struct {
	*disks
	partitions []int
}

func (d listedDisks) Partitions() ([]int, error) { return d.partitions, nil }

// The repartition topic and the changelog are deleted, and a processor creates them with one partition instead of
// three. Each video in the store of partition 0 still belongs to that partition, so this store looks valid. The
// processor must nevertheless refuse to start, or it would lose the totals in its other stores.
func TestRemedyForStoresOfPartitionsThatAreGone(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		stores := s.cfg.Stores.(*disks)
		videos := s.finalVideos(30)
		s.stop()
		deleteBoth := func() {
			s.deleteTopic(s.cfg.Topics.Repartition)
			s.deleteTopic(s.cfg.Topics.Changelog)
		}
		deleteBoth()
		s.cfg.RepartitionPartitions, s.cfg.Stores = 1, listedDisks{stores, []int{0, 1, 2}}
		s.refuses("set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS to the previous number")
		deleteBoth()
		s.cfg.RepartitionPartitions = 3
		s.start()
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		s.wantEach(videos, 2)

		// The processor also refuses to start if a resize has left the store of a removed partition behind.
		s.stop()
		s.deleteTopic(s.cfg.Topics.Changelog)
		s.cfg.Stores = listedDisks{stores, []int{0, 1, 2, 3}}
		s.refuses("move the folder count-3")
		s.cfg.Stores = stores
		s.start()
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute)
		s.wantEach(videos, 3)
	})
}

// Another program writes a record that seems to come from a later version of the processor. The record holds up its
// partition. The log advises deleting the topic, and that ends the hold-up.
func TestRemedyForRecordOfNoVersion(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for topic, key := range map[string]string{topics.Positions: "\x00p", topics.Repartition: "", topics.Changelog: "cat"} {
		t.Run(topic, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := counted(t)
				for p := range int32(3) {
					s.produce(&kgo.Record{Topic: topic, Partition: p, Key: []byte(key), Value: []byte("\x07later")})
				}
				s.start()
				if s.log.with("delete the topic") == 0 {
					t.Fatal("no line of the log has the remedy")
				}
				s.deleteTopic(topic)
				s.like("cat", 3)
				time.Sleep(90 * time.Second)
				s.want("cat", 10)
			})
		})
	}
}
