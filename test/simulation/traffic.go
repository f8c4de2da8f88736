package simulation

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/test/apitest"
)

// crowd sends likes, both through the API and with a plain Kafka producer. It keeps track of
// which likes were acknowledged.
type crowd struct {
	w     *world
	wires [2]*wire // one wire for the API, and one for the plain producer
	api   *api.API
	plain *kgo.Client
	busy  sync.WaitGroup
	// intents is like plain. kfake panics at a request with two deleted topics, which a shared client would send.
	intents *kgo.Client

	mu      sync.Mutex // guards the rest
	acked   map[string]likesSent
	unknown map[string]likesSent
	keyed   []*keyedLike
	grown   []time.Time // the times at which the ingestion topic gained a partition or lost records with keys
	bad     int         // acknowledged records that are not likes
	anyone  bool        // whether likes also come from other senders; the crowd does not track such likes
	last    time.Time   // when the last attempt to send a like ended
}

// likesSent holds the number of likes and the number of unlikes of a video.
type likesSent struct{ likes, unlikes uint64 }

// deadline is how long the API tries to send a like.
const deadline = 800 * time.Millisecond

func (c *crowd) begin(w *world) {
	c.w, c.acked, c.unknown = w, make(map[string]likesSent), make(map[string]likesSent)
	for i := range c.wires {
		// The latency is capped. With a higher latency, few likes would be acknowledged before the deadline.
		c.wires[i] = w.newWireWith(min(w.plan.latency, deadline/4))
	}
	var err error
	if c.api, err = apitest.New(api.Config{Deadline: deadline, Brokers: w.cluster.ListenAddrs(), Topic: w.topics.Ingestion,
		Kafka: []kgo.Opt{kgo.Dialer(c.wires[0].dial)}}); err != nil {
		panic(err)
	}
	c.plain, err = kgo.NewClient(kgo.SeedBrokers(w.cluster.ListenAddrs()...), kgo.Dialer(c.wires[1].dial), kgo.ClientID("plain"),
		kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(2<<20),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.AllowIdempotentProduceCancellation(),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.MetadataMaxAge(2*time.Second), kgo.RequestTimeoutOverhead(3*time.Second))
	if err != nil {
		panic(err)
	}
	c.intents = w.client(c.plain.Opts()...)
}

// close waits for the requests in flight.
func (c *crowd) close() {
	c.busy.Wait()
	c.api.Close()
	c.plain.Close()
	c.intents.Close()
}

// post sends one like through the API and returns the status code.
func (c *crowd) post(video string) int {
	r := httptest.NewRequest(http.MethodPost, "/dev/videos/"+url.PathEscape(video)+"/likes", strings.NewReader("{}"))
	answer := httptest.NewRecorder()
	c.api.ServeHTTP(answer, r)
	switch answer.Code {
	case http.StatusOK:
		c.account(video, 1, true)
	case http.StatusServiceUnavailable:
		c.account(video, 1, false)
	case http.StatusTooManyRequests:
	default:
		c.w.addViolation("a like of %q got the status %d: %s", video, answer.Code, answer.Body)
	}
	return answer.Code
}

// put uses the plain producer to send one like with the given event time.
func (c *crowd) put(partition int32, video string, at time.Time) {
	c.putLikes(partition, video, at, 1)
}

// putLikes sends one record that stands for n likes. If n is negative, the record stands for −n unlikes.
func (c *crowd) putLikes(partition int32, video string, at time.Time, n int64) {
	r := &kgo.Record{Partition: partition, Value: []byte(video), Timestamp: at}
	if n != 1 {
		r.Headers = []kgo.RecordHeader{{Key: "count", Value: strconv.AppendInt(nil, n, 10)}}
	}
	err := c.produce(r)
	c.account(video, n, err == nil)
}

// produce sends a record, and gives up after four seconds. It uses a context for this limit.
// The client's own delivery timeout is not suitable: that timeout is measured from the record's
// timestamp, and the timestamp may be old.
func (c *crowd) produce(r *kgo.Record) error {
	ctx, cancel := context.WithTimeout(context.Background(), 4*time.Second)
	defer cancel()
	r.Topic = c.w.topics.Ingestion
	return c.plain.ProduceSync(ctx, r).FirstErr()
}

