package count_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// A record cannot be read, but a processor may have written it. The record holds up
// only its own partition.
func TestRecordOfAnotherVersionHoldsItsPartition(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := pipelinetest.Reader(kafka, cfg.Topics.Live)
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
		if why := health.Of("count"); !strings.Contains(why, "start the version that wrote it") {
			t.Errorf("/readyz has %q for COUNT, want it to state what to do", why)
		}
		if pipelinetest.HeldUp(t, cfg, "count", "data missing") != 1 {
			t.Error("likes_held_up_tasks does not show exactly one task that is held up by missing data")
		}
		if n := log.With("start the version that wrote it"); n < 5 || n > 15 {
			t.Errorf("%d log lines about the record in ten minutes, want one a minute", n)
		}
		stop()
	})
}

// Another processor has found no counts of a video in the changelog, and has written a
// record that marks them as missing. A processor whose store has the counts writes them again.
func TestStoreHasWhatTheChangelogLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 7)
		time.Sleep(25 * time.Second) // until the counts are final
		s.Stop()
		none := schema.NoCounts("cat")
		none.Topic, none.Partition = s.Cfg.Topics.Changelog, s.PartitionOf("cat")
		s.Produce(none)
		s.Start()
		time.Sleep(15 * time.Second)
		var last *kgo.Record
		s.Read(s.Cfg.Topics.Changelog, func(r *kgo.Record) {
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
		s, link := pipelinetest.SlowStorage(t)
		videos := finalVideos(s, 2000)
		s.Stop()
		for _, id := range videos {
			s.Client.Produce(t.Context(), &kgo.Record{Topic: s.Cfg.Topics.Changelog, Partition: s.PartitionOf(id), Key: []byte(id), Value: []byte("hello")}, nil)
		}
		if err := s.Client.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		link.Bytes = slowBytes
		s.Start()
		time.Sleep(2 * time.Minute)
		wantCounts(s, videos)
	})
}
