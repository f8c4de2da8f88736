package engineio_test

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// Messages over TCP arrive complete and in order, whatever their size, and whether the kernel
// accepts a frame whole, in part, or not at all.
func TestOrderOverTCP(t *testing.T) {
	const messages = 2_000
	opened := make(chan *engineio.Session, 1)
	server := engineio.New(engineio.Config{
		MaxQueue: messages, MaxQueueBytes: 1 << 30, WriteTimeout: time.Minute, CompressFrom: 1 << 20,
		Open: func(s *engineio.Session) engineio.Receiver {
			s.Establish(true)
			opened <- s
			return quiet{}
		},
	})
	conn, _, err := websocket.DefaultDialer.Dial(serveTCP(t, server), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	session := <-opened
	go func() {
		for i := range messages {
			session.Send(engineio.Prepare("", engineio.Part{Binary: i%7 == 0, Data: []byte(numbered(i))}))
			if i == messages/2 {
				time.Sleep(100 * time.Millisecond) // the client may catch up meanwhile
			}
		}
	}()
	if _, open, err := conn.ReadMessage(); err != nil || open[0] != '0' {
		t.Fatalf("got %q and error %v, want the open packet", open, err)
	}
	time.Sleep(50 * time.Millisecond) // lets the kernel's buffers fill up
	for i := range messages {
		kind, got, err := conn.ReadMessage()
		want := numbered(i)
		if i%7 != 0 {
			want = "4" + want
		}
		if err != nil || string(got) != want || (kind == websocket.BinaryMessage) != (i%7 == 0) {
			t.Fatalf("message %d: got %.20q… of %d bytes, kind %d and error %v, want %.20q… of %d", i, got, len(got), kind, err, want, len(want))
		}
	}
}

// serveTCP serves on a free port until the test ends, and returns the URL for a WebSocket.
func serveTCP(t *testing.T, server http.Handler) (url string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serving := &http.Server{Handler: server}
	go serving.Serve(listener)
	t.Cleanup(func() { serving.Close() })
	return "ws://" + listener.Addr().String() + "/?EIO=4&transport=websocket"
}

// quiet is a receiver that ignores all messages.
type quiet struct{}

func (quiet) Receive(bool, []byte) error { return nil }
func (quiet) Closed(engineio.Reason)     {}

// numbered returns a text that begins with i. Most texts have up to about 1,500 bytes, but
// every hundredth text has about 150,000.
func numbered(i int) string {
	size := i * 37 % 1500
	if i%100 == 0 {
		size = 150_000
	}
	return fmt.Sprintf("%d ", i) + strings.Repeat("x", size)
}
