package api_test

import (
	"context"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
)

// During an outage, the first likes are answered 503 by their deadline, and later likes are
// answered 503 at once. None of these likes is sent to Kafka after its answer. When Kafka is back,
// likes are accepted without a restart. The log has three lines about the outage.
func TestKafkaGoesAndComesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		first := w.start(topic)
		if got, _ := w.like("a"); got.Code != 200 {
			t.Fatalf("a like with Kafka up: %d %s, want 200", got.Code, got.Body)
		}
		first.Close()
		for range 3 {
			got, took := w.like("lost")
			unavailable(t, got, took, "may or may not be stored; if you send it again, it may count twice")
		}
		for range 20 {
			got, took := w.like("refused")
			unavailable(t, got, took, "Kafka has stored no likes for a while, and the like is not stored: wait a second, then send it again")
			if took != 0 { // no like waits, since attempts to connect to the closed broker fail at once
				t.Errorf("a like waited %s in an outage, want an answer at once", took)
			}
			time.Sleep(300 * time.Millisecond)
		}
		second := w.start(topic)
		time.Sleep(time.Minute)
		if n := stored(second); n != 0 {
			t.Errorf("%d likes were sent to Kafka after the API had answered them with 503, want none", n)
		}
		if got, took := w.like("b"); got.Code != 200 {
			t.Errorf("a like after the outage: %d %s after %s, want 200", got.Code, got.Body, took)
		}
		if got := records(t, second, kgo.Dialer(w.dial)); len(got) != 1 || string(got[0].Value) != "b" {
			t.Errorf("records after the outage: %v, want only the like of video b", got)
		}
		got := w.lines()
		if len(got) != 3 || got[0] != "likes are refused" || got[2] != "likes are accepted again" {
			t.Errorf("log: %q, want two lines about the outage's beginning and one about its end", got)
		}
	})
}

// Two of three brokers are on a dead host, and attempts to connect to that host hang. Likes reach
// the third broker in time.
func TestDeadHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w *world
		dialer := func(timeout time.Duration) kgo.Opt {
			return kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
				if !strings.HasPrefix(address, "dead:") {
					return w.dial(ctx, network, address)
				}
				ctx, cancel := context.WithTimeout(ctx, timeout)
				defer cancel()
				<-ctx.Done()
				return nil, &net.OpError{Op: "dial", Net: network, Err: ctx.Err()}
			})
		}
		w = newWorld(t, func(c *api.Config) {
			c.Brokers, c.Deadline, c.Dialer = []string{"dead:9092", "dead:9093", "localhost:9092"}, 3*time.Second, dialer
		})
		w.start(topic)
		if got, took := w.like("a"); got.Code != 200 {
			t.Errorf("%d %s after %s, want 200", got.Code, got.Body, took)
		}
	})
}

// If a like has an idempotency key, its 503 answer recommends sending the like again with that key. The answer
// never claims that the like is not stored: even if this request has stored nothing, an earlier request may
// have stored the like.
func TestUnconfirmedLikeWithAKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for range 4 { // the last request is refused at once
			start := time.Now()
			got := serve(w.api, request("POST", "/videos/a/likes", "", "Idempotency-Key", `"k1"`))
			unavailable(t, got, time.Since(start), "send it again with the same Idempotency-Key: it counts once")
			if strings.Contains(got.Body.String(), "the like is not stored") {
				t.Errorf("the answer is %s, but an earlier request may have stored the like", got.Body)
			}
		}
	})
}

// In a long outage the Kafka client is replaced, and the new one works.
func TestClientThatKeepsFailingIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for begin := time.Now(); time.Since(begin) < 10*deadline; time.Sleep(time.Second) {
			got, took := w.like("lost")
			unavailable(t, got, took, "stored")
		}
		if n := w.made.Load(); n < 2 || n > 5 {
			t.Errorf("%d Kafka clients were created during an outage of ten times the deadline, want 2 to 5", n)
		}
		w.start(topic)
		time.Sleep(time.Second) // wait until the API sends likes to Kafka again
		if got, _ := w.like("b"); got.Code != 200 {
			t.Errorf("a like with Kafka up: %d %s, want 200", got.Code, got.Body)
		}
	})
}

