package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/likes"
)

// closedListener returns a listener that is already closed.
func closedListener(t *testing.T) net.Listener {
	t.Helper()
	l := sockettest.Listen()
	l.Close()
	return l
}

// After a malformed payload the client gets an error_message event. It keeps its connection and its rooms.
func TestMalformedLists(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.MaxRooms = 3 })
		defer g.stop()
		v := g.connect()
		defer v.leave()
		v.register("cat")
		cases := []struct {
			name, args, want string
		}{
			{"nothing", ``, "no payload"},
			{"null", `,null`, "no list of strings"},
			{"a text", `,"cat"`, "no list of strings"},
			{"a list instead of an object", `,["cat"]`, "no list of strings"},
			{"no rooms", `,{}`, "no list of strings"},
			{"rooms is null", `,{"rooms":null}`, "no list of strings"},
			{"rooms is a text", `,{"rooms":"cat"}`, "no list of strings"},
			{"a list with a number", `,{"rooms":["cat",1]}`, "no list of strings"},
			{"a list with null", `,{"rooms":["cat",null]}`, "room 1 is null"},
			{"an empty id", `,{"rooms":["cat",""]}`, "room 1: empty video id"},
			{"a long id", `,{"rooms":["` + strings.Repeat("x", 129) + `"]}`, "room 0: video id longer than 128 bytes"},
			{"a control character", `,{"rooms":["a\u0000"]}`, "room 0: control character"},
			{"an id that no URL can hold", `,{"rooms":["cat",".."]}`, "room 1: video id \".\" or \"..\": no URL can hold it"},
			{"too many ids", `,{"rooms":["a","b","c","d"]}`, "4 rooms: at most 3"},
		}
		for _, tc := range cases {
			if err := v.SendText(`42["register_room"` + tc.args + `]`); err != nil {
				t.Fatal(err)
			}
			events := v.got()
			if len(events) != 1 || events[0].Name != "error_message" {
				t.Errorf("%s: got %v, want one error_message", tc.name, events)
				continue
			}
			var e struct{ Event, Error, Message string }
			if err := json.Unmarshal(events[0].Args[0], &e); err != nil || e.Event != "register_room" ||
				!strings.Contains(e.Error, tc.want) || !strings.Contains(e.Message, e.Error) {
				t.Errorf("%s: got %s, want an error with %q", tc.name, events[0].Args[0], tc.want)
			}
		}
		v.expect(liveEvent(w.running("cat", 1, 1)))
		if got := g.metric("likes_gateway_malformed_total", ""); int(got) != len(cases) {
			t.Errorf("counted %v malformed payloads, want %d", got, len(cases))
		}
	})
}

// If the client requested an acknowledgement, the acknowledgement carries the answer, even if the answer is an error.
func TestAcknowledgements(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		known := w.running("known", 1, 1)
		time.Sleep(time.Second)
		c, err := sockettest.Connect(context.Background(), g.options())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		for _, tc := range []struct{ send, want string }{
			{`420["register_room",{"rooms":["cat","dog"]}]`, `430[{"rooms":2}]`},
			{`421["register_room",{"rooms":[""]}]`, `431[{"error":"room 0: empty video id","event":"register_room","message":"register_room: room 0: empty video id"}]`},
			{`422["consume_5_min_aggregations",{}]`, `432[{}]`},
			// The current counts are sent before the acknowledgement.
			{`423["register_room",{"rooms":["known"]}]`, `42["live_counts",` + string(known.Append(nil)) + `]`},
			{``, `433[{"rooms":1}]`},
		} {
			if tc.send != "" {
				if err := c.SendText(tc.send); err != nil {
					t.Fatal(err)
				}
			}
			got, err := c.ReadText()
			if strings.HasPrefix(got, `42["feed_state",`) { // every client gets this event when it connects
				got, err = c.ReadText()
			}
			if err != nil || got != tc.want {
				t.Errorf("%s: got %s and %v, want %s", tc.send, got, err, tc.want)
			}
		}
	})
}

// healthy is a client that must not be delayed by others: it receives each change at once.
type healthy struct {
	*viewer
	n uint64
}

func (r *replica) healthy() *healthy {
	h := &healthy{viewer: r.connect()}
	h.register("healthy")
	time.Sleep(patience)
	return h
}

// unaffected publishes a change and checks that the client receives it within 200 ms of fake time.
func (h *healthy) unaffected(what string) {
	h.w.Helper()
	const bound = 200 * time.Millisecond
	h.n++
	want := liveEvent(h.w.running("healthy", h.n, h.n))
	time.Sleep(bound)
	synctest.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.events) != 1 || h.events[0].Name+" "+string(h.events[0].Args[0]) != want {
		h.w.Errorf("%s: after %v the healthy client has %v, want %s", what, bound, h.events, want)
	}
	h.events = nil
}

// flood is a client that sends lists of rooms without a pause, and never answers a
// ping. It counts how many events of each name it receives.
type flood struct {
	*sockettest.Client
	mu      sync.Mutex // guards answers
	answers map[string]int
	done    sync.WaitGroup
}

