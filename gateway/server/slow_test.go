package server_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/server"
)

// slow is a kind of client that sends, or reads, very slowly.
type slow struct {
	name   string
	begin  string // sent at once
	more   string // sent once a second after that
	deaf   bool   // whether the client never reads
	within time.Duration
}

const trickle = "Host: gateway\r\nContent-Length: 200000\r\n\r\n"

// slowly returns all kinds of slow clients. sid is the id of an existing session.
func slowly(sid string) []slow {
	const chunked = "Host: gateway\r\nTransfer-Encoding: chunked\r\n\r\n"
	config := "GET /config.json HTTP/1.1\r\nHost: gateway\r\n\r\n"
	poll := "/socket.io/?EIO=4&transport=polling&sid="
	return []slow{
		{"a slow header", "GET / HTTP/1.1\r\nX: ", "x", false, 5 * time.Second},
		{"a slow header of the second request", config + "GET / HTTP/1.1\r\nX: ", "x", false, 5 * time.Second},
		{"a slow body that the handler ignores", "GET / HTTP/1.1\r\n" + trickle, "x", false, 11 * time.Second},
		{"a slow body in chunks", "PUT /nope HTTP/1.1\r\n" + chunked, "1\r\nx\r\n", false, 11 * time.Second},
		{"a slow body sent to the URL of a video's counts", "POST /videos/cat/likes HTTP/1.1\r\n" + trickle,
			"x", false, 11 * time.Second},
		{"a slow body sent to an unknown session", "POST " + poll + "unknown HTTP/1.1\r\n" + trickle, "x", false, 11 * time.Second},
		{"a slow body sent to another gateway's session", "POST " + poll + "ABCDEFGHunknown HTTP/1.1\r\n" + trickle, "x", false, 11 * time.Second},
		{"a slow body sent without a session id", "POST /socket.io/ HTTP/1.1\r\n" + chunked,
			"1\r\nx\r\n", false, 11 * time.Second},
		{"a slow body with a handshake", "GET /socket.io/?EIO=4&transport=polling HTTP/1.1\r\n" + trickle, "x", false, 11 * time.Second},
		{"a slow body sent to an open session", "POST " + poll + sid + " HTTP/1.1\r\n" + trickle,
			"4", false, 11 * time.Second},
		{"a slow body with a preflight", "OPTIONS " + poll + sid + " HTTP/1.1\r\n" + trickle, "4", false, 11 * time.Second},
		{"responses are not read", strings.Repeat(config, 20), "G", true, 11 * time.Second},
		{"responses to polls are not read", strings.Repeat(strings.ReplaceAll(config, "/config.json", poll+"unknown"), 20), "G", true, 11 * time.Second},
		{"handshakes are not read", strings.Repeat(strings.ReplaceAll(config, "/config.json", "/socket.io/?EIO=4&transport=polling"), 20), "G", true, 11 * time.Second},
		{"responses to malformed requests are not read", config + "\r\n\r\nno HTTP\r\n\r\n", "G", true, 11 * time.Second},
	}
}

// start starts a client of this kind with the given address. The returned channel is closed when the
// gateway has ended the connection.
func (s slow) start(w *world, r *replica, address string) <-chan struct{} {
	conn, err := r.net.DialFrom(context.Background(), address)
	if err != nil {
		w.Fatal(err)
	}
	ended := make(chan struct{})
	w.Cleanup(func() { conn.Close(); <-ended })
	go func() {
		defer close(ended)
		_, err := io.WriteString(conn, s.begin)
		for err == nil {
			time.Sleep(time.Second)
			_, err = io.WriteString(conn, s.more)
		}
	}()
	if !s.deaf {
		go func() { _, _ = io.Copy(io.Discard, conn) }()
	}
	return ended
}

// pollingSession opens a session by polling.
func (r *replica) pollingSession() string {
	r.w.Helper()
	resp, body := r.get("GET", "/socket.io/?EIO=4&transport=polling")
	if resp.StatusCode != http.StatusOK || len(body) < 2 {
		r.w.Fatalf("handshake: %d %q, want 200 with a session", resp.StatusCode, body)
	}
	return decode[struct{ Sid string }](r.w, body[1:]).Sid
}