// If the Kafka client is replaced while likes wait in it, these likes fail because their client is closed.
// Their answers must name Kafka as the cause, and must not claim that the server is shutting down.
func TestLikeOfAReplacedClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		w.start(topic)
		if got, _ := w.like("a"); got.Code != 200 {
			t.Fatalf("a like with Kafka up: %d %s, want 200", got.Code, got.Body)
		}
		w.mute.Store(true)
		var wg sync.WaitGroup
		for range 40 { // send so many likes that some are always waiting for each partition
			wg.Go(func() {
				got, took := w.like("lost")
				unavailable(t, got, took, "Kafka ")
			})
			time.Sleep(deadline / 8)
		}
		wg.Wait()
		if n := w.made.Load(); n < 2 {
			t.Errorf("%d Kafka clients were created, want at least 2, since the first must be replaced", n)
		}
	})
}

// A like is answered by its deadline even if Kafka accepts connections but does not
// answer, or if Kafka reports again and again that replicas did not confirm in time. The answer
// states that the like may or may not be stored. In the second case, the like is in fact stored
// exactly once.
func TestKafkaDoesNotConfirm(t *testing.T) {
	for _, tc := range []struct {
		name   string
		begin  func(*world, *kfake.Cluster)
		stored int
	}{
		{"no answer", func(w *world, _ *kfake.Cluster) { w.mute.Store(true) }, 0},
		{"replicas do not confirm in time", func(_ *world, c *kfake.Cluster) {
			c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Err: kerr.NotEnoughReplicasAfterAppend, Count: -1})
		}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, nil)
			kafka := w.start(topic)
			tc.begin(w, kafka)
			got, took := w.like("a")
			unavailable(t, got, took, "may or may not be stored")
			w.mute.Store(false)
			time.Sleep(time.Minute)
			if n := stored(kafka); n != tc.stored {
				t.Errorf("%s: %d likes a minute later, want %d", tc.name, n, tc.stored)
			}
		})
	}
}

// A dead connection is detected within the deadline, and the like is sent over another connection
// and stored once.
func TestConnectionThatDiedSilently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		if got, _ := w.like("a"); got.Code != 200 {
			t.Fatalf("the first like: %d %s, want 200", got.Code, got.Body)
		}
		w.frozen.Store(true)
		got, took := w.like("b")
		if got.Code != 200 || took > deadline {
			t.Errorf("a like over a dead connection: %d %s after %s, want 200 within %s", got.Code, got.Body, took, deadline)
		}
		if n := stored(kafka); n != 2 {
			t.Errorf("%d likes, want 2", n)
		}
	})
}

// A request in a Lambda has a deadline of its own. If that deadline comes before Config.Deadline has passed,
// the API answers shortly before the request's deadline.
func TestDeadlineOfTheRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for _, tc := range []struct{ given, most time.Duration }{
			{time.Second, 800 * time.Millisecond},
			{100 * time.Millisecond, 0},
			{time.Minute, deadline},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), tc.given)
			start := time.Now()
			got := serve(w.api, request("POST", "/videos/a/likes", "").WithContext(ctx))
			cancel()
			unavailable(t, got, time.Since(start), "in time")
			if took := time.Since(start); took > tc.most {
				t.Errorf("a request with a timeout of %s was answered after %s, want at most %s",
					tc.given, took, tc.most)
			}
		}
		kafka := w.start(topic)
		time.Sleep(time.Minute)
		if n := stored(kafka); n != 0 {
			t.Errorf("%d likes were sent to Kafka after the API had answered them with 503, want none", n)
		}
	})
}

