package server_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"distributed-counter/gateway/server"
)

// begin connects to the gateway and sends the given text as the beginning of a request. The
// returned channel is closed when the gateway has ended the connection.
func (r *replica) begin(text string) (conn net.Conn, ended chan struct{}) {
	r.w.Helper()
	conn, err := r.net.DialContext(context.Background(), "tcp", "gateway:80")
	if err != nil {
		r.w.Fatal(err)
	}
	ended = make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.Copy(io.Discard, conn) // until the connection ends
	}()
	go func() { _, _ = io.WriteString(conn, text) }() // may fail: the gateway need not read all of it
	return conn, ended
}

// countEnded returns the number of connections that have ended.
func countEnded(ended []chan struct{}) (n int) {
	for _, e := range ended {
		select {
		case <-e:
			n++
		default:
		}
	}
	return n
}

// If the headers of a request do not arrive in time, the gateway closes the connection and counts it in a metric.
func TestConnectionsWithoutRequest(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		h := g.healthy()
		defer h.leave()
		beginnings := []string{
			"", "G", "GET /socket.io/?EIO=4&transport=websocket HTTP/1.1\r\nHost: gateway\r\nUpgr",
			"this is no HTTP\r\n\r\n",
		}
		var ended []chan struct{}
		for _, text := range beginnings {
			conn, e := g.begin(text)
			defer conn.Close()
			ended = append(ended, e)
		}
		h.unaffected("incomplete requests")
		time.Sleep(10 * time.Second)
		if got := countEnded(ended); got != len(beginnings) {
			t.Errorf("%d connections were dropped, want all %d", got, len(beginnings))
		}
		// A connection that has been served is not counted as unserved, however it ends.
		whole, _ := g.begin("GET /config.json HTTP/1.1\r\nHost: gateway\r\n\r\nGET /")
		defer whole.Close()
		time.Sleep(10 * time.Second)
		if got := g.metric("likes_gateway_connections_unserved_total", ""); int(got) != len(beginnings) {
			t.Errorf("counted %v connections without the headers of a request, want %d", got, len(beginnings))
		}
		if got := g.metric("likes_gateway_connections_refused_total", ""); got != 0 {
			t.Errorf("counted %v refused connections, want none", got)
		}
	})
}

// Once a bound is reached, the gateway closes new connections at once and counts
// them in a metric. Existing connections are not affected.
func TestTooManyConnections(t *testing.T) {
	const some = 20
	cases := []struct {
		name, bound string
		config      func(*server.Config)
		most        int
	}{
		{"too many from one address", "address", func(c *server.Config) { c.MaxPerAddress = some / 2 }, some},
		{"too many in total", "all", func(c *server.Config) { c.MaxClients = some }, 2 * some},
		{"too many in total, behind a proxy", "all", func(c *server.Config) {
			c.MaxClients, c.MaxPerAddress, c.AddressHeader = some, 1, "X-Forwarded-For"
		}, 2 * some},
	}
	for _, tc := range cases {
		t.Run(tc.name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.create()
				g := w.gateway(tc.config)
				defer g.stop()
				h := g.healthy()
				defer h.leave()
				var ended []chan struct{}
				for i := range 3 * some {
					conn, e := g.begin(fmt.Sprintf("GET /%d", i))
					defer conn.Close()
					ended = append(ended, e)
				}
				time.Sleep(time.Second)
				refused := 3*some - tc.most
				if got := countEnded(ended); got != refused {
					t.Errorf("%d of %d connections were closed at once, want %d", got, 3*some, refused)
				}
				if got := g.metric("likes_gateway_connections_refused_total", tc.bound); int(got) != refused {
					t.Errorf("counted %v refused connections, want %d", got, refused)
				}
				h.unaffected("more connections than are allowed")
				time.Sleep(10 * time.Second) // long enough for the accepted connections to time out
				if got := g.metric("likes_gateway_connections_unserved_total", ""); int(got) != tc.most {
					t.Errorf("counted %v connections without the headers of a request, want %d", got, tc.most)
				}
				if resp, _ := g.get("GET", "/config.json"); resp.StatusCode != 200 {
					t.Errorf("a request after the connections timed out: got status %d, want 200", resp.StatusCode)
				}
			})
		})
	}
}
