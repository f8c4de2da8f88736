package engineio_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/socketio/engineio"

	"github.com/gorilla/websocket"
)

// A client is dropped if it sends packets of any kind faster than PacketRate. A client that keeps
// to that rate stays connected.
func TestPacketRate(t *testing.T) {
	cfg := engineio.Config{PingInterval: time.Hour, PacketRate: 10, PacketBurst: 20, Open: func(s *engineio.Session) engineio.Receiver {
		s.Establish(true)
		return silent{}
	}}
	cases := []struct {
		name string
		send func(*websocket.Conn) error
	}{
		{"messages", text("4x")},
		{"pongs", text("3")},
		{"WebSocket pings", func(c *websocket.Conn) error {
			return c.WriteControl(websocket.PingMessage, []byte("x"), time.Time{})
		}},
		{"WebSocket pongs", func(c *websocket.Conn) error {
			return c.WriteControl(websocket.PongMessage, []byte("x"), time.Time{})
		}},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, cfg, func(w *world) {
				client, _ := w.open()
				code := make(chan int, 1)
				go func() { code <- w.closed(client) }()
				for range 100 { // send at the allowed rate for 10 seconds
					if err := c.send(client.Conn); err != nil {
						w.Fatalf("a packet at the allowed rate: %v, want nil", err)
					}
					time.Sleep(100 * time.Millisecond)
				}
				sent := 0
				for ; sent < 1000 && c.send(client.Conn) == nil; sent++ {
					synctest.Wait()
				}
				if sent < 20 || sent > 22 {
					w.Errorf("the server accepted %d packets at once, want about PacketBurst, which is 20", sent)
				}
				if got := <-code; got != websocket.ClosePolicyViolation {
					w.Errorf("got close code %d, want 1008", got)
				}
				if got := w.server.Stats().Closed[string(engineio.TooManyPackets)]; got != 1 {
					w.Errorf("counted %d clients with too many packets, want 1", got)
				}
			})
		})
	}
}

// A client that opens a session and sends nothing more is dropped after ConnectTimeout.
func TestHalfHandshakes(t *testing.T) {
	cfg := engineio.Config{PingInterval: time.Hour, ConnectTimeout: 5 * time.Second, MaxPending: 50,
		Open: func(*engineio.Session) engineio.Receiver { return silent{} }}
	inWorld(t, cfg, func(w *world) {
		for i := range 50 {
			if i%2 == 0 {
				w.poll()
			} else {
				c, _ := w.open()
				go w.closed(c)
			}
		}
		if got := w.request("GET", polling, ""); got.status != 503 {
			w.Errorf("one session more than MaxPending: got %d, want 503", got.status)
		}
		time.Sleep(4 * time.Second)
		if got := w.server.Stats().Pending; got != 50 {
			w.Errorf("before the timeout: got %d pending sessions, want 50", got)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		got := w.server.Stats()
		if got.Pending != 0 || got.Sessions != 0 || got.Closed[string(engineio.ConnectTimeout)] != 50 {
			w.Errorf("after the timeout: got %d pending, %d open and %d timed-out sessions, want 0, 0, 50",
				got.Pending, got.Sessions, got.Closed[string(engineio.ConnectTimeout)])
		}
	})
}

// There is one limit on the memory that the unfinished messages of all clients take together.
func TestUnfinishedMessages(t *testing.T) {
	cfg := engineio.Config{PingInterval: time.Hour, MaxReadBytes: 100_000}
	inWorld(t, cfg, func(w *world) {
		const clients = 10
		for range clients {
			c, _ := w.open()
			go w.closed(c)
			go func() {
				writer, err := c.Conn.NextWriter(websocket.TextMessage)
				if err != nil {
					return
				}
				writer.Write(bytes.Repeat([]byte("4"), 30_000)) // the message is never finished
			}()
		}
		synctest.Wait()
		got := w.server.Stats()
		// Each client's 30,000 bytes take a buffer of 32 KiB, so three clients fit within MaxReadBytes.
		if got.Closed[string(engineio.Overloaded)] != clients-3 || got.Sessions != 3 {
			w.Errorf("got %d dropped and %d open sessions, want %d and 3",
				got.Closed[string(engineio.Overloaded)], got.Sessions, clients-3)
		}
	})
}

// A message may come in frames of one byte. If the message never ends, the heartbeat ends the
// session, because the client cannot send a pong packet between the frames of a message.
func TestOneByteFrames(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		c, _ := w.open()
		frames := []byte{}
		for i, b := range []byte("4hello") {
			first := byte(0x00) // a continuation
			if i == 0 {
				first = 0x01
			}
			if i == 5 {
				first |= 0x80
			}
			frames = append(frames, first, 0x81, 0, 0, 0, 0, b)
		}
		go raw(frames)(c.Conn)
		if got := w.read(c); got != "4hello" {
			w.Errorf("got %q, want 4hello", got)
		}
		stopped := make(chan struct{})
		go func() {
			defer close(stopped)
			raw([]byte{0x01, 0x81, 0, 0, 0, 0, '4'})(c.Conn)
			for raw([]byte{0x00, 0x81, 0, 0, 0, 0, 'x'})(c.Conn) == nil {
				time.Sleep(time.Millisecond)
			}
		}()
		w.closed(c)
		<-stopped
		w.endedWith(engineio.PingTimeout)
	})
}

