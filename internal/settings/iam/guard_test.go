package iam_test

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// guard adds AWS_MSK_IAM to a broker that does not support it. On each connection
// it answers the SASL requests itself, and forwards all other requests to the broker.
// Until the function admit has accepted a token, the guard forwards only ApiVersions requests;
// any other request that is not a SASL request makes it close the connection.
type guard struct {
	admit   func(token []byte) (key string, err error)
	session time.Duration // lifetime of a session, sent to the client; zero means unlimited

	mu       sync.Mutex // guards admitted
	admitted [][]string // access keys by connection; connections are in the order of their first token
}

// keys returns the access keys of all accepted tokens, as one string per connection.
func (g *guard) keys() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	var all []string
	for _, keys := range g.admitted {
		all = append(all, strings.Join(keys, " "))
	}
	return all
}

type guarded struct {
	net.Listener
	guard *guard
}

func (l guarded) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	r, w := io.Pipe()
	c := &guardedConn{Conn: conn, guard: l.guard, in: r, number: -1}
	go func() { w.CloseWithError(c.filter(w)) }()
	return c, nil
}

// guardedConn is a connection from which the broker reads only the requests that
// the guard passes on.
type guardedConn struct {
	net.Conn
	guard  *guard
	in     *io.PipeReader
	number int // its index in guard.admitted; -1 until a token is accepted
}

func (c *guardedConn) Read(b []byte) (int, error) { return c.in.Read(b) }

func (c *guardedConn) Close() error {
	c.in.Close()
	return c.Conn.Close()
}

// filter reads requests until one is not allowed or the connection ends.
func (c *guardedConn) filter(broker io.Writer) error {
	defer c.Conn.Close()
	from := bufio.NewReader(c.Conn)
	for {
		frame := make([]byte, 4)
		if _, err := io.ReadFull(from, frame); err != nil {
			return err
		}
		frame = append(frame, make([]byte, binary.BigEndian.Uint32(frame))...)
		if _, err := io.ReadFull(from, frame[4:]); err != nil {
			return err
		}
		reader := kbin.Reader{Src: frame[4:]}
		switch request := kmsg.RequestForKey(reader.Int16()).(type) {
		case *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest:
			if err := c.serve(request, reader); err != nil {
				return err
			}
			continue
		case *kmsg.ApiVersionsRequest:
		default:
			if c.number < 0 {
				return io.ErrUnexpectedEOF
			}
		}
		if _, err := broker.Write(frame); err != nil {
			return err
		}
	}
}

// serve answers a SASL request. The request's API key has already been read from the given reader.
func (c *guardedConn) serve(request kmsg.Request, reader kbin.Reader) error {
	request.SetVersion(reader.Int16())
	correlation := reader.Int32()
	reader.NullableString()
	if request.IsFlexible() {
		kmsg.SkipTags(&reader)
	}
	if err := request.ReadFrom(reader.Src); err != nil {
		return err
	}
	response := request.ResponseKind()
	switch r := response.(type) {
	case *kmsg.SASLHandshakeResponse:
		r.SupportedMechanisms = []string{"AWS_MSK_IAM"}
		if request.(*kmsg.SASLHandshakeRequest).Mechanism != "AWS_MSK_IAM" {
			r.ErrorCode = kerr.UnsupportedSaslMechanism.Code
		}
	case *kmsg.SASLAuthenticateResponse:
		c.authenticate(request.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes, r)
	}
	out := binary.BigEndian.AppendUint32(make([]byte, 4), uint32(correlation))
	if response.IsFlexible() {
		out = append(out, 0) // no tags
	}
	out = response.AppendTo(out)
	binary.BigEndian.PutUint32(out, uint32(len(out)-4))
	_, err := c.Conn.Write(out)
	return err
}

func (c *guardedConn) authenticate(token []byte, r *kmsg.SASLAuthenticateResponse) {
	key, err := c.guard.admit(token)
	if err != nil {
		message := err.Error()
		r.ErrorCode, r.ErrorMessage = kerr.SaslAuthenticationFailed.Code, &message
		return
	}
	r.SASLAuthBytes = []byte(`{"version":"2020_10_22","request-id":"1"}`)
	r.SessionLifetimeMillis = c.guard.session.Milliseconds()
	c.guard.mu.Lock()
	defer c.guard.mu.Unlock()
	if c.number < 0 {
		c.number = len(c.guard.admitted)
		c.guard.admitted = append(c.guard.admitted, nil)
	}
	c.guard.admitted[c.number] = append(c.guard.admitted[c.number], key)
}
