package feed_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// An error about another topic of the processors' group does not make counts stale.
func TestOtherTopicsOfTheGroup(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		w.cluster.ControlKey(int16(kmsg.OffsetFetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			w.cluster.KeepControl()
			if req.(*kmsg.OffsetFetchRequest).Groups[0].Group != "processors" {
				return nil, nil, false
			}
			resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
			at := []kmsg.OffsetFetchResponseGroupTopicPartition{{}}
			resp.Groups = []kmsg.OffsetFetchResponseGroup{{Group: "processors", Topics: []kmsg.OffsetFetchResponseGroupTopic{
				{Topic: w.topics.Ingestion, TopicID: w.cluster.TopicInfo(w.topics.Ingestion).TopicID, Partitions: at},
				{Topic: "staging", TopicID: [16]byte{1}, Partitions: []kmsg.OffsetFetchResponseGroupTopicPartition{{ErrorCode: kerr.UnknownTopicID.Code}}},
			}}}
			return resp, nil, true
		})
		f, stop := w.feedOf("processors")
		defer stop()
		w.process(10*time.Second, 0)
		if s := f.State(); s.Stale {
			t.Errorf("state %+v, want fresh", s)
		}
	})
}

// Counts that are stale again and again cause one warning a minute, and so does the last time, which lasts.
func TestFlappingIsLoggedOnceAMinute(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		_, stop := w.feedOf("processors")
		defer stop()
		for range 5 {
			w.process(4*time.Second, 0)
			time.Sleep(6 * time.Second)
		}
		if stale, fresh := w.lines("counts are stale"), w.lines("fresh again"); stale != 1 || fresh != 1 {
			t.Errorf("%d warnings and %d recoveries, want one of each: %q", stale, fresh, w.logged)
		}
		time.Sleep(30 * time.Second)
		if stale := w.lines("counts are stale"); stale != 2 {
			t.Errorf("%d warnings, want 2: %q", stale, w.logged)
		}
	})
}

// A gateway that starts some seconds before the first processor logs no warning.
func TestFirstStartIsQuiet(t *testing.T) {
	inWorld(t, func(w *world) {
		_, stop := w.feedOf("processors")
		defer stop()
		time.Sleep(10 * time.Second)
		w.create()
		w.createProcessors()
		w.process(10*time.Second, 0)
		if w.lines("level=WARN") > 0 || w.unready() != "" {
			t.Errorf("not ready: %q, log: %q; want ready, and no warning", w.unready(), w.logged)
		}
	})
}
