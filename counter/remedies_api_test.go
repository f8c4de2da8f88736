package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/apitest"
)

const likeCat = "/videos/cat/likes"

// server is an API that runs against the Kafka cluster of a [site].
type server struct {
	*site
	*api.API
	deafUntil *atomic.Int64
}

// serve starts an API. The argument is the maximum number of likes that may be waiting for Kafka.
func (s *site) serve(inFlight int) server {
	deafUntil := new(atomic.Int64)
	kafka := append(s.kafka(), kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := s.dial(ctx, network, addr)
		return deafConn{conn, deafUntil}, err
	}))
	a, err := apitest.New(api.Config{Deadline: 4 * time.Second, InFlight: inFlight, Brokers: []string{"localhost:9092"}, Kafka: kafka})
	s.Must(err)
	return server{s, a, deafUntil}
}

// post returns a POST request with one Idempotency-Key header for each key.
func post(path, body string, keys ...string) *http.Request {
	r := httptest.NewRequest("POST", path, strings.NewReader(body))
	r.Header["Idempotency-Key"] = keys
	return r
}

// cutOff gives a request a body that ends early.
func cutOff(r *http.Request) *http.Request {
	r.Body = io.NopCloser(iotest.ErrReader(errors.New("cut off")))
	return r
}

func batchOfCats(n int) string {
	return `{"likes":[` + strings.TrimSuffix(strings.Repeat(`{"video":"cat"},`, n), ",") + `]}`
}

func (a server) answer(r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	a.ServeHTTP(w, r)
	return w
}

// refuses checks that the API refuses a request, and that its answer names the given remedy. It returns the
// answer.
func (a server) refuses(r *http.Request, remedy string) []byte {
	a.Helper()
	w := a.answer(r)
	if w.Code == http.StatusOK || !strings.Contains(w.Body.String(), remedy) {
		a.Fatalf("%s: %d %s, want a refusal with %q", r.RequestURI, w.Code, w.Body, remedy)
	}
	return w.Body.Bytes()
}

// accepts checks that the API accepts a request. The last argument is the number of likes
// that the request adds to the video "cat".
func (a server) accepts(r *http.Request, likes int64) {
	a.Helper()
	if w := a.answer(r); w.Code != http.StatusOK {
		a.Fatalf("%s: %d %s, want 200", r.RequestURI, w.Code, w.Body)
	}
	a.sent += likes
}

// The API refuses a wrong request, and its answer names a remedy. Once the client has applied the remedy,
// the API accepts the request.
func TestRemediesForWrongRequests(t *testing.T) {
	inSite(t, func(s *site) {
		a := s.serve(4)
		defer a.Close()
		var others []string // videos with one like
		blanks := strings.Repeat(" ", 200<<10)
		for _, tc := range []struct {
			wrong  *http.Request
			remedy string
			right  []*http.Request
			video  string // the video that gets one like from each correct request
		}{
			{post("/cat", ""), "use POST /videos/{id}/likes", []*http.Request{post(likeCat, ""), post("/dev"+likeCat, "")}, "cat"},
			{post("/videos/a/b/likes", ""), "write a slash within an id as %2F", []*http.Request{post("/videos/a%2Fb/likes", "")}, "a/b"},
			{post("/videos/../likes", ""), "give the video another id", []*http.Request{post("/videos/.../likes", "")}, "..."},
			{post("/videos/%FF/likes", ""), "send 1 to 128 bytes of UTF-8", []*http.Request{post("/videos/%C3%BF/likes", "")}, "ÿ"},
			{post(likeCat, blanks), "send none, or at most 65536 bytes", []*http.Request{post(likeCat, ""), post(likeCat, blanks[:65536])}, "cat"},
			{cutOff(post(likeCat, "{}")), "send all of it, or none", []*http.Request{post(likeCat, "{}"), post(likeCat, "")}, "cat"},
			{post(likeCat, "", "a b"), "send 1 to 256 printable ASCII characters in double quotes", []*http.Request{post(likeCat, "", `"a b"`)}, "cat"},
			{post(likeCat, "", "k1", "k2"), "send one, since a request is one like", []*http.Request{post(likeCat, "", "k1")}, "cat"},
			{post("/likes", `["cat"]`), `send {\"likes\":[`, []*http.Request{post("/likes", `{"likes":[{"video":"cat","key":"k3","count":1}]}`)}, "cat"},
			{post("/likes", batchOfCats(1), "k4"), "give each like a key of its own", []*http.Request{post("/likes", `{"likes":[{"video":"cat","key":"k4"}]}`)}, "cat"},
			{cutOff(post("/likes", batchOfCats(1))), "send all of it", []*http.Request{post("/likes", batchOfCats(1))}, "cat"},
			{post("/likes", blanks+blanks+batchOfCats(2)), "bytes: send several batches", []*http.Request{post("/likes", blanks+batchOfCats(1)), post("/likes", blanks+batchOfCats(1))}, "cat"},
		} {
			a.refuses(tc.wrong, tc.remedy)
			for _, r := range tc.right {
				if tc.video == "cat" {
					a.accepts(r, 1)
				} else {
					a.accepts(r, 0)
					others = append(others, tc.video)
				}
			}
		}
		// When the API refuses POST /cat (the first case above), its answer also suggests the next two
		// requests. So the API must accept them.
		a.accepts(httptest.NewRequest("DELETE", likeCat, nil), -1)
		a.accepts(httptest.NewRequest("GET", "/videos/metadata", nil), 0)
		a.refuses(post("/likes", batchOfCats(5)), "(COUNTER_API_IN_FLIGHT): send several batches")
		a.accepts(post("/likes", batchOfCats(4)), 4)
		a.accepts(post("/likes", batchOfCats(1)), 1)
		s.recount()
		for _, video := range others {
			s.prints("inspect -o json "+video, `"published":1,`)
		}
	})
}

