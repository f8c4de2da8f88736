package feed_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
)

func TestIntentsThatWaitMakeCountsStale(t *testing.T) {
	inWorld(t, func(w *world) {
		w.viewers = pairs.Config{On: true, Intents: pairs.DefaultIntents, Group: "processors-viewer"}
		w.create()
		w.createProcessors()
		f, stop := w.feedOf("processors")
		defer func() { stop() }()
		expect := func(after time.Duration, stale bool, line string) {
			t.Helper()
			w.process(after, 0)
			if s := f.State(); s.Stale != stale || w.lines(line) != 1 {
				t.Errorf("state %+v and the log %q, want stale: %t, and one line with %q", s, w.logged, stale, line)
			}
		}
		admin := kadm.NewClient(w.client)
		apply := func(next int64) {
			var done kadm.Offsets
			done.AddOffset(w.viewers.Intents, 0, next, -1)
			if err := admin.CommitAllOffsets(w.Context(), w.viewers.Group, done); err != nil {
				t.Fatal(err)
			}
		}
		expect(35*time.Second, false, w.viewers.Intents) // the topic is missing
		if _, err := admin.CreateTopic(w.Context(), 1, 1, nil, w.viewers.Intents); err != nil {
			t.Fatal(err)
		}
		stop()
		f, stop = w.feedOf("processors")
		expect(35*time.Second, false, w.viewers.Group+" has no offsets")
		apply(0)
		w.produce(&kgo.Record{Topic: w.viewers.Intents, Key: []byte("ann"), Value: []byte("+cat")})
		expect(5*time.Second, true, "wait for the stage VIEWER")
		apply(1)
		expect(3*time.Second, false, "fresh again")
	})
}
