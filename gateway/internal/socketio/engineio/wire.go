package engineio

import (
	"bufio"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/gateway/internal/clients"
)

// keepBytes is the size up to which a write buffer is reused.
const keepBytes = 2 * batchBytes

// wire is the connection below a WebSocket. It can write in two ways. In the first, [wire.Write]
// collects frames, and [wire.flush] writes them with one system call. The WebSocket library writes through
// [wire.Write], and thus never waits for the network. So a slow client cannot tie up one of the library's compressors.
// In the second way, [wire.try] writes as much of a single frame as the kernel accepts without waiting.
//
// The fields that [wire.try] needs come first, on one cache line, because cache misses limit how fast
// a message is sent to 10,000 clients.
type wire struct {
	mu      sync.Mutex // guards fd, pending and last; held during the write in wire.try, but not in wire.flush
	fd      int        // the descriptor that wire.try writes to, or clients.NoDescriptor
	pending *[]byte    // bytes to flush; nil if there are none
	in, out *atomic.Uint64

	net.Conn
	last    time.Time  // the deadline for all remaining writes; zero until wire.end sets it
	buffers *sync.Pool // of *[]byte
	message int64      // bytes read since the last message; only the reader uses it
	most    int64      // Read fails if w.message exceeds this number
}

// frameCost is the number of network bytes allowed per byte of a message. It is enough even for a client that
// sends each byte in its own frame. Such a frame takes seven bytes: six for the header, and one for the data.
const frameCost = 8

// Read reads from the connection and counts the bytes. It fails if one message takes too many bytes on
// the network, so that a client cannot keep a message open with endless empty frames.
func (w *wire) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	w.in.Add(uint64(n))
	if w.message += int64(n); w.message > w.most {
		return 0, errTooBig
	}
	return n, err
}

// Write adds p to the bytes for the next flush. It never fails.
func (w *wire) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.pending == nil {
		w.pending = w.buffers.Get().(*[]byte)
	}
	*w.pending = append(*w.pending, p...)
	return len(p), nil
}

// SetWriteDeadline does nothing: flush sets the deadline.
func (w *wire) SetWriteDeadline(time.Time) error { return nil }

// behind reports whether there is something to flush.
func (w *wire) behind() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pending != nil
}

// try writes as many bytes of p as the kernel accepts without waiting, and returns their
// number. It writes nothing while there is something to flush, and must not be called during a
// flush. It ignores errors: the next flush will find them.
func (w *wire) try(p []byte) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.fd == clients.NoDescriptor || w.pending != nil {
		return 0
	}
	n := clients.SendNow(w.fd, p)
	w.out.Add(uint64(n))
	return n
}

// Close closes the connection. The kernel may then give the same descriptor to another
// connection, so Close first makes sure that [wire.try] no longer uses the descriptor.
func (w *wire) Close() error {
	w.forgetDescriptor()
	return w.Conn.Close()
}

// end sets one deadline for all further writes. The deadline also applies to a flush that has already begun.
func (w *wire) end(timeout time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last = time.Now().Add(timeout)
	w.Conn.SetWriteDeadline(w.last)
}

// flush writes the bytes that Write has collected. It must not be called concurrently.
func (w *wire) flush(timeout time.Duration) error {
	w.mu.Lock()
	pending := w.pending
	w.pending = nil
	if w.last.IsZero() { // a deadline from wire.end must not be extended, or each flush would give a client more time
		w.Conn.SetWriteDeadline(time.Now().Add(timeout))
	}
	w.mu.Unlock()
	if pending == nil {
		return nil
	}
	n, err := w.Conn.Write(*pending)
	w.out.Add(uint64(n))
	if cap(*pending) <= keepBytes {
		*pending = (*pending)[:0]
		w.buffers.Put(pending)
	}
	return err
}

// cut resets the connection. Like Close, it first makes sure that [wire.try] no longer uses the descriptor.
func (w *wire) cut() {
	w.forgetDescriptor()
	clients.Reset(w.Conn)
}

func (w *wire) forgetDescriptor() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fd = clients.NoDescriptor
}

// hijacker puts the wire of a link between the WebSocket library and the connection.
type hijacker struct {
	http.ResponseWriter
	server *Server
	link   *link
}

// Hijack implements http.Hijacker.
func (h *hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if err != nil {
		return nil, nil, err
	}
	if c, ok := conn.(interface{ SetWriteBuffer(bytes int) error }); ok {
		_ = c.SetWriteBuffer(sendBuffer) // limits the kernel memory used for a client that does not read
	}
	w, c := &h.link.wire, h.server.roster
	w.Conn, w.fd, w.buffers = conn, clients.Descriptor(conn), &h.server.writeBuffers
	w.in, w.out = &c.BytesIn, &c.BytesOut
	w.most = frameCost*int64(h.server.cfg.MaxPayload) + batchBytes
	return w, buffered, nil
}
