package server_test

import (
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/sockettest"
)

// balancer is a plain TCP balancer on loopback. It gives each new connection to the next backend. It
// does not interpret the bytes. If the chosen backend is down, it closes the client's connection.
type balancer struct {
	net.Listener
	backends []string
	next     atomic.Int64
	open     sync.WaitGroup
}

func balance(t *testing.T, backends ...string) *balancer {
	t.Helper()
	b := &balancer{Listener: listen(t), backends: backends}
	b.open.Go(func() {
		for {
			near, err := b.Accept()
			if err != nil {
				return
			}
			b.open.Go(func() { b.join(near) })
		}
	})
	t.Cleanup(func() {
		b.Close()
		b.open.Wait()
	})
	return b
}

func (b *balancer) join(near net.Conn) {
	defer near.Close()
	i := int(b.next.Add(1)-1) % len(b.backends)
	far, err := net.Dial("tcp", b.backends[i])
	if err != nil {
		return
	}
	defer far.Close()
	b.open.Go(func() {
		defer near.Close()
		defer far.Close()
		_, _ = io.Copy(far, near) // either side may close the connection
	})
	_, _ = io.Copy(near, far)
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// Behind a balancer, each client gets the same counts from each replica.
func TestBalancedWebSockets(t *testing.T) {
	f := newFleet(t, 2)
	first := liveEvent(f.running("cat", 1, 1))
	var clients []*sockettest.Client
	for range 8 {
		c, err := sockettest.Connect(t.Context(), sockettest.Options{URL: "ws://" + f.host + "/socket.io/"})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if err := c.Emit("register_room", map[string]any{"rooms": []string{"cat"}}); err != nil {
			t.Fatal(err)
		}
		clients = append(clients, c)
	}
	expect := func(want string) {
		t.Helper()
		for _, c := range clients {
			f.readUntil(c, want)
		}
	}
	expect(first)
	for n := uint64(2); n < 5; n++ {
		expect(liveEvent(f.running("cat", n, n)))
	}
	for i := range f.metrics {
		if got := f.count(i, "likes_gateway_clients"); got != 4 {
			t.Errorf("replica %d has %v clients, want 4 of 8", i, got)
		}
	}
}

// A polling client is served correctly although the balancer gives its requests to both replicas in turn.
func TestBalancedPolling(t *testing.T) {
	f := newFleet(t, 2)
	live, final := liveEvent(f.running("cat", 1, 1)), finalEvent(0, f.final(0, "cat", 3, 4))
	a, b := f.poll(), f.poll()
	for _, p := range []*poller{a, b} {
		p.post(register("cat"))
		p.until(live, final)
	}
	for n := uint64(2); n < 8; n++ {
		want := liveEvent(f.running("cat", n, n))
		a.until(want)
		b.until(want)
	}
	if one, two := f.count(0, "likes_gateway_forwards_total"), f.count(1, "likes_gateway_forwards_total"); one == 0 || two == 0 {
		t.Errorf("%v and %v requests were forwarded, want some by each replica, since the balancer alternates between them", one, two)
	}
	a.post("1")
	b.post("1")
	for _, p := range []*poller{a, b} {
		if code, _ := p.do(http.MethodPost, "3"); code != http.StatusBadRequest {
			t.Errorf("POST to a closed session: got %d, want 400", code)
		}
	}
}

// A polling session can be upgraded to a WebSocket, even if the balancer sends the WebSocket to a
// replica that does not have the session.
func TestBalancedUpgrade(t *testing.T) {
	f := newFleet(t, 2)
	first := liveEvent(f.running("cat", 1, 1))
	p := f.poll() // sends three requests, so the next one goes to the other replica
	c := f.upgrade(p)
	f.send(c, register("cat"))
	f.readUntil(c, first)
	for n := uint64(2); n < 5; n++ {
		f.readUntil(c, liveEvent(f.running("cat", n, n)))
	}
	if got := f.count(0, "likes_gateway_forwards") + f.count(1, "likes_gateway_forwards"); got != 1 {
		t.Errorf("%v requests are being forwarded, want 1: the WebSocket", got)
	}
	away := 0 // the replica that forwards
	if f.count(1, "likes_gateway_forwards") == 1 {
		away = 1
	}
	f.stop[away]()                                           // returns only when the replica has stopped forwarding the WebSocket
	c.Conn.SetReadDeadline(time.Now().Add(20 * time.Second)) // before a missed ping would close it
	var err error
	for err == nil { // events that were sent before the stop may still be unread
		_, err = c.ReadText()
	}
	if timeout := net.Error(nil); errors.As(err, &timeout) && timeout.Timeout() {
		t.Error("the WebSocket is still open, although its replica has stopped")
	}
	c.Close()
}

// Unknown session ids are refused, including the ids of a replica that has
// stopped. A client of that replica can then open a new session.
func TestBalancedUnknownSessions(t *testing.T) {
	race.SkipShort(t)
	f := newFleet(t, 2)
	first := liveEvent(f.running("cat", 1, 1))
	unknown := func(what string, p *poller) {
		t.Helper()
		if code, body := p.do(http.MethodGet, ""); code != http.StatusBadRequest || !strings.Contains(body, `"code":1`) {
			t.Errorf("%s: got %d %q, want 400 and code 1", what, code, body)
		}
	}
	p := f.poll()
	for _, sid := range []string{"x", strings.Repeat("y", 28), strings.Repeat("z", 5000), p.sid[:8] + strings.Repeat("w", 20)} {
		for range 2 { // on either replica
			unknown(sid[:min(9, len(sid))], &poller{f: f, sid: sid})
		}
	}
	for range 4 { // a WebSocket for an unknown session is refused, and its tunnel between the replicas ends
		conn, err := net.Dial("tcp", f.host)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close() // stays open until the test ends, as if the client had not noticed the refusal
		_, _ = io.WriteString(conn, "GET /socket.io/?EIO=4&transport=websocket&sid="+p.sid[:8]+"x HTTP/1.1\r\nHost: public.example\r\n"+
			"Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n\r\n")
		answer := make([]byte, len("HTTP/1.1 400"))
		if _, err := io.ReadFull(conn, answer); err != nil || string(answer) != "HTTP/1.1 400" {
			t.Errorf("WebSocket with an unknown sid: got %q and error %v, want 400", answer, err)
		}
	}
	for i := range f.metrics {
		f.settles(i, "likes_gateway_forwards", 0)
	}
	home := 0
	if f.count(1, "likes_gateway_clients") == 1 {
		home = 1
	}
	f.stop[home]()
	f.host = f.peers[1-home]
	unknown("a session of a replica that has stopped", p)
	q := f.poll()
	q.post(register("cat"))
	q.until(first)
}