// The gateway ends the connection of a client that sends one byte per second, or does not read its
// responses.
func TestSlowConnectionsEnd(t *testing.T) {
	for _, kind := range slowly("SID") {
		t.Run(kind.name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.create()
				g := w.gateway(nil)
				defer g.stop()
				kind.begin = strings.ReplaceAll(kind.begin, "SID", g.pollingSession())
				ended := kind.start(w, g, "192.0.2.1:1")
				select {
				case <-ended:
				case <-time.After(kind.within + 2*time.Second): // the client needs a moment to notice
					t.Errorf("the connection is still open, want it closed within %v", kind.within)
				}
			})
		})
	}
}

// The number of slow connections from one address is bounded, and these connections do not affect other clients.
func TestOneAddressCannotTakeAll(t *testing.T) {
	const clients, perAddress, attackers = 100, 10, 210
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.MaxClients, c.MaxPerAddress = clients, perAddress })
		defer g.stop()
		h := g.healthy()
		defer h.leave()
		kinds := slowly(g.pollingSession())
		var all []<-chan struct{}
		for i := range attackers {
			all = append(all, kinds[i%len(kinds)].start(w, g, fmt.Sprintf("192.0.2.1:%d", 1+i)))
		}
		h.unaffected("slow connections")
		if got := g.metric("likes_gateway_connections_refused_total", "address"); got < attackers-2*perAddress-float64(len(kinds)) {
			t.Errorf("%v of %d connections were refused, want nearly all beyond the bound of %d",
				got, attackers, 2*perAddress)
		}
		for i := range 3 * perAddress {
			if resp := g.getFrom(fmt.Sprintf("192.0.2.2:%d", i), "/config.json"); resp == nil || resp.StatusCode != http.StatusOK {
				t.Fatalf("request %d from another address: %v, want 200", i, resp)
			}
		}
		g.connect().leave()
		time.Sleep(15 * time.Second)
		synctest.Wait()
		for i, ended := range all {
			select {
			case <-ended:
			default:
				t.Errorf("%s: the connection is still open, want it closed", kinds[i%len(kinds)].name)
			}
		}
		if got := g.metric("likes_gateway_connections_refused_total", "all"); got != 0 {
			t.Errorf("%v connections were refused because there were too many in total, want none", got)
		}
	})
}

// getFrom sends a request from an address and leaves the connection open. It returns nil if there is no
// response.
func (r *replica) getFrom(address, path string) *http.Response {
	conn, err := r.net.DialFrom(context.Background(), address)
	if err != nil {
		r.w.Fatal(err)
	}
	r.w.Cleanup(func() { conn.Close() })
	return ask(conn, path)
}

func ask(conn net.Conn, path string) *http.Response {
	go io.WriteString(conn, "GET "+path+" HTTP/1.1\r\nHost: gateway\r\n\r\n")
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return nil
	}
	_, _ = io.Copy(io.Discard, resp.Body)
	return resp
}

// Browsers keep idle connections. When a bound on connections is reached, the gateway closes idle connections, so
// that many viewers behind one address do not lock each other out.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	const some = 10
	for _, tc := range []struct {
		name   string
		config func(*server.Config)
	}{
		{"too many from one address", func(c *server.Config) { c.MaxPerAddress = some / 2 }},
		{"too many in total", func(c *server.Config) { c.MaxClients = some / 2 }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.create()
				g := w.gateway(tc.config)
				defer g.stop()
				sid := g.pollingSession()
				g.http.CloseIdleConnections()
				time.Sleep(time.Second)
				// The connection of a waiting poll is not idle.
				waits, err := g.net.DialFrom(context.Background(), "192.0.2.1:1")
				if err != nil {
					t.Fatal(err)
				}
				defer waits.Close()
				polled := make(chan *http.Response)
				go func() { polled <- ask(waits, "/socket.io/?EIO=4&transport=polling&sid="+sid) }()
				for i := range 3 * some {
					if resp := g.getFrom(fmt.Sprintf("192.0.2.1:%d", 2+i), "/config.json"); resp == nil || resp.StatusCode != http.StatusOK {
						t.Fatalf("connection %d: %v, want 200", i, resp)
					}
					time.Sleep(time.Millisecond)
				}
				if got := g.metric("likes_gateway_connections_evicted_total", ""); got != 3*some-(some-1) {
					t.Errorf("%v idle connections were closed, want %d", got, 3*some-(some-1))
				}
				// The poll is answered with the next ping, 25 seconds after the session
				// began.
				if resp := <-polled; resp == nil || resp.StatusCode != http.StatusOK {
					t.Errorf("the poll was answered %v, want 200", resp)
				}
			})
		})
	}
}