// A client that sends an endless message of empty frames is dropped.
func TestFramesOfNothing(t *testing.T) {
	inWorld(t, engineio.Config{PingInterval: time.Hour, MaxPayload: 10_000}, func(w *world) {
		client, _ := w.open()
		code := make(chan int, 1)
		go func() { code <- w.closed(client) }()
		network := client.Conn.NetConn()
		begin := []byte{0x01, 0x80, 0, 0, 0, 0} // the first frame of a text message: not final, masked, empty
		more := bytes.Repeat([]byte{0x00, 0x80, 0, 0, 0, 0}, 1000)
		sent := 0
		_, err := network.Write(begin)
		for ; err == nil && sent < 1000; sent++ {
			_, err = network.Write(more)
		}
		if sent < 10 || sent > 40 {
			t.Errorf("the client sent %d blocks of 6,000 bytes of empty frames, "+
				"want about 25, since the limit is 8*MaxPayload + 64 KiB", sent)
		}
		if got := <-code; got != websocket.CloseMessageTooBig && got != websocket.CloseAbnormalClosure {
			t.Errorf("got close code %d, want 1009, or 1006 for a cut connection", got)
		}
		w.endedWith(engineio.PayloadTooBig)
	})
}

// A POST whose body never ends is refused soon after its session has ended.
func TestTricklingPost(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		sid := w.poll()
		conn, err := w.network.DialContext(w.Context(), "", "")
		if err != nil {
			w.Fatal(err)
		}
		conn.Write([]byte("POST /engine.io/?" + polling + "&sid=" + sid + " HTTP/1.1\r\nHost: server\r\nContent-Length: 1000\r\n\r\n4"))
		begin := time.Now()
		answered := make([]byte, 12)
		conn.Read(answered)
		if got := string(answered); got != "HTTP/1.1 400" {
			w.Errorf("got %q, want status 400", got)
		}
		if got, want := time.Since(begin), pingInterval+pingTimeout+time.Second; got != want {
			w.Errorf("answered after %v, want %v", got, want)
		}
		conn.Close()
		w.endedWith(engineio.PingTimeout)
		time.Sleep(time.Second) // net/http lingers for half a second before it closes a connection with unread data
	})
}

// In a flood of connections, MaxSessions bounds the number of sessions, and existing clients are not affected.
func TestConnectStorm(t *testing.T) {
	inWorld(t, engineio.Config{MaxSessions: 100}, func(w *world) {
		healthy, _ := w.open()
		refused := 0
		for range 500 {
			if got := w.request("GET", polling, ""); got.status == 503 {
				refused++
			}
		}
		if refused != 401 {
			w.Errorf("%d requests were refused, want 401 of 500", refused)
		}
		w.send(healthy, "4hello")
		if got := w.read(healthy); got != "4hello" {
			w.Errorf("got %q, want 4hello", got)
		}
		if got := w.server.Stats().Refused["Too many connections"]; got != 401 {
			w.Errorf("counted %d refusals, want 401", got)
		}
	})
}

// FuzzHandshake checks that no request makes the server panic, and that each request gets a status that the
// protocol allows.
func FuzzHandshake(f *testing.F) {
	for _, query := range []string{polling, polling + "&sid=x", "EIO=4&transport=websocket", "EIO=3", "sid=%zz", ""} {
		f.Add("GET", query, "http://server", "13", "4hello")
		f.Add("POST", query, "", "", "b!")
	}
	f.Fuzz(func(t *testing.T, method, query, origin, version, body string) {
		server := engineio.New(engineio.Config{Open: func(*engineio.Session) engineio.Receiver { return silent{} }})
		defer server.Close(t.Context())
		r := httptest.NewRequest("GET", "http://server/engine.io/", strings.NewReader(body))
		r.Method, r.URL = method, &url.URL{Path: "/engine.io/", RawQuery: query}
		r.Header = http.Header{"Origin": {origin}, "Connection": {"Upgrade"}, "Upgrade": {"websocket"},
			"Sec-Websocket-Version": {version}, "Sec-Websocket-Key": {body}}
		if version == "" {
			r.Header = http.Header{"Origin": {origin}}
		}
		w := httptest.NewRecorder()
		server.ServeHTTP(w, r)
		switch w.Code {
		case 200, 204, 400, 403:
		default:
			t.Errorf("%s %q: got %d %s, want 200, 204, 400 or 403", method, query, w.Code, w.Body)
		}
	})
}
