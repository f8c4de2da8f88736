package server_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/likes"
)

// stream is a client that keeps reading server-sent events.
type stream struct {
	w     *world
	resp  *http.Response
	close func()
	done  chan struct{} // closed when the response has ended

	mu     sync.Mutex // guards what follows
	blocks []string   // events, comments and other fields, each without its empty line
	err    error
}

// stream opens a stream of the counts of videos.
func (r *replica) stream(ids string, headers ...string) *stream {
	r.w.Helper()
	return r.follow("/videos/likes/stream?ids="+ids, headers...)
}

// follow opens a stream. The optional arguments are pairs of a header's name and its value.
func (r *replica) follow(path string, headers ...string) *stream {
	r.w.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://gateway"+path, nil)
	if err != nil {
		r.w.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	resp, err := r.http.Do(req)
	if err != nil {
		r.w.Fatal(err)
	}
	s := &stream{w: r.w, resp: resp, close: cancel, done: make(chan struct{})}
	go s.read()
	return s
}

func (s *stream) read() {
	defer close(s.done)
	defer s.resp.Body.Close()
	lines := bufio.NewReader(s.resp.Body)
	block := ""
	for {
		line, err := lines.ReadString('\n')
		s.mu.Lock()
		if line == "\n" {
			s.blocks = append(s.blocks, strings.TrimSuffix(block, "\n"))
			block = ""
		} else {
			block += line
		}
		s.err = err
		s.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// expect checks the blocks that have arrived since its last call. Each block must begin with the corresponding
// argument.
func (s *stream) expect(want ...string) {
	s.w.Helper()
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	equal := len(s.blocks) == len(want)
	for i := 0; equal && i < len(want); i++ {
		equal = strings.HasPrefix(s.blocks[i], want[i])
	}
	if !equal {
		s.w.Errorf("got\n%q\nwant\n%q", s.blocks, want)
	}
	s.blocks = nil
}

// sse converts a Socket.IO event, given in the form "name payload", to a server-sent event.
func sse(event string) string {
	name, payload, _ := strings.Cut(event, " ")
	return "event: " + name + "\ndata: " + payload
}

// A stream begins with the state of the feed and the current counts. After that, it carries
// the same changes that a client of Socket.IO gets, and a comment every 25 seconds.
func TestStream(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.Origins = []string{"https://good.example"} })
		defer g.stop()
		live := w.running("cat", 5, 45)
		final := w.final(0, "a,b", 12, 40)
		w.running("dog", 1, 1)
		time.Sleep(time.Second)
		s := g.stream("cat,a%2Cb", "Origin", "https://good.example")
		begin := time.Now()
		if h := s.resp.Header; s.resp.StatusCode != 200 || h.Get("Content-Type") != "text/event-stream; charset=utf-8" ||
			h.Get("Cache-Control") != "no-store, no-transform" || h.Get("Access-Control-Allow-Origin") != "https://good.example" {
			t.Errorf("got %d %v, want an event stream that the page may read", s.resp.StatusCode, h)
		}
		s.expect("retry: ", `event: feed_state`+"\n"+`data: {"stale":false,"as_of":"`, sse(liveEvent(live)), sse(finalEvent(0, final)))
		w.running("dog", 2, 2)
		live = w.running("cat", 6, 46)
		time.Sleep(time.Second)
		s.expect(sse(liveEvent(live)))
		if got := g.metric("likes_gateway_event_streams", ""); got != 1 {
			t.Errorf("%v streams, want 1", got)
		}
		time.Sleep(time.Until(begin.Add(51 * time.Second)))
		s.expect(":", ":")
		s.close()
		<-s.done
		time.Sleep(time.Second)
		if clients, rooms := g.metric("likes_gateway_clients", ""), g.metric("likes_gateway_rooms", ""); clients != 0 || rooms != 0 {
			t.Errorf("after the client has left: %v clients and %v rooms, want none", clients, rooms)
		}
	})
}

// A stream that is opened before the gateway has read all counts gets its counts later. The gateway must not
// refuse the stream, because a browser's EventSource does not try again after an error status.
func TestStreamBeforeTheCounts(t *testing.T) {
	inWorld(t, func(w *world) {
		g := w.gateway(nil)
		defer g.stop()
		s := g.stream("cat")
		defer s.close()
		s.expect("retry: ", "event: feed_state\ndata: {\"stale\":true,\"as_of\":null,\"reason\":\"")
		w.create()
		live := w.running("cat", 5, 45)
		time.Sleep(patience)
		s.mu.Lock()
		got := strings.Join(s.blocks, "\n\n")
		s.mu.Unlock()
		if !strings.Contains(got, sse(liveEvent(live))) || !strings.Contains(got, `{"stale":false,`) {
			t.Errorf("got %q, want the counts, and a state that is not stale", got)
		}
	})
}