// In each case, the API is temporarily unable to store a like. The like is counted once if the client does what
// the answer demands.
func TestRemediesForUnstoredLikes(t *testing.T) {
	race.SkipSlow(t)
	for name, test := range map[string]func(server){
		"no topic": func(a server) {
			time.Sleep(20 * time.Second) // wait until the earlier likes are in final counts
			a.stop()
			a.deleteTopic(a.topics.Ingestion)
			a.partial = true
			a.refuses(post(likeCat, ""), "start a processor if none runs, since processors create the topic; then send it again")
			a.start()
			a.accepts(post(likeCat, ""), 1)
		},
		"an outage": func(a server) {
			a.away.Store(true)
			for range 3 {
				a.refuses(post(likeCat, ""), "did not confirm")
			}
			a.refuses(post(likeCat, ""), "stored no likes for a while, and the like is not stored: wait a second, then send it again")
			a.away.Store(false)
			time.Sleep(time.Second)
			a.accepts(post(likeCat, ""), 1)
		},
		"a shutdown": func(a server) {
			a.Close()
			a.refuses(post(likeCat, ""), "shutting down, and the like is not stored: send it again")
			other := a.serve(2)
			defer other.Close()
			other.accepts(post(likeCat, ""), 1)
		},
		"a late confirmation": func(a server) {
			a.accepts(post(likeCat, ""), 1)
			a.delayAnswers(5 * time.Second) // Kafka stores the like, but confirms it too late
			a.refuses(post(likeCat, "", "k"), "send it again with the same Idempotency-Key: it counts once")
			time.Sleep(2 * time.Second)
			a.accepts(post(likeCat, "", "k"), 1)
			time.Sleep(20 * time.Second)
			a.prints("audit", "1 record that was sent again")
		},
		"only a part of a batch is stored": func(a server) {
			end := a.fault(kmsg.Produce, kfake.Fault{Topic: a.topics.Ingestion, Partitions: []int32{a.partitionOf("k0")}, Err: kerr.InvalidRecord})
			like := func(i int) string { return fmt.Sprintf(`{"video":"cat","key":"k%d"}`, i) }
			var got struct{ Unconfirmed []int }
			answer := a.refuses(post("/likes", `{"likes":[`+like(0)+","+like(1)+`]}`), "send again those likes whose indexes are in the member 'unconfirmed'")
			a.Must(json.Unmarshal(answer, &got))
			end()
			for _, i := range got.Unconfirmed {
				a.accepts(post("/likes", `{"likes":[`+like(i)+`]}`), 0)
			}
			a.sent += 2
		},
		"too many likes": func(a server) {
			a.delayAnswers(500 * time.Millisecond)
			var first sync.WaitGroup
			first.Go(func() { a.accepts(post("/likes", batchOfCats(2)), 2) })
			synctest.Wait()
			a.refuses(post(likeCat, ""), "would wait for Kafka: send this again in a second")
			time.Sleep(time.Second)
			first.Wait()
			a.accepts(post(likeCat, ""), 1)
		},
		"too many likes still wait for Kafka after their deadline": func(a server) {
			a.accepts(post(likeCat, ""), 1)
			a.delayAnswers(9 * time.Second)
			for range 2 {
				a.refuses(post("/likes", `{"likes":[{"video":"dog"},{"video":"dog"}]}`), "did not confirm")
			}
			a.refuses(post(likeCat, ""), "too many likes wait for Kafka, and the like is not stored: wait a second, then send it again")
			time.Sleep(2 * time.Second)
			a.accepts(post(likeCat, ""), 1)
		},
		"too many batches": func(a server) {
			const slow, size = 256, 200 << 10 // these slow requests use up the API's memory for batches
			var all sync.WaitGroup
			for range slow {
				r := post("/likes", "")
				r.Body = io.NopCloser(io.MultiReader(strings.NewReader(strings.Repeat(" ", size)), meanwhile(func() { time.Sleep(500 * time.Millisecond) })))
				all.Go(func() { a.answer(r) })
			}
			synctest.Wait()
			a.refuses(post("/likes", batchOfCats(1)), "too many batches at once: send this one again in a second")
			time.Sleep(time.Second)
			a.accepts(post("/likes", batchOfCats(1)), 1)
			all.Wait()
		},
	} {
		t.Run(name, func(t *testing.T) {
			inSite(t, func(s *site) {
				a := s.serve(2)
				defer a.Close()
				test(a)
				s.recount()
			})
		})
	}
}

// delayAnswers prevents Kafka's answers from reaching the API until the duration d has passed.
func (a server) delayAnswers(d time.Duration) { a.deafUntil.Store(time.Now().Add(d).UnixNano()) }

// deafConn is a connection whose reads block until a given time.
type deafConn struct {
	net.Conn
	until *atomic.Int64
}

func (c deafConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	time.Sleep(time.Until(time.Unix(0, c.until.Load())))
	return n, err
}
