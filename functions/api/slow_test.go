package api_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/functions/api"
	"distributed-counter/likes"
)

// listen serves w.api over HTTP until the test ends. The function 'remote' returns the remote address of each
// new connection.
func (w *world) listen(remote func() string) {
	w.t.Helper()
	l, err := w.net.Listen("tcp", "localhost:3000")
	if err != nil {
		w.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(w.t.Context())
	done := make(chan error, 1)
	go func() { done <- w.api.Serve(ctx, &addressed{l, remote}) }()
	w.t.Cleanup(func() {
		stop()
		if err := <-done; err != nil {
			w.t.Errorf("Serve: %v", err)
		}
	})
}

// addressed is a listener that sets the remote addresses of its connections.
type addressed struct {
	net.Listener
	remote func() string
}

func (a *addressed) Accept() (net.Conn, error) {
	conn, err := a.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &from{conn, a.remote()}, nil
}

type from struct {
	net.Conn
	address string
}

func (f *from) RemoteAddr() net.Addr { return named(f.address) }

type named string

func (named) Network() string  { return "tcp" }
func (n named) String() string { return string(n) }

func (w *world) connect() net.Conn {
	w.t.Helper()
	conn, err := w.net.DialContext(w.t.Context(), "tcp", "localhost:3000")
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { conn.Close() })
	return conn
}

// drip sends a text, one byte per second, until the connection is closed.
func drip(conn net.Conn, text string) {
	for i := range len(text) {
		if _, err := io.WriteString(conn, text[i:i+1]); err != nil {
			return
		}
		time.Sleep(time.Second)
	}
}

// A client that sends or reads one byte per second soon loses its connection,
// whichever part of a request is slow.
func TestSlowClientsLoseTheirConnections(t *testing.T) {
	const post = "POST /videos/x/likes HTTP/1.1\r\nHost: localhost\r\n"
	endless := strings.Repeat("x", 3600)
	for _, tc := range []struct {
		name string
		act  func(net.Conn) // writes the request
		slow bool           // read one byte of the answer per second
		most time.Duration  // how long the connection may last
	}{
		{"no bytes at all", func(net.Conn) {}, false, 5 * time.Second},
		{"a slow request line", func(c net.Conn) { drip(c, "GET /"+endless) }, false, 6 * time.Second},
		{"slow headers", func(c net.Conn) { _, _ = io.WriteString(c, post); drip(c, "X: "+endless) }, false, 6 * time.Second},
		{"a slow body", func(c net.Conn) {
			_, _ = io.WriteString(c, post+"Content-Length: 3600\r\n\r\n")
			drip(c, endless)
		}, false, 11 * time.Second},
		{"a slow body in chunks", func(c net.Conn) {
			_, _ = io.WriteString(c, post+"Transfer-Encoding: chunked\r\n\r\n")
			drip(c, strings.Repeat("1\r\nx\r\n", 600))
		}, false, 11 * time.Second},
		{"a slow body of a GET", func(c net.Conn) {
			_, _ = io.WriteString(c, "GET /videos/metadata HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3600\r\n\r\n")
			drip(c, endless)
		}, false, 11 * time.Second},
		{"a slow body for an unknown path", func(c net.Conn) {
			_, _ = io.WriteString(c, "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3600\r\n\r\n")
			drip(c, endless)
		}, false, 11 * time.Second},
		{"a slow reader", func(c net.Conn) {
			_, _ = io.WriteString(c, "GET /videos/metadata HTTP/1.1\r\nHost: localhost\r\n\r\n")
		}, true, 20 * time.Second},
		{"no second request", func(c net.Conn) {
			_, _ = io.WriteString(c, "GET /videos/metadata HTTP/1.1\r\nHost: localhost\r\n\r\n")
		}, false, 2 * time.Minute},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				videos := make([]api.Video, 1000)
				for i := range videos {
					videos[i] = api.Video{ID: likes.VideoID(strings.Repeat("a", i%100+1) + strings.Repeat("b", i/100)), Title: strings.Repeat("t", 200)}
				}
				w := newWorld(t, func(c *api.Config) { c.Videos = listOf(t, videos) })
				w.listen(func() string { return "192.0.2.1:1" })
				begin := time.Now()
				conn := w.connect()
				if err := conn.SetDeadline(begin.Add(time.Hour)); err != nil { // in case the server does not close it
					t.Fatal(err)
				}
				var acting sync.WaitGroup
				acting.Go(func() { tc.act(conn) })
				one := make([]byte, 1)
				for {
					if !tc.slow {
						one = make([]byte, 1<<20)
					}
					if _, err := conn.Read(one); err != nil {
						if !errors.Is(err, io.EOF) {
							t.Errorf("read: %v, want the end of the connection", err)
						}
						break
					}
					if tc.slow {
						time.Sleep(time.Second)
					}
				}
				if took := time.Since(begin); took > tc.most {
					t.Errorf("the connection lasted %s, want at most %s", took, tc.most)
				}
				conn.Close()
				acting.Wait()
			})
		})
	}
}

// Connections are bounded in total and per address. Closing one makes room for
// another.
func TestConnectionsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := prometheus.NewRegistry()
		w := newWorld(t, func(c *api.Config) {
			c.Connections, c.ConnectionsPerAddress, c.Registerer = 5, 2, registry
		})
		address := ""
		w.listen(func() string { return address })
		get := func(from string) net.Conn { // nil if the connection was closed at once
			address = from
			conn := w.connect()
			if _, err := io.WriteString(conn, "GET /videos/metadata HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
				return nil
			}
			resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if err != nil {
				return nil
			}
			_, err = io.Copy(io.Discard, resp.Body)
			resp.Body.Close()
			if err != nil || resp.StatusCode != 200 {
				t.Errorf("from %s: %d, error %v, want the list", from, resp.StatusCode, err)
			}
			return conn
		}
		var first net.Conn
		for i, tc := range []struct {
			from   string
			served bool
		}{
			{"192.0.2.1:1", true}, {"192.0.2.1:2", true}, {"192.0.2.1:3", false},
			{"[2001:db8::1]:1", true}, {"[2001:db8::2]:1", true}, {"[2001:db8::3]:1", false},
			{"192.0.2.2:1", true}, {"192.0.2.3:1", false}, // the sixth open connection
		} {
			conn := get(tc.from)
			if (conn != nil) != tc.served {
				t.Errorf("connection %d from %s: served %t, want %t", i+1, tc.from, conn != nil, tc.served)
			}
			if i == 0 {
				first = conn
			}
		}
		first.Close()
		synctest.Wait()
		if get("192.0.2.1:4") == nil {
			t.Error("a connection is refused although another was closed")
		}
		refused := map[string]float64{}
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range families {
			for _, m := range f.GetMetric() {
				if f.GetName() == "likes_api_connections_refused_total" {
					refused[m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
				}
			}
		}
		if diff := cmp.Diff(map[string]float64{"address": 2, "all": 1}, refused); diff != "" {
			t.Errorf("refused connections, by the limit that was reached (-want +got):\n%s", diff)
		}
	})
}