// putInvalid sends a record that is not a like.
func (c *crowd) putInvalid(partition int32, key, value []byte, headers ...kgo.RecordHeader) {
	r := &kgo.Record{Partition: partition, Key: key, Value: value,
		Headers: append(headers, kgo.RecordHeader{Key: "from", Value: []byte("somebody\x00else")})}
	if err := c.produce(r); err == nil {
		c.mu.Lock()
		c.bad++
		c.mu.Unlock()
	}
}

func (c *crowd) account(video string, n int64, acked bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ledger := c.unknown
	if acked {
		ledger = c.acked
	}
	sent := ledger[video]
	if n < 0 {
		sent.unlikes += uint64(-n)
	} else {
		sent.likes += uint64(n)
	}
	ledger[video] = sent
	c.last = time.Now()
}

// liked reports whether the crowd's last attempt to send a like ended less than the duration d ago.
func (w *world) liked(d time.Duration) bool {
	w.crowd.mu.Lock()
	defer w.crowd.mu.Unlock()
	return time.Since(w.crowd.last) < d
}

// invalidValues returns record values that are not likes. The map key of each value is a text that
// must appear in the reason of the value's dead letter.
func invalidValues() map[string][]byte {
	return map[string][]byte{
		"not UTF-8":         []byte("caf\xe9"),
		"empty":             {},
		"longer":            []byte(strings.Repeat("x", 129)),
		"control character": []byte("two\nlines"),
	}
}

// likePattern describes how often the crowd sends likes, and what kinds of record it sends.
type likePattern struct {
	every time.Duration
	burst int
	odd   bool // also send several likes per record, unlikes, late and future likes, and invalid records
}

// videos returns the videos that the crowd likes.
func (c *crowd) videos() []string {
	videos := make([]string, c.w.plan.videos)
	for i := range videos {
		videos[i] = fmt.Sprintf("video-%02d", i)
	}
	if len(videos) > 3 {
		videos[1], videos[2], videos[3] = `"quoted\"`, "Füße-видео-動画", strings.Repeat("long", 32)
	}
	return videos
}

// like sends likes until ctx is done. It does not wait for responses, because
// real clients do not wait for each other.
func (c *crowd) like(ctx context.Context, rng random, m likePattern) {
	videos := c.videos()
	for sleep(ctx, rng.around(m.every)) {
		for range 1 + rng.IntN(m.burst) {
			// A few videos get most of the likes.
			video := videos[min(rng.IntN(len(videos)), rng.IntN(len(videos)))]
			partition := int32(rng.IntN(c.w.plan.ingestionPartitions))
			at := time.Now()
			x := rng.IntN(100)
			ago, ahead, n := rng.around(3*c.w.plan.pane), rng.N(time.Hour), int64(rng.IntN(12)-5)
			ago, ahead = c.w.plan.misdate(ago, ahead)
			c.busy.Go(func() {
				switch {
				case x < 25:
					c.insist(video, 1, max(0, int(n)-2))
				case x < 28:
					c.insist(video, -1, 1)
				case x < 50:
					c.post(video)
				case !m.odd || x < 80:
					c.put(partition, video, at)
				case x < 86 && n != 0:
					c.putLikes(partition, video, at, n)
				case x < 92:
					c.put(partition, video, at.Add(-ago))
				case x < 94:
					c.put(partition, "comet-"+video[:1], at.Add(ahead))
				default:
					if ahead%5 == 0 {
						c.putInvalid(partition, nil, []byte(video), kgo.RecordHeader{Key: "count", Value: []byte("0")})
						return
					}
					key, value := c.randomInvalid(x, ahead)
					c.putInvalid(partition, key, value)
				}
			})
		}
	}
}

func (c *crowd) randomInvalid(x int, d time.Duration) (key, value []byte) {
	switch n := int(d) % 40; {
	case n == 0:
		return nil, []byte(strings.Repeat("much ", 200_000)) // a megabyte
	case n < 10:
		return []byte("key"), nil
	case n < 18:
		return nil, invalidValues()["not UTF-8"]
	case n < 26:
		return []byte{0xff}, invalidValues()["empty"]
	case n < 34:
		return nil, invalidValues()["longer"]
	default:
		return nil, invalidValues()["control character"]
	}
}

// sleep waits for d. It returns false if ctx is done first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
