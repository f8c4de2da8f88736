package api_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
)

// slow makes Kafka take some time for each request that the API sends, until the returned
// function is called.
func (w *world) slow(c *kfake.Cluster, each time.Duration) (end func()) {
	var over atomic.Bool
	for _, key := range []kmsg.Key{kmsg.Produce, kmsg.Metadata, kmsg.ApiVersions, kmsg.InitProducerID} {
		c.ControlKey(int16(key), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			if !over.Load() {
				c.SleepControl(func() { time.Sleep(each) })
			}
			return nil, nil, false
		})
	}
	return func() { over.Store(true) }
}

// A busy machine can make Kafka slow for minutes. Likes are accepted even if each request
// to Kafka takes a fifth of a like's deadline. That is still true after an outage.
func TestSlowBroker(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		end := w.slow(kafka, deadline/5)
		w.crowd(deadline) // the first likes also wait for connections
		if got := w.crowd(time.Minute); got.stored != got.sent {
			t.Errorf("%d of %d likes were accepted, want all", got.stored, got.sent)
		}
		w.mute.Store(true)
		w.crowd(3 * deadline)
		w.mute.Store(false)
		w.crowd(4 * deadline) // the API must reconnect, which takes several slow requests in a row
		if got := w.crowd(time.Minute); got.stored != got.sent {
			t.Errorf("after an outage, %d of %d likes were accepted, want all", got.stored, got.sent)
		}
		end()
		if got := w.crowd(time.Minute); got.stored != got.sent {
			t.Errorf("once Kafka was fast again, %d of %d likes were accepted, want all", got.stored, got.sent)
		}
	})
}
