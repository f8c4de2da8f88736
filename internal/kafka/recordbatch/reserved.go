package recordbatch

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Reserved reports whether a batch is intact and has attributes that Kafka does not define. The
// batch must be complete. Reserved reports false for a control batch, which only brokers write.
func Reserved(batch []byte) bool {
	attributes := binary.BigEndian.Uint16(batch[attributesAt:])
	return attributes&reservedBits != 0 && attributes&ControlBit == 0 && batch[magicAt] == magic && Intact(batch)
}

// StopAtReserved returns options for a new client. The new client connects in the same way as cl, but fails at any
// batch for which [Reserved] reports true. Pass these options to kgo.NewClient after all other options.
//
// A franz-go client ignores reserved attributes, and does not show them to its caller. It does, however, fail at a
// batch with an unknown compression codec. So the options wrap each connection, and the wrapper gives an unknown
// codec to each batch that has reserved attributes. When the new client fails at such a batch, the caller can fetch
// the unchanged batch with cl.
//
// A consumer of our own would see the attributes too, but would have to implement fetch sessions and leader changes.
func StopAtReserved(cl *kgo.Client) []kgo.Opt {
	dial := cl.OptValue(kgo.Dialer).(func(context.Context, string, string) (net.Conn, error))
	return []kgo.Opt{
		kgo.DialTLSConfig(nil), // the function dial already does TLS, and kgo refuses DialTLSConfig with Dialer
		kgo.Dialer(func(ctx context.Context, network, host string) (net.Conn, error) {
			conn, err := dial(ctx, network, host)
			if err != nil {
				return nil, err
			}
			return &markingConn{Conn: conn}, nil
		}),
	}
}

// markingConn is a connection to a broker. In responses to fetches, it gives
// an unknown codec to each batch with reserved attributes.
type markingConn struct {
	net.Conn
	fetches sync.Map // the API version of each fetch request that has no response yet, by correlation id

	size   [4]byte // the field that precedes each response
	due    int     // the size of the response that comes next on Conn; 0 if a size field comes next
	unread []byte  // what was read from Conn, but not returned yet
}

// Write writes one whole request.
func (c *markingConn) Write(request []byte) (int, error) {
	r := kbin.Reader{Src: request}
	r.Int32() // the size
	if key, version, id := r.Int16(), r.Int16(), r.Int32(); r.Ok() && key == kmsg.Fetch.Int16() {
		c.fetches.Store(id, version)
	}
	return c.Conn.Write(request)
}

// Read waits until a whole response has arrived before it returns any of its bytes. After an error,
// the connection must be closed.
func (c *markingConn) Read(b []byte) (int, error) {
	switch {
	case len(c.unread) > 0:
	case c.due == 0:
		// Return the size alone, so that the client can refuse a response that is too large.
		if n, err := io.ReadFull(c.Conn, c.size[:]); err != nil {
			return copy(b, c.size[:n]), err
		}
		c.due, c.unread = max(int(int32(binary.BigEndian.Uint32(c.size[:]))), 0), c.size[:]
	case len(b) >= c.due: // the usual case: the client's buffer holds the whole response, so no copy is needed
		return c.readResponse(b[:c.due])
	default:
		response := make([]byte, c.due)
		if _, err := c.readResponse(response); err != nil {
			return 0, err
		}
		c.unread = response
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

func (c *markingConn) readResponse(response []byte) (int, error) {
	c.due = 0
	n, err := io.ReadFull(c.Conn, response)
	if err != nil {
		return n, err
	}
	r := kbin.Reader{Src: response}
	if version, ok := c.fetches.LoadAndDelete(r.Int32()); ok {
		mark(&r, version.(int16))
	}
	return n, nil
}

// mark gives an unknown codec to each batch that has reserved attributes. It changes the fetch response in place.
func mark(r *kbin.Reader, version int16) {
	resp := kmsg.FetchResponse{Version: version}
	if resp.IsFlexible() {
		kmsg.SkipTags(r)
	}
	if resp.UnsafeReadFrom(r.Src) != nil {
		return // the client will report the error
	}
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			for batch, rest := Cut(p.RecordBatches); batch != nil; batch, rest = Cut(rest) {
				if Reserved(batch) {
					batch[attributesAt+1] |= CodecBits
					Seal(batch)
				}
			}
		}
	}
}
