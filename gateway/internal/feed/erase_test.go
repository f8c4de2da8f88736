package feed_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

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
