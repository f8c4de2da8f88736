package server_test

import (
	"fmt"
	"net"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/sockettest"
)

// A client that registers too many rooms is slowed down. When it leaves, its session and rooms are removed at
// once, however much it had sent before.
func TestFloodThatLeaves(t *testing.T) {
	f := newFleet(t, 1)
	list := make([]string, 200)
	for i := range list {
		list[i] = fmt.Sprintf("video-%d", i)
	}
	for _, how := range []struct {
		name string
		end  func(*net.TCPConn)
	}{
		{"with a normal close", func(*net.TCPConn) {}},
		{"with a reset", func(c *net.TCPConn) { _ = c.SetLinger(0) }},
	} {
		t.Run(how.name, func(t *testing.T) {
			c, err := sockettest.Connect(t.Context(), sockettest.Options{URL: "ws://" + f.peers[0] + "/socket.io/"})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			for range 200 { // many more lists than the gateway applies at once
				if err := c.Emit("register_room", map[string]any{"rooms": list}); err != nil {
					t.Fatal(err)
				}
			}
			f.settles(0, "likes_gateway_rooms", 200)
			how.end(c.Conn.NetConn().(*net.TCPConn))
			c.Close()
			f.settles(0, "likes_gateway_clients", 0)
			f.settles(0, "likes_gateway_rooms", 0)
		})
	}
}

// If a client sends several lists of rooms while it is slowed down, only the last list is applied, even if that
// list is empty.
func TestLastListHolds(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.MaxRooms = 2000 })
		defer g.stop()
		v := g.connect()
		defer v.leave()
		many := make([]string, 2000) // after this list, the next one has to wait for five seconds
		for i := range many {
			many[i] = fmt.Sprint(i)
		}
		v.register(many...)
		v.register("a")
		v.register("b", "c")
		v.register("cat")
		time.Sleep(time.Second)
		if got := g.metric("likes_gateway_rooms", ""); got != 2000 {
			t.Errorf("%v rooms after a second, want the 2000 rooms of the first list", got)
		}
		time.Sleep(5 * time.Second)
		if got := g.metric("likes_gateway_rooms", ""); got != 1 {
			t.Errorf("%v rooms after six seconds, want the one room of the last list", got)
		}
		v.expect()
		v.expect(liveEvent(w.running("cat", 1, 1)))
		v.register(many...)
		v.register()
		time.Sleep(10 * time.Second)
		if got := g.metric("likes_gateway_rooms", ""); got != 0 {
			t.Errorf("%v rooms after an empty list, want none", got)
		}
		// A list that waits is dropped when its client leaves.
		v.register(many...)
		v.register("dog")
		v.leave()
		time.Sleep(20 * time.Second)
		if got := g.metric("likes_gateway_rooms", ""); got != 0 {
			t.Errorf("%v rooms after the client has left, want none", got)
		}
	})
}
