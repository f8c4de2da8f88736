package api_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/outage"
	"distributed-counter/internal/testing/race"
)

const (
	longDeadline = 25 * time.Second
	// noticedAfter is how long Kafka takes to give a broker up, if that was also its controller.
	noticedAfter = 14 * time.Second
)

// trio is an API with a long deadline, and three brokers. The first one leads all partitions, so no confirmed like
// tells the API that the others answer.
type trio struct {
	*testing.T
	virtual kfake.VirtualNetwork
	network *outage.Network
	kafka   *kfake.Cluster
	api     *api.API
}

func newTrio(t *testing.T, cfg api.Config) *trio {
	w := &trio{T: t}
	w.network = outage.New(w.virtual.DialContext)
	t.Cleanup(func() { time.Sleep(time.Second) }) // a dial may outlive its client
	w.kafka = kafkatest.Start(t, kfake.NumBrokers(3), kfake.Ports(9092, 9093, 9094), kfake.ListenFn(w.virtual.Listen),
		kfake.SeedTopics(3, topic, viewersOn.Intents)).Cluster
	w.elect(0)
	cfg.Brokers, cfg.Viewers = w.kafka.ListenAddrs(), viewersOn
	cfg.Deadline, cfg.Patience = longDeadline, deadline
	cfg.Dialer = func(timeout time.Duration) kgo.Opt {
		return kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			return w.network.Dial(ctx, network, addr)
		})
	}
	w.api = newAPI(t, cfg)
	t.Cleanup(func() { time.Sleep(deadline) }) // fake time would stand still while Close waits for dropped likes
	return w
}

func (w *trio) elect(broker int32) {
	for _, name := range []string{topic, viewersOn.Intents} {
		for partition := range int32(3) {
			if err := w.kafka.MoveTopicPartition(name, partition, broker); err != nil {
				w.Error(err)
			}
		}
	}
}

func (w *trio) failLeader(kind outage.Kind) {
	w.network.Begin(kind, w.kafka.ListenAddrs()[0])
	election := time.AfterFunc(noticedAfter, func() { w.elect(1) })
	w.Cleanup(func() { election.Stop() })
}

// abandon sends a request, and hangs up after a while.
func (w *trio) abandon(r *http.Request, after time.Duration) {
	ctx, hangUp := context.WithCancel(w.Context())
	defer hangUp()
	go serve(w.api, r.WithContext(ctx))
	time.Sleep(after)
}

// values returns the values of both topics, those of each partition in order.
func (w *trio) values() (all []string) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(w.kafka.ListenAddrs()...), kgo.Dialer(w.virtual.DialContext),
		kgo.ConsumeTopics(topic, viewersOn.Intents))
	if err != nil {
		w.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(w.Context(), time.Minute)
	defer cancel()
	for ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { all = append(all, string(r.Value)) })
	}
	return all
}

// likeNumber returns a plain like, a keyed one and a viewer's in turn, each of another video.
func likeNumber(n int) *http.Request {
	switch n % 3 {
	case 0:
		return request("POST", fmt.Sprintf("/videos/v%d/likes", n), "")
	case 1:
		return request("POST", fmt.Sprintf("/videos/v%d/likes", n), "", "Idempotency-Key", fmt.Sprintf(`"k%d"`, n))
	}
	return request("PUT", fmt.Sprintf("/viewers/u%d/likes/v%d", n, n), "")
}

func inEachOutage(t *testing.T, test func(*trio, outage.Kind)) {
	for _, kind := range outage.Kinds {
		for _, lambda := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s lambda=%t", kind, lambda), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { test(newTrio(t, api.Config{Lambda: lambda}), kind) })
			})
		}
	}
}

func TestFailedBrokerRefusesNoLike(t *testing.T) {
	race.SkipShort(t)
	inEachOutage(t, func(w *trio, kind outage.Kind) {
		const rate, sent = 200, 4000
		time.AfterFunc(time.Second, func() { w.failLeader(kind) })
		var all sync.WaitGroup
		var refused atomic.Int32
		for n := range sent {
			all.Go(func() {
				if serve(w.api, likeNumber(n)).Code >= 300 {
					refused.Add(1)
				}
			})
			time.Sleep(time.Second / rate)
		}
		all.Wait()
		values := w.values()
		slices.Sort(values)
		if n, distinct := len(values), len(slices.Compact(values)); refused.Load() > 0 || n != sent || distinct != sent {
			w.Errorf("%d refused, %d records, %d distinct; want each of %d once", refused.Load(), n, distinct, sent)
		}
	})
}