// A canceled request returns at once, and does not cancel the likes of other requests.
func TestCanceledRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		w.hang(kafka, time.Second)
		ctx, leave := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() {
			start := time.Now()
			got := serve(w.api, request("POST", "/videos/gone/likes", "").WithContext(ctx))
			if took := time.Since(start); got.Code == 200 || took > 500*time.Millisecond {
				t.Errorf("canceled request: %d after %s, want an error status as soon as it is canceled",
					got.Code, took)
			}
		})
		for range 10 {
			wg.Go(func() {
				if got, _ := w.like("stays"); got.Code != 200 {
					t.Errorf("a like of another client: %d %s, want 200", got.Code, got.Body)
				}
			})
		}
		time.Sleep(500 * time.Millisecond)
		leave()
		wg.Wait()
		if lines := w.lines(); len(lines) != 0 {
			t.Errorf("log: %q, want nothing, since Kafka did not fail", lines)
		}
	})
}

// If too many likes wait for Kafka, the next like is answered 429 at once.
func TestTooManyInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.InFlight = 2 })
		kafka := w.start(topic)
		w.hang(kafka, time.Second)
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				if got, _ := w.like("a"); got.Code != 200 {
					t.Errorf("a like that waits: %d %s, want 200", got.Code, got.Body)
				}
			})
		}
		time.Sleep(100 * time.Millisecond)
		got, took := w.like("b")
		if text := body(t, got); got.Code != 429 || got.Header().Get("Retry-After") == "" || took != 0 || !strings.Contains(text, "2 likes") {
			t.Errorf("a like over the limit: %d %s after %s, want 429 with Retry-After at once", got.Code, text, took)
		}
		wg.Wait()
		if got, _ := w.like("c"); got.Code != 200 {
			t.Errorf("a like when there is room again: %d, want 200", got.Code)
		}
		if n := stored(kafka); n != 3 {
			t.Errorf("%d likes, want 3", n)
		}
	})
}

// The processor creates the topic. Until the topic exists, the answer to a like states that the
// topic is missing.
func TestTopicIsMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start("another")
		for range 2 {
			got, took := w.like("a")
			unavailable(t, got, took, "start a processor")
		}
		if err := kafka.CreateTopic(topic, 3, nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond) // wait until the Kafka client has given up on the previous like
		if got, took := w.like("b"); got.Code != 200 {
			t.Errorf("a like once the topic exists: %d %s after %s, want 200", got.Code, got.Body, took)
		}
		if n := stored(kafka); n != 1 {
			t.Errorf("%d likes, want 1", n)
		}
	})
}

// Close waits for likes that Kafka has not confirmed yet.
func TestCloseWaitsForLikes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		w.hang(kafka, time.Second)
		var wg sync.WaitGroup
		wg.Go(func() {
			if got, _ := w.like("a"); got.Code != 200 {
				t.Errorf("a like that had begun before Close: %d %s, want 200", got.Code, got.Body)
			}
		})
		time.Sleep(100 * time.Millisecond)
		w.api.Close()
		wg.Wait()
		got, took := w.like("b")
		unavailable(t, got, took, "shutting down")
		if n := stored(kafka); n != 1 {
			t.Errorf("%d likes, want 1", n)
		}
	})
}

// Warm returns an error if Kafka cannot be reached. It returns nil if its context is canceled.
func TestWarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		if err := w.api.Warm(t.Context()); err == nil || !strings.Contains(err.Error(), "open connections to Kafka") {
			t.Errorf("Warm without Kafka: %v, want an error that states what was attempted", err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := w.api.Warm(ctx); err != nil {
			t.Errorf("Warm that was canceled: %v, want nil", err)
		}
		w.start(topic)
		if err := w.api.Warm(t.Context()); err != nil {
			t.Errorf("Warm with Kafka up: %v, want nil", err)
		}
	})
}
