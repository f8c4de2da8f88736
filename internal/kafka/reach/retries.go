package reach

import (
	"context"
	"errors"
	"math"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

// Retrying is like [Links.Options], for a client that repeats a request after any failure of a connection, for as long
// as limit says when the request begins. By itself, a client gives up if no address takes connections.
func (l *Links) Retrying(limit func() time.Duration) []kgo.Opt {
	return append(kclient.DialOptions(l.connectOrRetry),
		kgo.WithHooks(registry{l}),
		kgo.AlwaysRetryEOF(),
		kgo.RequestRetries(math.MaxInt32),
		kgo.RetryBackoffFn(backoff),
		kgo.RetryTimeoutFn(func(int16) time.Duration { return limit() }))
}

// backoff begins low, since the next try often goes to another address.
func backoff(tries int) time.Duration { return min(10*time.Millisecond<<min(tries, 7), time.Second) }

func (l *Links) connectOrRetry(ctx context.Context, network, addr string) (net.Conn, error) {
	c, err := l.connect(ctx, network, addr)
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" && ctx.Err() == nil {
		return nil, &net.OpError{Op: op.Op, Net: op.Net, Addr: op.Addr, Err: temporaryError(op.Err.Error())}
	}
	return c, err
}

// temporaryError is an error after which a client tries again.
type temporaryError string

func (e temporaryError) Error() string { return string(e) }
func (temporaryError) Temporary() bool { return true }

// Lost returns the listed brokers that refuse or are missed, as far as the probes have shown.
func (l *Links) Lost() Brokers {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.brokers((*link).lost)
}

// BackAt returns when an address that had failed has last begun to answer a client again. If none has, that time is
// long ago.
func (l *Links) BackAt() time.Time { return time.Unix(0, l.backAt.Load()) }
