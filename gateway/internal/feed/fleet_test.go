package feed_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/fleettest"
)

// With real processors, a sum has each like before its AsOf, and that follows the minutes, also while nobody likes.
func TestSumsAreAsOfTheLastClosedMinute(t *testing.T) {
	inWorld(t, func(w *world) {
		cfg := fleettest.Config(w.cluster, fleettest.Warnings(w.T))
		cfg.IdleAfter = 10 * time.Second // which a gateway cannot guess
		fleettest.Start(w.T, cfg)
		w.history = 1 << 20
		f, stop := w.feedOf(cfg.Group)
		defer stop()
		time.Sleep(39 * time.Second)
		w.produce(&kgo.Record{Topic: w.topics.Ingestion, Value: []byte("cat")})
		for liked := time.Now(); time.Since(liked) < 4*pane; time.Sleep(200 * time.Millisecond) {
			s := f.Status().History
			sum, err := f.History().Sum("cat", w.start, time.Now(), time.Now())
			if err != nil || s.Stale || s.AsOf.After(liked) && sum.Likes != 1 || time.Since(s.AsOf) > pane+20*time.Second {
				t.Fatalf("at %v: %+v, %v in the state %+v", time.Now(), sum, err, s)
			}
		}
	})
}