func (r *replica) flood(list []string, times int) *flood {
	r.w.Helper()
	c, err := sockettest.Connect(context.Background(), r.options())
	if err != nil {
		r.w.Fatal(err)
	}
	f := &flood{Client: c, answers: make(map[string]int)}
	f.done.Go(func() {
		for range times {
			if c.Emit("register_room", map[string]any{"rooms": list}) != nil {
				return
			}
		}
	})
	f.done.Go(func() {
		for {
			text, err := c.ReadText()
			if err != nil {
				return
			}
			f.mu.Lock()
			f.answers[strings.SplitN(text+`""`, `"`, 3)[1]]++
			f.mu.Unlock()
		}
	})
	return f
}

func (f *flood) got(event string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.answers[event]
}

func (f *flood) end() {
	f.Close()
	f.done.Wait()
}

// A list of 10,000 rooms is refused.
func TestTenThousandRooms(t *testing.T) {
	race.SkipShort(t)
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		h := g.healthy()
		defer h.leave()
		list := make([]string, 10_000)
		for i := range list {
			list[i] = fmt.Sprintf("93f98662-8907-4f43-bb4c-%012d", i)
		}
		many := g.flood(list, 20)
		for range 20 {
			h.unaffected("a list of 10,000 rooms")
		}
		time.Sleep(20 * time.Second)
		many.end()
		if got := many.got("error_message"); got != 20 {
			t.Errorf("%d lists of 10,000 rooms were refused, want 20", got)
		}
		if got := g.metric("likes_gateway_rooms", ""); got != 1 {
			t.Errorf("%v rooms, want only the room of the healthy client", got)
		}
		list = list[:200]
		for _, id := range list {
			w.running(likes.VideoID(id), 1, 1)
		}
		again := g.flood(list, 1000) // lists of the maximum length, again and again
		for range 50 {
			h.unaffected("a client that sends a list of 200 rooms again and again")
		}
		again.end()
		if got := again.got("live_counts"); got < 200 || got > 20*200 {
			t.Errorf("%d counts were sent in ten seconds, want 200 to 4000, since the client is slowed down", got)
		}
	})
}

// Clients that never read do not delay any other client. The gateway drops them, and a metric records the reason.
func TestClientsThatNeverRead(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		h := g.healthy()
		defer h.leave()
		const deaf = 100
		for range deaf {
			c, err := sockettest.Connect(context.Background(), g.options())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if err := c.Emit("register_room", map[string]any{"rooms": []string{"healthy", "other"}}); err != nil {
				t.Fatal(err)
			}
		}
		for i := range 100 {
			w.running("other", uint64(i), uint64(i))
			h.unaffected("sockets that never read")
		}
		time.Sleep(2 * time.Minute)
		if got := g.metric("likes_gateway_clients", ""); got != 1 {
			t.Errorf("%v clients are left, want only the healthy client", got)
		}
		if got := g.metric("likes_gateway_clients_closed_total", "slow client"); got != deaf {
			t.Errorf("%v clients were dropped as slow, want %d", got, deaf)
		}
		h.unaffected("after the slow clients were dropped")
	})
}

// Once MaxClients or MaxPerAddress is reached, the gateway refuses new clients and counts them in a metric.
func TestConnectStorm(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) {
			c.MaxClients, c.MaxPerAddress, c.AddressHeader = 500, 100, "X-Forwarded-For"
		})
		defer g.stop()
		h := g.healthy()
		defer h.leave()
		admitted, refused := 0, map[int]int{}
		for address := range 10 {
			for range 200 {
				header := http.Header{"X-Forwarded-For": {"1.1.1.1", fmt.Sprintf("spoofed, 10.0.0.%d", address)}}
				d := websocket.Dialer{NetDialContext: g.net.DialContext}
				conn, resp, err := d.Dial("ws://gateway/socket.io/?EIO=4&transport=websocket", header)
				if err != nil {
					refused[resp.StatusCode]++
					continue
				}
				defer conn.Close()
				admitted++
			}
			h.unaffected("a connect storm")
		}
		if admitted != 499 || refused[429] != 400 || refused[503] != 2000-499-400 {
			t.Errorf("admitted %d of 2000 clients, want 499: 100 per address until the gateway is full; refusals: %v",
				admitted, refused)
		}
		many := g.metric("likes_gateway_refused_total", "Too many connections from this address")
		full := g.metric("likes_gateway_refused_total", "Too many connections")
		if int(many) != refused[429] || int(full) != refused[503] {
			t.Errorf("counted %v and %v refusals, want %v", many, full, refused)
		}
	})
}

// A client that sends an oversized or malformed packet is dropped, and a metric records the reason.
func TestBadFrames(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.MaxPayload = 10_000 })
		defer g.stop()
		h := g.healthy()
		defer h.leave()
		for _, tc := range []struct {
			name, packet, reason string
		}{
			{"oversize", "42" + strings.Repeat(" ", 20_000), "payload too big"},
			{"no packet", "x", "parse error"},
			{"no JSON", `42["register_room",`, "parse error"},
			{"no such type", `49["register_room",{}]`, "parse error"},
		} {
			v := g.connect()
			_ = v.SendText(tc.packet)
			h.unaffected(tc.name)
			if v.over() == nil {
				t.Errorf("%s: the connection is still open, want it to be closed", tc.name)
			}
			v.leave()
		}
		if big, bad := g.metric("likes_gateway_clients_closed_total", "payload too big"), g.metric("likes_gateway_clients_closed_total", "parse error"); big != 1 || bad != 3 {
			t.Errorf("counted %v clients with too large packets and %v with malformed ones, want 1 and 3", big, bad)
		}
	})
}
