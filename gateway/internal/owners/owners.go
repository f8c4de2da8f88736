// Package owners reads a viewer's likes from the processor that owns the viewer. It hides how that processor is
// found, and bridges takeovers by trying again.
package owners

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
)

const (
	// MaxReads is the most reads of one partition at a time. A bound on all reads together would let a partition
	// without a processor use up the places of the others.
	MaxReads = 256
	// Deadline is how long a read may take, with all of its attempts.
	Deadline = 3 * time.Second

	attemptTimeout = pairs.ReadWait + time.Second // leaves time to ask the successor of a processor that hangs
	dialTimeout    = time.Second
	logEvery       = time.Minute
)

// Config configures a Client.
type Config struct {
	Viewers pairs.Config
	Brokers []string
	Kafka   []kgo.Opt // more options for the Kafka client
	// Dial connects to a processor. The default is TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	Log  *slog.Logger

	CommitInterval time.Duration // of the processors; may be 0
}

// Client reads viewers' likes while [Client.Run] runs. It is safe for concurrent use.
type Client struct {
	cfg       Config
	transport *transport
	wanted    chan struct{} // requests a lookup

	mu     sync.Mutex // guards the rest
	known  directory
	next   chan struct{} // closed at the end of the next lookup that begins
	reads  map[int32]int // in flight, by partition
	logged time.Time
}

// New returns a Client.
func New(cfg Config) *Client {
	if cfg.Dial == nil {
		cfg.Dial = (&net.Dialer{Timeout: dialTimeout}).DialContext
	}
	return &Client{
		cfg: cfg, wanted: make(chan struct{}, 1), next: make(chan struct{}), reads: make(map[int32]int),
		known:     directory{err: Unavailable{Reason: kafkaAway}},
		transport: newTransport(cfg),
	}
}

// ErrReceipt is the error for a receipt of a partition that is not the viewer's.
var ErrReceipt = errors.New("the receipt is not this viewer's, or older than a resize: read without it")

// ErrOtherTopic is the error for a receipt of another topic of intents. It differs from [ErrReceipt], since a read
// without the receipt may lack the write for as long as a move takes.
var ErrOtherTopic = errors.New("the receipt is from another Kafka cluster, or from a topic that was deleted: " +
	"a read without it works, but may lack that write")

// ErrLost is the error for the receipt of a write that Kafka has lost.
var ErrLost = errors.New("the write of this receipt was lost in Kafka: read without the receipt, " +
	"and send the write again if it is missing")

// Unavailable is the error of a read that may succeed later.
type Unavailable struct {
	Reason string // for the reader: it has no address or name of the installation
	cause  error  // for the log; may be nil
	final  bool   // whether trying again at once is useless
}

func (u Unavailable) Error() string {
	if u.cause == nil {
		return u.Reason
	}
	return u.Reason + ": " + u.cause.Error()
}

// Read answers a query, whose Topic, Partition and Next it sets. If after is not nil, the answer includes that write.
// The error is [ErrReceipt], [ErrOtherTopic], [ErrLost] or an [Unavailable].
func (c *Client) Read(ctx context.Context, q pairs.Query, after *pairs.Receipt) (pairs.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, Deadline)
	defer cancel()
	d := c.current()
	if d.check(q.Viewer, after) != nil { // the API may have seen the topic, or its growth, first
		d = c.refreshed(ctx)
	}
	if err := d.check(q.Viewer, after); err != nil {
		return pairs.Answer{}, c.report(ctx, err)
	}
	if after != nil {
		q.Next = after.Offset + 1
	}
	partition := d.owner(q.Viewer)
	if !c.enter(partition) {
		return pairs.Answer{}, c.report(ctx, Unavailable{Reason: "too many reads wait for this viewer's processor"})
	}
	defer c.leave(partition)
	answer, err := c.persist(ctx, d, q, after)
	return answer, c.report(ctx, err)
}

// persist asks until it has an answer or ctx ends, and looks for the owner anew after each failure.
func (c *Client) persist(ctx context.Context, d directory, q pairs.Query, after *pairs.Receipt) (pairs.Answer, error) {
	var last error
	for ; d.check(q.Viewer, after) == nil; d = c.refreshed(ctx) {
		q.Topic, q.Partition = d.topic, d.owner(q.Viewer)
		answer, err := c.ask(ctx, d, q)
		if u, failed := errors.AsType[Unavailable](err); !failed || u.final {
			return answer, err
		}
		if ctx.Err() != nil {
			return answer, cmp.Or(last, err) // an attempt that was cut short says less
		}
		last = err
	}
	return pairs.Answer{}, d.check(q.Viewer, after)
}

// ask makes one attempt.
func (c *Client) ask(ctx context.Context, d directory, q pairs.Query) (answer pairs.Answer, err error) {
	const silent = "the processor that has this viewer does not answer"
	address := d.addresses[q.Partition]
	if address == "" {
		return answer, cmp.Or(d.err, error(Unavailable{
			Reason: "no processor has this viewer yet; processors need COUNTER_VIEWERS=on",
			cause:  fmt.Errorf("group %s names no address for partition %d", c.cfg.Viewers.Group, q.Partition)}))
	}
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	status, answer, err := c.transport.send(ctx, address, q)
	if err == nil && status == http.StatusOK {
		return answer, nil
	}
	// The body of an error is left out, since it might quote the viewer.
	u := Unavailable{Reason: silent,
		cause: fmt.Errorf("partition %d at %s: %w", q.Partition, address, cmp.Or(err, fmt.Errorf("status %d", status)))}
	switch status {
	case http.StatusUnauthorized:
		u.Reason, u.final = "the processor refuses this gateway; both need the same COUNTER_VIEWERS_SECRET", true
	case http.StatusGone:
		return pairs.Answer{}, ErrLost
	case http.StatusConflict:
		u.Reason = "the processor reads another Kafka cluster than this gateway, or a topic that was deleted"
	case http.StatusServiceUnavailable:
		u.Reason = "the processor is restoring this viewer's likes, or has not come to the receipt's write yet"
	}
	return pairs.Answer{}, u
}

func (c *Client) enter(partition int32) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.reads[partition] == MaxReads {
		return false
	}
	c.reads[partition]++
	return true
}

func (c *Client) leave(partition int32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reads[partition]--
}

// report returns err, and logs it unless the reader is at fault or has left, or a failure was logged lately.
func (c *Client) report(ctx context.Context, err error) error {
	if err == nil || errors.Is(err, ErrReceipt) || errors.Is(ctx.Err(), context.Canceled) {
		return err
	}
	c.mu.Lock()
	due := time.Since(c.logged) >= logEvery
	if due {
		c.logged = time.Now()
	}
	c.mu.Unlock()
	if due {
		c.cfg.Log.Warn("cannot read viewers' likes", "err", err)
	}
	return err
}
