package api_test

import (
	"encoding/json"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
	"distributed-counter/internal/format/pairs"
)

func intentsID(c *kfake.Cluster) string { return pairs.ShortID(c.TopicInfo(viewersOn.Intents).TopicID) }

// put returns the receipt of a viewer's like, which is zero unless the status is 202.
func (w *world) put(viewer string) (pairs.Receipt, int) {
	got := serve(w.api, request("PUT", "/viewers/"+viewer+"/likes/cat", ""))
	var answer struct{ Receipt string }
	json.Unmarshal(got.Body.Bytes(), &answer)
	receipt, _ := pairs.ParseReceipt(answer.Receipt)
	return receipt, got.Code
}

// From a cold start, receipts need no more metadata than anonymous likes do.
func TestReceiptsCostNoRequest(t *testing.T) {
	requests := func(write func(*world)) (n int32) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, func(c *api.Config) { c.Viewers = viewersOn })
			var seen atomic.Int32
			w.start(topic, viewersOn.Intents).ControlKey(int16(kmsg.Metadata), func(kmsg.Request) (kmsg.Response, error, bool) {
				seen.Add(1)
				return nil, nil, false
			})
			for range 5 {
				write(w)
				time.Sleep(time.Second)
			}
			n = seen.Load()
		})
		return n
	}
	likes := requests(func(w *world) { w.like("cat") })
	intents := requests(func(w *world) {
		if receipt, code := w.put("ann"); receipt.Topic == "" {
			w.t.Errorf("status %d and receipt %q, want one that names its topic", code, receipt)
		}
	})
	if likes == 0 || intents > likes {
		t.Errorf("%d requests for metadata, want no more than the %d for anonymous likes", intents, likes)
	}
}

func TestReceiptsNameATopicThatIsCreatedAgain(t *testing.T) {
	// After the shorter pause, the Kafka client still has the old topic's metadata.
	for _, pause := range []time.Duration{0, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, func(c *api.Config) {
				// A gap in the sequence numbers would tell the client of the new topic, but a broker may accept one.
				c.Viewers, c.Kafka = viewersOn, append(c.Kafka, kgo.DisableIdempotentWrite())
			})
			kafka := w.start(viewersOn.Intents)
			var concurrent sync.WaitGroup // their answers come in any order
			for range 100 {
				concurrent.Go(func() {
					if receipt, code := w.put("ann"); receipt.Topic != intentsID(kafka) {
						t.Errorf("status %d and receipt %q, want one of topic %s", code, receipt, intentsID(kafka))
					}
				})
			}
			concurrent.Wait()
			time.Sleep(deadline) // a very young client is not replaced
			if err := kafka.DeleteTopic(viewersOn.Intents); err != nil {
				t.Fatal(err)
			}
			if err := kafka.CreateTopic(viewersOn.Intents, 3, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(pause)
			for i := range 3 {
				if receipt, code := w.put("ann"); receipt.Topic != intentsID(kafka) && (i > 0 || code != 503) {
					t.Errorf("write %d after %v: status %d and receipt %q, want one of topic %s",
						i, pause, code, receipt, intentsID(kafka))
				}
			}
		})
	}
}
