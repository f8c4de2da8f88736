package feed_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// erase writes the tombstones of a video, as an operator does.
func (w *world) erase(video string, until time.Time) {
	w.Helper()
	for _, topic := range append(w.topics.Aggregations[:], w.topics.Live) {
		partition := int32(0)
		if topic == w.topics.Live {
			partition = int32(likes.Partition([]byte(video), 3))
		}
		r := &kgo.Record{Topic: topic, Partition: partition, Key: []byte(video), Headers: []kgo.RecordHeader{
			{Key: likes.ErasedUntil, Value: strconv.AppendInt(nil, until.UnixMilli(), 10)},
		}}
		if err := w.client.ProduceSync(w.Context(), r).FirstErr(); err != nil {
			w.Fatal(err)
		}
	}
}

// An erased video is gone from everything that the feed holds, even after a restart.
// Counts that come later are kept.
func TestErasedVideos(t *testing.T) {
	inWorld(t, func(w *world) {
		w.history = 1 << 20
		w.create()
		w.running("dog", 1, 1)
		w.publishHours(1)
		w.running("cat", 60, 60)
		f, stop := w.feed()
		time.Sleep(10 * time.Second)
		w.received("caught up")
		now := time.Now()
		if n := len(historyOf(f, 0, "cat", now.Add(-2*time.Hour), now).Counts); n != 60 {
			t.Fatalf("%d counts before the erasure, want 60", n)
		}
		w.erase("cat", now)
		time.Sleep(time.Second)
		w.received("running cat 0 of 0")
		if n := f.Counts().Videos(); n != 1 {
			t.Errorf("%d videos have counts, want 1 (only dog)", n)
		}
		check := func(total int64) {
			t.Helper()
			v := video(f, "cat")
			if v.Total() != total {
				t.Errorf("total %d, want %d", v.Total(), total)
			}
			if old := historyOf(f, 0, "cat", now.Add(-2*time.Hour), now.Truncate(pane)).Counts; len(old) != 0 {
				t.Errorf("%d counts in the history, want none", len(old))
			}
			if dog := video(f, "dog"); dog.Total() != 1 {
				t.Error("another video was erased, too")
			}
		}
		check(0)
		if last, current := f.Trending(0, now); len(last.Videos)+len(current.Videos) > 0 {
			t.Errorf("rankings %v, %v, want none", last, current)
		}
		stop()

		f, stop = w.feed() // as after a restart
		time.Sleep(10 * time.Second)
		check(0)
		time.Sleep(pane)
		w.final(0, "cat", 2, 2)
		time.Sleep(time.Second)
		check(2)
		stop()
	})
}

func tombstone(topic string, id likes.VideoID, until time.Time) *kgo.Record {
	return &kgo.Record{Topic: topic, Key: []byte(id),
		Headers: []kgo.RecordHeader{{Key: likes.ErasedUntil, Value: strconv.AppendInt(nil, until.UnixMilli(), 10)}}}
}

// A running gateway is cut off from Kafka while the dog is erased, and until the tombstone of its total is gone.
func TestErasureWhileCutOff(t *testing.T) {
	race.SkipShort(t)
	for name, tc := range map[string]struct {
		folder, finalsExpire, quiet bool
		cat                         uint64 // its likes in the history
	}{
		"for a day":                    {folder: true, cat: 6},
		"for a day, without a folder":  {cat: 6},
		"for a week":                   {folder: true, finalsExpire: true, cat: 6},
		"for a week, without a folder": {finalsExpire: true, cat: 1},
		"for a week without likes":     {folder: true, finalsExpire: true, quiet: true, cat: 5},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				if w.history = 1 << 20; tc.folder {
					w.store = newKeeper()
				}
				w.create()
				w.start = w.start.Add(-3 * day)
				w.pin("first", "dog")
				for id, n := range map[likes.VideoID]uint64{"cat": 5, "dog": 20} {
					w.closed(id, n, w.start)
					w.running(id, 0, n)
				}
				f, stop := w.feed()
				defer stop()
				time.Sleep(10 * time.Second)
				w.expire(w.topics.Aggregations[:]...)

				w.cut(true)
				w.erase("dog", time.Now())
				w.expireTombstones("dog")
				if tc.finalsExpire {
					w.closed("owl", 1, w.start.Add(day))
					w.expire(w.topics.Aggregations[:]...)
				}
				time.Sleep(61 * time.Minute)
				if !tc.quiet {
					w.closed("cat", 1, w.start.Add(2*day))
				}
				w.cut(false)
				time.Sleep(time.Minute)

				if cat, dog := video(f, "cat"), video(f, "dog"); cat.Total() != 5 || dog.Total() != 0 {
					t.Errorf("the totals of cat and dog are %d and %d, want 5 and 0", cat.Total(), dog.Total())
				}
				for id, want := range map[likes.VideoID]uint64{"cat": tc.cat, "dog": 0} {
					sum, err := f.History().Sum(id, w.start, w.start.Add(3*day), time.Now())
					if err != nil || sum.Likes != want {
						t.Errorf("the history of %s has %+v, %v, want %d likes", id, sum, err, want)
					}
				}
			})
		})
	}
}

// pin writes a record that stays into a video's partition of the running counts. kfake's compaction would otherwise
// spare the last record, and move the partition's start, which Apache Kafka does not.
func (w *world) pin(id, video likes.VideoID) {
	r := w.liveRecord(id, 1, 1)
	r.Partition = w.liveRecord(video, 0, 0).Partition
	w.produce(r)
}

// expireTombstones compacts the running counts, so that nothing is left of an erased video.
func (w *world) expireTombstones(erased likes.VideoID) {
	w.Helper()
	w.pin("last", erased)
	changes := []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("compact")}, {Name: "delete.retention.ms", Value: new("0")}}
	if _, err := kadm.NewClient(w.client).AlterTopicConfigs(w.Context(), changes, w.topics.Live); err != nil {
		w.Fatal(err)
	}
	w.cluster.Compact()
	reader := w.newClient(kgo.ConsumeTopics(w.topics.Live))
	defer reader.Close()
	kafkatest.Poll(w, reader, time.Second, func(r *kgo.Record) {
		if string(r.Key) == string(erased) {
			w.Fatalf("compaction has left a record of %s", erased)
		}
	})
}