// While its instances wait, Lambda starts a new one for each like.
func TestFailedBrokerAtTheStart(t *testing.T) {
	for n := range 3 {
		inEachOutage(t, func(w *trio, kind outage.Kind) {
			w.failLeader(kind)
			start := time.Now()
			got := serve(w.api, likeNumber(n))
			if took := time.Since(start); got.Code >= 300 || took < noticedAfter || took > noticedAfter+3*time.Second {
				w.Errorf("%d %s after %s, want it accepted soon after %s", got.Code, got.Body, took, noticedAfter)
			}
		})
	}
}

// A viewer's requests keep their order in one API, even if their senders have stopped waiting.
func TestFailedBrokerKeepsTheOrder(t *testing.T) {
	inEachOutage(t, func(w *trio, kind outage.Kind) {
		w.failLeader(kind)
		for _, r := range [][2]string{{"PUT", "/likes/cat"}, {"DELETE", "/likes/cat"}, {"PUT", "/likes/dog"}, {"DELETE", ""}} {
			w.abandon(request(r[0], "/viewers/ann"+r[1], ""), noticedAfter/3)
		}
		if got, want := w.values(), []string{"+cat", "-cat", "+dog", "x"}; !slices.Equal(got, want) {
			w.Errorf("stored %q, want %q", got, want)
		}
	})
}

func TestFailedBrokerFillsAllPlaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTrio(t, api.Config{InFlight: 2})
		w.failLeader(outage.Silent)
		var all sync.WaitGroup
		for n, want := range []int{200, 200, 429, 429} {
			all.Go(func() {
				if got := like(w.api, "cat").Code; got != want {
					t.Errorf("like %d: status %d, want %d", n, got, want)
				}
			})
			time.Sleep(noticedAfter / 4)
		}
		all.Wait()
	})
}

// Without any broker, a long deadline delays no refusal. The refused likes are not sent when Kafka is back, although
// their deadline has not passed.
func TestSilenceEndsTheWait(t *testing.T) {
	inEachOutage(t, func(w *trio, kind outage.Kind) {
		likeBothWays(w.api)
		w.network.Begin(kind)
		began := time.Now()
		var all sync.WaitGroup
		for n := range 100 {
			all.Go(func() {
				start, most := time.Now(), deadline
				if start.Sub(began) > deadline+time.Second {
					most = deadline / 4 // the breaker is open
				}
				if got := serve(w.api, likeNumber(n)); got.Code != 503 || time.Since(start) > most {
					w.Errorf("like %d: %d after %s, want 503 within %s", n, got.Code, time.Since(start), most)
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
		all.Wait()
		w.network.End()
		time.Sleep(deadline)
		if got := likeBothWays(w.api); got != accepted {
			w.Errorf("after the outage: %v, want %v", got, accepted)
		}
		if got := w.values(); len(got) != 4 {
			w.Errorf("stored %q, want only the four accepted likes", got)
		}
	})
}

func TestSilenceDuringTheWait(t *testing.T) {
	inEachOutage(t, func(w *trio, kind outage.Kind) {
		w.failLeader(kind)
		allFail := time.Now().Add(noticedAfter / 2)
		time.AfterFunc(time.Until(allFail), func() { w.network.Begin(kind) })
		got := like(w.api, "cat")
		unavailable(w.T, got, time.Since(allFail), "may or may not be stored")
	})
}

func TestSilenceEndsAbandonedLikes(t *testing.T) {
	inEachOutage(t, func(w *trio, kind outage.Kind) {
		likeBothWays(w.api)
		w.network.Begin(kind)
		for n := range 3 {
			w.abandon(likeNumber(n), deadline/8)
		}
		time.Sleep(2 * deadline)
		w.network.End()
		if got := w.values(); len(got) != 2 {
			w.Errorf("stored %q, want only the two likes from before the outage", got)
		}
	})
}

// Some brokers answer, but elect no leader, and no caller stays until the deadline.
func TestAbandonedLikesOpenTheBreaker(t *testing.T) {
	inEachOutage(t, func(w *trio, kind outage.Kind) {
		likeBothWays(w.api)
		w.network.Begin(kind, w.kafka.ListenAddrs()[0])
		for range 3 {
			go w.abandon(likeNumber(0), 10*time.Second)
		}
		time.Sleep(longDeadline + time.Second/2)
		start := time.Now()
		got := like(w.api, "cat")
		unavailable(w.T, got, time.Since(start), "Kafka has stored no likes for a while")
	})
}
