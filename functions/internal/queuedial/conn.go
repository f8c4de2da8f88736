package queuedial

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// GreetingVersion is the version of ApiVersions to which clients must be limited. That request opens every
// connection. A [Dialer] sends it in the client's place, because a broker with SASL answers it only once, and in this
// version it is always the same.
const GreetingVersion = 0

// secondLook is how long a read goes on after its deadline.
const secondLook = time.Millisecond

var errGreeting = errors.New("the Kafka client did not begin with the request that was sent in its place")

func greeting(clientID string) []byte {
	const correlationID = 0
	request := &kmsg.ApiVersionsRequest{Version: GreetingVersion}
	return kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID)).AppendRequest(nil, request, correlationID)
}

// conn is a connection whose first request was sent in advance. To the client, it looks new.
type conn struct {
	net.Conn
	sent    []byte // the greeting, until the client has written it too
	unread  []byte // the beginning of the answer, until the client has read it
	refusal error  // what came in place of an answer; the client explains it best if it reads it
	silent  func() // called when a read times out
}

// greet sends the greeting, and waits until the broker responds.
func greet(raw net.Conn, greeting []byte) *conn {
	c := &conn{Conn: raw, sent: greeting, unread: make([]byte, 1)}
	_, c.refusal = raw.Write(greeting)
	if c.refusal == nil {
		_, c.refusal = io.ReadFull(raw, c.unread)
	}
	return c
}

// Write writes one whole request.
func (c *conn) Write(request []byte) (int, error) {
	if c.sent == nil {
		return c.Conn.Write(request)
	}
	if !bytes.Equal(request, c.sent) {
		return 0, errGreeting
	}
	c.sent = nil
	return len(request), nil
}

// Read looks once more before it times out. A deadline may pass while the process is frozen, although the answer has
// come in time, and the client would then replace a sound connection.
func (c *conn) Read(b []byte) (int, error) {
	if c.refusal != nil {
		return 0, c.refusal
	}
	if len(c.unread) > 0 {
		n := copy(b, c.unread)
		c.unread = c.unread[n:]
		return n, nil
	}
	n, err := c.Conn.Read(b)
	if n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err
	}
	if err := c.SetReadDeadline(time.Now().Add(secondLook)); err != nil {
		return 0, err
	}
	n, err = c.Conn.Read(b)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		c.silent()
	}
	return n, err
}