// When the gateway stops, it ends each stream cleanly, so that the client reads a complete HTTP response.
func TestStreamEndsWithTheGateway(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		s := g.stream("cat")
		defer s.close()
		time.Sleep(time.Minute)
		begin := time.Now()
		g.stop()
		<-s.done
		if took := time.Since(begin); !errors.Is(s.err, io.EOF) || took > time.Second {
			t.Errorf("ended with %v after %v, want EOF at once", s.err, took)
		}
	})
}

func TestStreamsAreBounded(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		for _, tc := range []struct {
			name   string
			bound  func(*server.Config)
			status int
		}{
			{"in total", func(c *server.Config) { c.MaxClients = 3 }, 503},
			{"per address", func(c *server.Config) { c.MaxPerAddress = 3 }, 429},
		} {
			g := w.gateway(tc.bound)
			first := g.stream("cat")
			for range 2 {
				defer g.stream("cat").close()
			}
			resp, body := g.get("GET", "/videos/likes/stream?ids=cat")
			if resp.StatusCode != tc.status || resp.Header.Get("Retry-After") == "" || !strings.Contains(body, "try again later") {
				t.Errorf("%s: the fourth stream got %d %s, want %d", tc.name, resp.StatusCode, body, tc.status)
			}
			first.close()
			<-first.done
			time.Sleep(time.Second)
			again := g.stream("cat")
			if again.resp.StatusCode != 200 {
				t.Errorf("%s: after one stream was closed: got %d, want 200", tc.name, again.resp.StatusCode)
			}
			again.close()
			g.stop()
		}
	})
}

// A client that stops reading for a while gets only the newest counts when it reads again. A client that does not
// read for ten seconds is dropped.
func TestSlowStream(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		open := func() *bufio.Reader {
			conn, err := g.net.DialContext(context.Background(), "tcp", "gateway:80")
			if err != nil {
				t.Fatal(err)
			}
			w.Cleanup(func() { conn.Close() })
			fmt.Fprint(conn, "GET /videos/likes/stream?ids=cat HTTP/1.1\r\nHost: gateway\r\n\r\n")
			r := bufio.NewReader(conn)
			for line := ""; !strings.HasPrefix(line, "data: "); {
				if line, err = r.ReadString('\n'); err != nil {
					t.Fatal(err)
				}
			}
			return r
		}
		slow := open()
		open()
		time.Sleep(time.Second)
		var live likes.RunningCounts
		for i := range uint64(100) {
			live = w.running("cat", i+1, i+1)
			time.Sleep(20 * time.Millisecond)
		}
		var events []string
		for len(events) == 0 || !strings.Contains(events[len(events)-1], `"total":100,`) {
			line, err := slow.ReadString('\n')
			if err != nil {
				t.Fatalf("the stream ended with %v after the events %q", err, events)
			}
			if data, is := strings.CutPrefix(line, "data: "); is {
				events = append(events, strings.TrimSpace(data))
			}
		}
		if last := string(live.Append(nil)); len(events) > 3 || events[len(events)-1] != last {
			t.Errorf("got %d events ending with %s; want at most 3 ending with %s",
				len(events), events[len(events)-1], last)
		}
		time.Sleep(9 * time.Second)
		if got := g.metric("likes_gateway_clients_closed_total", "slow client"); got != 1 {
			t.Errorf("%v slow clients were dropped, want the one that does not read", got)
		}
	})
}

func TestStreamRequests(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		for _, tc := range []struct {
			method, query string
			status        int
			want          string
		}{
			{"GET", "", 400, "ids: expected 1 to 200 video ids"},
			{"GET", "?ids=cat,..", 400, "ids[1]: "},
			{"HEAD", "?ids=cat", 200, ""},
			{"POST", "", 400, "ids: expected 1 to 200 video ids"},
			{"PUT", "?ids=cat", 405, "this resource takes GET, HEAD, OPTIONS, POST"},
		} {
			resp, body := g.get(tc.method, "/videos/likes/stream"+tc.query)
			if resp.StatusCode != tc.status || !strings.Contains(body, tc.want) {
				t.Errorf("%s %q: got %d %s, want %d with %q", tc.method, tc.query, resp.StatusCode, body, tc.status, tc.want)
			}
		}
	})
}
