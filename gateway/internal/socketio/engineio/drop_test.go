package engineio_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"

	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/testing/sockettest"
)

// dropped is a receiver and a channel. When its session ends, it sends the reason on the channel.
type dropped chan engineio.Reason

func (d dropped) Receive(bool, []byte) error    { return nil }
func (d dropped) Closed(reason engineio.Reason) { d <- reason }

// When a client is dropped because it does not read, the kernel also discards the bytes that it
// holds for the client. This test needs a real network.
func TestSlowClientLeavesNothing(t *testing.T) {
	sessions, ended := make(chan *engineio.Session, 1), make(dropped, 1)
	server := engineio.New(engineio.Config{MaxQueue: 1 << 20, MaxQueueBytes: 1 << 22, Open: func(s *engineio.Session) engineio.Receiver {
		s.Establish(true)
		sessions <- s
		return ended
	}})
	listening := httptest.NewServer(http.Handler(server))
	defer listening.Close()
	client, err := sockettest.Open(context.Background(), sockettest.Options{
		URL: "ws" + strings.TrimPrefix(listening.URL, "http") + "/", Dial: func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return conn, conn.(*net.TCPConn).SetReadBuffer(4 << 10)
		}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	session := <-sessions
	message := engineio.Prepare("", engineio.Part{Binary: true, Data: make([]byte, 1000)}) // too short to be compressed
	reason := engineio.Reason("")
	for reason == "" {
		session.Send(message)
		select {
		case reason = <-ended:
		default:
		}
	}
	if reason != engineio.SlowClient {
		t.Errorf("the session ended with the reason %q, want %q", reason, engineio.SlowClient)
	}
	if _, err := io.Copy(io.Discard, client.Conn.NetConn()); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("reading to the end: got %v, want a reset, which shows that the kernel discarded unsent bytes", err)
	}
}
