package replicas_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"distributed-counter/gateway/internal/replicas"
)

// A replica is found by its name, even if it started after the first lookup. After a
// restart it has a new name.
func TestFound(t *testing.T) {
	inWorld(t, func(w *world) {
		w.name("gateways", "b", "other")
		w.serve("other", http.NotFound) // a server that is not a gateway
		a := w.start("a", replicas.Config{Peers: []string{"nowhere:80", "gateways:80"}})
		a.hasNot("unknown name", "abcdefgh-session")
		b := w.start("b", replicas.Config{})
		a.has(b)
		a.hasNot("unknown name", "abcdefgh-session")
		a.has(b)
		b.stop()
		a.hasNot("stopped replica", b.Name()+"session")
		c := w.start("b", replicas.Config{})
		a.hasNot("replica that has been replaced at its address", b.Name()+"session")
		a.has(c)
	})
}

func TestNotForwarded(t *testing.T) {
	inWorld(t, func(w *world) {
		w.name("b", "b")
		b := w.start("b", replicas.Config{})
		a := w.start("a", replicas.Config{Peers: []string{"b:80"}})
		alone := w.start("alone", replicas.Config{})
		a.has(b)
		for _, tc := range []struct{ name, sid string }{
			{"too short for a name", b.Name()}, {"empty", ""}, {"unknown name", strings.Repeat("x", 28)},
		} {
			a.hasNot(tc.name, tc.sid)
		}
		a.hasNot("already forwarded request", b.Name()+"session", "Gateway-Passed-On", "abcdefgh")
		alone.hasNot("gateway without peers", b.Name()+"session")
		if _, total := a.Forwards(); total != 1 {
			t.Errorf("%d requests were forwarded, want 1", total)
		}
	})
}

// If a client leaves while its request is being forwarded to a replica, the gateway still remembers the address
// of that replica. Otherwise later requests for that replica would wait for a lookup.
func TestLeavingClient(t *testing.T) {
	inWorld(t, func(w *world) {
		w.name("b", "b")
		b := w.start("b", replicas.Config{})
		a := w.start("a", replicas.Config{Peers: []string{"b:80"}})
		a.has(b)
		b.mute, b.hold = true, make(chan struct{})
		ctx, leave := context.WithCancel(w.Context())
		done := make(chan struct{})
		go func() {
			defer close(done)
			a.ask(ctx, b.Name()+"session")
		}()
		<-b.held
		leave()
		<-done
		close(b.hold)
		a.has(b)
	})
}

// While DNS does not answer, the peers are still known.
func TestPeersOutliveDNS(t *testing.T) {
	inWorld(t, func(w *world) {
		w.name("gateways", "b")
		b := w.start("b", replicas.Config{})
		a := w.start("a", replicas.Config{Peers: []string{"gateways:80"}})
		a.has(b)
		w.name("gateways")
		a.hasNot("unknown name", "abcdefgh-session") // causes a lookup
		if !a.IsPeer("b") {
			t.Error("IsPeer(b) is false while DNS does not answer, want true")
		}
		w.name("gateways", "c")
		a.hasNot("unknown name", "abcdefgh-session")
		if a.IsPeer("b") || !a.IsPeer("c") {
			t.Error("b is still a peer, or c is not; want only c")
		}
	})
}

// While MaxForwards requests are being forwarded, further requests get a 503.
func TestMaxForwards(t *testing.T) {
	inWorld(t, func(w *world) {
		w.name("b", "b")
		b := w.start("b", replicas.Config{})
		a := w.start("a", replicas.Config{Peers: []string{"b:80"}, MaxForwards: 2})
		a.has(b)
		b.hold = make(chan struct{})
		done := make(chan struct{}, 2)
		for range 2 {
			go func() {
				a.has(b)
				done <- struct{}{}
			}()
			<-b.held
		}
		if code, _ := a.ask(w.Context(), b.Name()+"session"); code != http.StatusServiceUnavailable {
			t.Errorf("the third request at the same time: got %d, want 503", code)
		}
		close(b.hold)
		<-done
		<-done
		a.has(b)
		if now, _ := a.Forwards(); now != 0 {
			t.Errorf("%d requests are being forwarded, want none", now)
		}
	})
}
