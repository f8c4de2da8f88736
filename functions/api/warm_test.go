package api_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
)

// After Warm, a viewer's first request needs neither a new Kafka client nor a producer id.
func TestWarmCoversViewers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Viewers = viewersOn })
		kafka := w.start(topic, viewersOn.Intents)
		if err := w.api.Warm(t.Context()); err != nil {
			t.Fatal(err)
		}
		clients := w.made.Load()
		var ids atomic.Int32
		kafka.ControlKey(int16(kmsg.InitProducerID), func(kmsg.Request) (kmsg.Response, error, bool) {
			ids.Add(1)
			return nil, nil, false
		})
		got := serve(w.api, request("PUT", "/viewers/ann/likes/cat", ""))
		if made := w.made.Load() - clients; got.Code != 202 || made != 0 || ids.Load() != 0 {
			t.Errorf("%d %s after %d new clients and %d producer ids, want 202 and none", got.Code, got.Body, made, ids.Load())
		}
	})
}
