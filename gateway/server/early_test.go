package server_test

import (
	"crypto/rand"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// If a client registers while the gateway is still reading Kafka, it gets no counts until the
// gateway has caught up. The counts that the gateway reads before then are old, and may be lower than
// the counts that the client already has from another gateway.
func TestNoOldCountsWhileReading(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.running("cat", 1, 1)
		for range 4 { // too much for one response to a fetch; the feed skips these records
			filler := make([]byte, 600_000)
			rand.Read(filler)
			w.produce(w.topics.Live, "cat", filler)
		}
		live := w.running("cat", 100, 100)
		var away atomic.Bool // while it is true, Kafka answers only fetches from the start of a partition
		away.Store(true)
		w.cluster.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
			w.cluster.KeepControl()
			for _, topic := range r.(*kmsg.FetchRequest).Topics {
				for _, p := range topic.Partitions {
					if p.FetchOffset > 0 && away.Load() {
						return nil, errors.New("away"), true
					}
				}
			}
			return nil, nil, false
		})
		g := w.gateway(nil)
		defer g.stop()
		if got := g.metric("likes_gateway_videos", ""); got != 1 {
			t.Fatalf("the gateway has read counts of %v videos, want 1, with its old count", got)
		}
		v := g.connect()
		defer v.leave()
		v.register("cat")
		v.expect()
		away.Store(false)
		v.expect(liveEvent(live))
	})
}
