package pipeline_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
	"distributed-counter/likes"
	"distributed-counter/processor/schema"
)

// Other programs write records into the internal topics. A running processor keeps counting.
// Counting also goes on after a restart, whether the stores are kept or deleted.
func TestForeignRecordsInStateTopics(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		health, log := reports(&cfg), warnings(&cfg)
		begin := func() (stop func()) {
			cfg.Metrics = prometheus.NewRegistry()
			end := start(t, cfg)
			time.Sleep(10 * time.Second)
			return func() {
				t.Helper()
				if !health.ready() {
					t.Errorf("not ready: %v", health)
				}
				end()
			}
		}
		stop := begin()
		cl := reading(kafka, cfg.Topics.Live, cfg.Topics.Changelog)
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
					poison{2, 1, append(binary.AppendUvarint(nil, 2<<30), 0)}.produce(t, cl, topic, p)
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
		cfg.Stores = new(disks)
		stop = begin()
		check("after a restart without the stores", 4)
		stop()
		if log.with("no processor wrote") == 0 || log.with("interrupted") != 0 {
			t.Errorf("want the log to mention foreign records, and not to mention an interrupted task: %s", log.all())
		}
	})
}

// A record cannot be read, but a processor may have written it. The record holds up
// only its own partition.
func TestRecordOfAnotherVersionHoldsItsPartition(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		health, log := reports(&cfg), warnings(&cfg)
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := reading(kafka, cfg.Topics.Live)
		videos := make(map[int32]string) // one per partition
		for _, id := range []string{"a", "b", "c", "d", "e", "f", "g", "h"} {
			videos[int32(likes.Partition([]byte(id), 3))] = id
		}
		kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Repartition, Value: []byte("\x07later")})
		time.Sleep(10 * time.Minute)
		for _, id := range videos {
			kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte(id)})
		}
		got := make(map[string]bool)
		kafkatest.Poll(t, cl, 5*time.Second, func(r *kgo.Record) { got[string(r.Key)] = true })
		if len(got) != 2 || got[videos[0]] {
			t.Errorf("videos with running counts: %v, want only the videos of partitions 1 and 2; "+
				"videos by partition: %v", got, videos)
		}
		if why := health.of("count"); !strings.Contains(why, "start the version that wrote it") {
			t.Errorf("/readyz has %q for COUNT, want it to state what to do", why)
		}
		if held(t, cfg, "count", "data missing") != 1 {
			t.Error("likes_held_up_tasks does not show exactly one task that is held up by missing data")
		}
		if n := log.with("start the version that wrote it"); n < 5 || n > 15 {
			t.Errorf("%d log lines about the record in ten minutes, want one a minute", n)
		}
		stop()
	})
}

// Another processor has found no counts of a video in the changelog, and has written a
// record that marks them as missing. A processor whose store has the counts writes them again.
func TestStoreHasWhatTheChangelogLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		s.like("cat", 7)
		time.Sleep(25 * time.Second) // until the counts are final
		s.stop()
		none := schema.NoCounts("cat")
		none.Topic, none.Partition = s.cfg.Topics.Changelog, s.partitionOf("cat")
		s.produce(none)
		s.start()
		time.Sleep(15 * time.Second)
		var last *kgo.Record
		s.read(s.cfg.Topics.Changelog, func(r *kgo.Record) {
			if string(r.Key) == "cat" {
				last = r
			}
		})
		if last == nil || last.Value == nil {
			t.Error("the changelog still has no counts of the video")
		}
	})
}

// Records of another program have replaced the counts of more videos than one
// transaction can write over a slow link. All these counts are written again.
func TestManyReplacedVideosOnASlowLink(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, link := slowStorage(t)
		videos := s.finalVideos(2000)
		s.stop()
		for _, id := range videos {
			s.cl.Produce(t.Context(), &kgo.Record{Topic: s.cfg.Topics.Changelog, Partition: s.partitionOf(id), Key: []byte(id), Value: []byte("hello")}, nil)
		}
		if err := s.cl.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		link.bytes = slowBytes
		s.start()
		time.Sleep(2 * time.Minute)
		s.wantCounts(videos)
	})
}

// The positions are lost, and the changelog gets a new leader, so tasks have to search several topics for their
// progress. Each of these topics has a batch that cannot be read, and the tasks skip these batches.
func TestUnreadableBatchesInASearch(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		s.like("cat", 7)
		time.Sleep(25 * time.Second)
		s.like("cat", 1)
		s.stop()
		topics, home := s.cfg.Topics, s.partitionOf("cat")
		bomb := poison{2, 1, append(binary.AppendUvarint(nil, 2<<30), 0)}
		bomb.produce(t, s.cl, topics.Repartition, home)
		bomb.produce(t, s.cl, topics.Changelog, home)
		bomb.produce(t, s.cl, topics.Aggregations[0], 0)
		s.deleteTopic(topics.Positions)
		if err := s.cluster.MoveTopicPartition(topics.Changelog, home, 0); err != nil {
			t.Fatal(err)
		}
		s.start()
		s.like("cat", 1)
		time.Sleep(25 * time.Second)
		if total := s.total(); total != 9 {
			t.Errorf("the total is %d, want 9", total)
		}
	})
}
