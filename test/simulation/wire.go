package simulation

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// wire is the network between one process and the broker. Each of its connections goes
// through two pumps: goroutines that forward one Kafka frame at a time, one for each
// direction. A fault can therefore strike at any request or response. As on a real network,
// a frame is still delivered if its sender closes the connection after writing it.
type wire struct {
	net       *kfake.VirtualNetwork
	mutate    func(f *frame)               // changes requests in flight; for mutation tests
	spoil     func(response []byte)        // changes responses in flight; may be nil
	compact   func(f *frame, v int16)      // changes the responses to fetches, which have the version v
	clock     skewed                       // changes the timestamps in responses
	transfer  func(f *frame) time.Duration // returns how long it takes to send a frame of f's size
	distance  func() time.Duration         // returns the travel time of bytes (see nearLatency); may be nil
	throttled atomic.Bool                  // whether responses ask producers to pause

	mu       sync.Mutex               // guards the rest
	down     error                    // the error that dial returns; nil while new connections are possible
	resumed  chan struct{}            // closed when the wire stops hanging; nil while it does not hang
	silenced map[string]chan struct{} // like resumed, for the way to a single address
	delay    func(f *frame) time.Duration
	usual    func(f *frame) time.Duration // the normal value of the field delay; see [wire.slow]
	links    map[*link]bool
	triggers []*trigger
	pumping  sync.WaitGroup
}

var errUnreachable = errors.New("network is unreachable")

// frame is a request or a response.
type frame struct {
	key, version int16
	corr         int32
	client       string // client id
	raw          []byte // the whole frame, including the length at its start
	w            *wire
}

// request parses the frame, which must be a request.
func (f *frame) request() kmsg.Request {
	r := kbin.Reader{Src: f.raw[12:]}
	r.NullableString()
	req := kmsg.RequestForKey(f.key)
	req.SetVersion(f.version)
	if req.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	if err := req.ReadFrom(r.Src); err != nil {
		panic("simulation: cannot parse a request: " + err.Error())
	}
	return req
}

// replace replaces the request in the frame by another one of the same kind.
func (f *frame) replace(req kmsg.Request) {
	f.raw = kmsg.NewRequestFormatter(kmsg.FormatterClientID(f.client)).AppendRequest(nil, req, f.corr)
}

// from reports whether the frame comes from the named part of the system. The name is "api" for
// the API, or the name of a part of a processor, such as "count" or "partition".
func (f *frame) from(part string) bool { return strings.HasSuffix(f.client, "-"+part) }

// trigger waits for a matching request, and then fires once. By default, the request's connection
// is cut afterwards. If the field trigger.stays is true, the connection stays open and the request is still
// delivered. If the wire hangs (see [wire.hang]), that delivery waits until the wire resumes.
type trigger struct {
	match func(f *frame) bool // called for each request, in order
	after bool                // whether the trigger fires when the response passes, instead of the request
	stays bool
	fire  func()
}

// link is one connection.
type link struct {
	w         *wire
	address   string
	near, far net.Conn // the connection to the process, and the connection to the broker
	once      sync.Once
	produces  sync.Map // the version of each unanswered Produce request, by correlation id
	fetches   sync.Map // likewise, of each Fetch request

	mu    sync.Mutex         // guards fired
	fired map[int32]*trigger // triggers that wait for a response, by correlation id
}

func (l *link) cut() {
	l.once.Do(func() {
		l.near.Close()
		l.far.Close()
		l.w.mu.Lock()
		delete(l.w.links, l)
		l.w.mu.Unlock()
	})
}

// dialTimeout is the Kafka client's default timeout for connecting.
const dialTimeout = 10 * time.Second

// dial connects the process to the broker.
func (w *wire) dial(ctx context.Context, network, address string) (net.Conn, error) {
	w.mu.Lock()
	down, resumed := w.down, cmp.Or(w.resumed, w.silenced[address])
	w.mu.Unlock()
	if down != nil {
		// Pause before failing, as settings.LoopbackDialer does. Fake time advances only while all
		// goroutines wait. Without the pause, a client that retries at once would stop time, and so
		// it would retry forever.
		if !sleep(ctx, 20*time.Millisecond) {
			return nil, ctx.Err()
		}
		return nil, down
	}
	if resumed != nil {
		select {
		case <-resumed:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(dialTimeout):
			return nil, errUnreachable
		}
	}
	far, err := w.net.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	ours, near := net.Pipe()
	near, far = w.overCable(near), w.overCable(far)
	l := &link{w: w, address: address, near: near, far: far, fired: make(map[int32]*trigger)}
	w.mu.Lock()
	if w.down != nil {
		w.mu.Unlock()
		near.Close()
		far.Close()
		return nil, errUnreachable
	}
	w.links[l] = true
	w.pumping.Add(2)
	w.mu.Unlock()
	go l.pump(near, far, l.ask)
	go l.pump(far, near, l.answer)
	return &conn{Conn: ours, remote: far.RemoteAddr()}, nil
}

