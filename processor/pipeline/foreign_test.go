package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// Other programs write records into the internal topics. A running processor keeps counting.
// Counting also goes on after a restart, whether the stores are kept or deleted.
func TestForeignRecordsInStateTopics(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
		begin := func() (stop func()) {
			cfg.Metrics = prometheus.NewRegistry()
			end := pipelinetest.Start(t, cfg)
			time.Sleep(10 * time.Second)
			return func() {
				t.Helper()
				if !health.Ready() {
					t.Errorf("not ready: %v", health)
				}
				end()
			}
		}
		stop := begin()
		cl := pipelinetest.Reader(kafka, cfg.Topics.Live, cfg.Topics.Changelog)
		home := int32(likes.Partition([]byte("cat"), 3))
		produce := func(topic string, partition int32, key, value string) {
			t.Helper()
			kafkatest.Produce(t, cl, &kgo.Record{Topic: topic, Partition: partition, Key: []byte(key), Value: []byte(value)})
		}
		foreign := func(state ...string) { // the topics given as arguments also get an unreadable batch
			for p := range int32(3) {
				produce(cfg.Topics.Repartition, p, "", "hello")
				produce(cfg.Topics.Repartition, p, "cat", "")
				produce(cfg.Topics.Positions, p, "", "hello")
				produce(cfg.Topics.Positions, p, "\x00p", "hello")
				produce(cfg.Topics.Changelog, p, "", "hello")
				produce(cfg.Topics.Changelog, p, "\x00p", "hello")
				produce(cfg.Topics.Changelog, p, "never liked", "hello")
				for _, topic := range state {
					pipelinetest.Bomb.Produce(t, cl, topic, p)
				}
			}
			produce(cfg.Topics.Changelog, home, "cat", "hello")
		}
		total, changelog := uint64(0), ""
		read := func() {
			t.Helper()
			kafkatest.Poll(t, cl, 2*time.Minute+10*time.Second, func(r *kgo.Record) {
				if r.Topic == cfg.Topics.Changelog {
					if string(r.Key) == "cat" {
						changelog = string(r.Value)
					}
					return
				}
				running, err := likes.ParseRunningCounts(r.Value)
				if err != nil {
					t.Error(err)
				}
				total = uint64(running.Total)
			})
		}
		check := func(when string, want uint64) {
			t.Helper()
			produce(cfg.Topics.Ingestion, 0, "", "cat")
			read()
			if total != want {
				t.Errorf("%s: %d likes in total, want %d", when, total, want)
			}
			if changelog == "hello" {
				t.Errorf("%s: the changelog still has a foreign record for a video", when)
			}
		}
		check("before any foreign record", 1)
		foreign(cfg.Topics.Repartition, cfg.Topics.Positions)
		read()
		if changelog == "hello" {
			t.Error("the changelog still has a foreign record for a video; want it repaired even if no likes come")
		}
		check("after foreign records reached a running processor", 2)
		stop()
		foreign(cfg.Topics.Repartition, cfg.Topics.Positions)
		stop = begin()
		check("after a restart with the stores", 3)
		foreign(cfg.Topics.Repartition, cfg.Topics.Positions, cfg.Topics.Changelog)
		stop()
		cfg.Stores = new(pipelinetest.Disks)
		stop = begin()
		check("after a restart without the stores", 4)
		stop()
		if log.With("no processor wrote") == 0 || log.With("interrupted") != 0 {
			t.Errorf("want the log to mention foreign records, and not to mention an interrupted task: %s", log.All())
		}
	})
}

// The positions are lost, and the changelog gets a new leader, so tasks have to search several topics for their
// progress. Each of these topics has a batch that cannot be read, and the tasks skip these batches.
func TestUnreadableBatchesInASearch(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 7)
		time.Sleep(25 * time.Second)
		s.Like("cat", 1)
		s.Stop()
		topics, home := s.Cfg.Topics, s.PartitionOf("cat")
		bomb := pipelinetest.Bomb
		bomb.Produce(t, s.Client, topics.Repartition, home)
		bomb.Produce(t, s.Client, topics.Changelog, home)
		bomb.Produce(t, s.Client, topics.Aggregations[0], 0)
		s.DeleteTopic(topics.Positions)
		if err := s.Kafka.MoveTopicPartition(topics.Changelog, home, 0); err != nil {
			t.Fatal(err)
		}
		s.Start()
		s.Like("cat", 1)
		time.Sleep(25 * time.Second)
		if total := s.Total(); total != 9 {
			t.Errorf("the total is %d, want 9", total)
		}
	})
}