// conn is a connection that reports the broker's address as its remote address, because
// clients read that address.
type conn struct {
	net.Conn
	remote net.Addr
}

func (c *conn) RemoteAddr() net.Addr { return c.remote }

// pump forwards frames in one direction until either connection is closed. A frame that was read is
// delivered even if its sender has closed the connection.
func (l *link) pump(from, to net.Conn, step func(f *frame) bool) {
	defer l.w.pumping.Done()
	defer l.cut()
	for {
		f := &frame{raw: make([]byte, 4), w: l.w}
		if _, err := io.ReadFull(from, f.raw); err != nil {
			return
		}
		f.raw = append(f.raw, make([]byte, binary.BigEndian.Uint32(f.raw))...)
		if _, err := io.ReadFull(from, f.raw[4:]); err != nil {
			return
		}
		if !l.wait(f) || !step(f) {
			return
		}
		if _, err := to.Write(f.raw); err != nil {
			return
		}
	}
}

// wait delays a frame by the wire's delay, and holds it back while the wire
// hangs.
func (l *link) wait(f *frame) bool {
	l.w.mu.Lock()
	delay := l.w.delay
	l.w.mu.Unlock()
	if delay != nil {
		if d := delay(f); d > 0 {
			time.Sleep(d)
		}
	}
	time.Sleep(l.w.transfer(f))
	for {
		l.w.mu.Lock()
		resumed := cmp.Or(l.w.resumed, l.w.silenced[l.address])
		l.w.mu.Unlock()
		if resumed == nil {
			return true
		}
		<-resumed
	}
}

// ask handles a request. It returns false to end the connection.
func (l *link) ask(f *frame) bool {
	f.key = int16(binary.BigEndian.Uint16(f.raw[4:]))
	f.version = int16(binary.BigEndian.Uint16(f.raw[6:]))
	f.corr = int32(binary.BigEndian.Uint32(f.raw[8:]))
	if n := int(int16(binary.BigEndian.Uint16(f.raw[12:]))); n > 0 {
		f.client = string(f.raw[14 : 14+n])
	}
	if f.key == kmsg.Produce.Int16() {
		l.produces.Store(f.corr, f.version)
	}
	if f.key == kmsg.Fetch.Int16() {
		l.fetches.Store(f.corr, f.version)
	}
	t := l.w.triggerFor(f)
	if t != nil && !t.after {
		t.fire()
		if !t.stays {
			l.cut()
			return false
		}
		l.wait(f)
	}
	if t != nil && t.after {
		l.mu.Lock()
		l.fired[f.corr] = t
		l.mu.Unlock()
	}
	if l.w.mutate != nil {
		l.w.mutate(f)
	}
	return true
}

// answer handles a response, and fires the trigger that waits for it, if any. It returns false to end
// the connection.
func (l *link) answer(f *frame) bool {
	corr := int32(binary.BigEndian.Uint32(f.raw[4:]))
	if version, ok := l.produces.LoadAndDelete(corr); ok && l.w.throttled.Load() {
		throttle(f, version.(int16))
	}
	if version, ok := l.fetches.LoadAndDelete(corr); ok {
		l.w.compact(f, version.(int16))
	}
	l.w.clock.shift(f.raw)
	if l.w.spoil != nil {
		l.w.spoil(f.raw)
	}
	l.mu.Lock()
	t := l.fired[corr]
	l.mu.Unlock()
	if t == nil {
		return true
	}
	t.fire()
	if !t.stays {
		l.cut()
	}
	return t.stays
}

func (w *wire) triggerFor(f *frame) *trigger {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, t := range w.triggers {
		if t.match(f) {
			w.triggers = append(w.triggers[:i], w.triggers[i+1:]...)
			return t
		}
	}
	return nil
}

func (w *wire) add(t *trigger) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.triggers = append(w.triggers, t)
}

// cut closes all connections, and refuses new ones until [wire.mend] is called.
func (w *wire) cut() {
	w.mu.Lock()
	w.down = errUnreachable
	links := make([]*link, 0, len(w.links))
	for l := range w.links {
		links = append(links, l)
	}
	w.mu.Unlock()
	for _, l := range links {
		l.cut()
	}
}

func (w *wire) mend() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.down = nil
}

// hang holds all frames back until [wire.resume] is called. It closes no connection.
func (w *wire) hang() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.resumed == nil {
		w.resumed = make(chan struct{})
	}
}

func (w *wire) resume() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.resumed != nil {
		close(w.resumed)
		w.resumed = nil
	}
}

// silence makes only the way to one address hang, until the returned function is called.
func (w *wire) silence(address string) (mend func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.silenced[address] != nil {
		return func() {}
	}
	resumed := make(chan struct{})
	w.silenced[address] = resumed
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.silenced, address)
		close(resumed)
	}
}

// slow delays each frame by the duration that f returns. A nil f restores the wire's usual delay.
func (w *wire) slow(f func(*frame) time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.delay = f
	if f == nil {
		w.delay = w.usual
	}
}
