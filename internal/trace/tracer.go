package trace

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Config configures a [Tracer]. URL, Service and Log are required.
type Config struct {
	// URL is where the collector takes traces, such as http://localhost:4318/v1/traces.
	URL string
	// Headers are sent with each request to the collector.
	Headers map[string]string
	// Service is the name of this program in traces.
	Service string
	// Resource holds further attributes of this process. Service takes precedence over its service.name.
	Resource map[string]string
	Sampler  Sampler
	// Log receives a line when the collector refuses traces or does not answer, and another line
	// when the collector accepts traces again.
	Log     *slog.Logger
	Metrics prometheus.Registerer // if nil, the Tracer's metric is not registered
}

const (
	// maxWaiting is the maximum number of spans that wait to be sent. The queue is sent once a second, so
	// maxWaiting also limits the number of spans that are sent per second. A full queue takes about 2 MB.
	maxWaiting = 4096
	// sendEvery is the time between two requests to the collector.
	sendEvery = time.Second
	// sendTimeout bounds a request to the collector.
	sendTimeout = 10 * time.Second
	// pauseAfterFailure is how long the Tracer sends no request after a request has failed.
	pauseAfterFailure = 10 * time.Second
	// closeTimeout bounds how long Close waits for the last request.
	closeTimeout = 2 * time.Second
)

// Tracer records spans. It is safe for concurrent use. A nil Tracer records nothing.
type Tracer struct {
	cfg     Config
	client  http.Client
	dropped prometheus.Counter
	stop    context.CancelFunc
	stopped chan struct{} // closed when run has returned

	sending  chan struct{} // holds a value while spans are being sent; guards failing and failedAt
	failing  bool          // the last request failed
	failedAt time.Time
	slow     atomic.Bool // the last request failed, or a Flush gave up waiting for it

	mu      sync.Mutex // guards the field waiting
	waiting []*Span
}

// New returns a Tracer, which must be closed. It does not wait for the collector.
func New(cfg Config) *Tracer {
	t := &Tracer{
		cfg: cfg, client: http.Client{Timeout: sendTimeout},
		stopped: make(chan struct{}), sending: make(chan struct{}, 1),
		dropped: promauto.With(cfg.Metrics).NewCounter(prometheus.CounterOpts{
			Name: "likes_trace_spans_dropped_total",
			Help: "Spans of traces that were not sent, because the collector refused them or the queue was full.",
		}),
	}
	ctx, stop := context.WithCancel(context.Background())
	t.stop = stop
	go t.run(ctx)
	return t
}

// Begin returns the context in which the span of a request starts, and reports whether its trace is
// recorded. The argument header is the request's trace context. If it is empty or malformed, a new trace begins.
func (t *Tracer) Begin(header string) (Context, bool) {
	if t == nil {
		return Context{}, false
	}
	c, sampled, sent := parse(header)
	if !sent {
		c = newTrace()
	}
	return c, t.cfg.Sampler.records(c, sent, sampled)
}

// Continue is like [Tracer.Begin], for a record that was read from a topic. It never begins a new trace.
func (t *Tracer) Continue(header []byte) (Context, bool) {
	if t == nil {
		return Context{}, false
	}
	c, sampled, sent := parse(string(header))
	return c, sent && t.cfg.Sampler.records(c, sent, sampled)
}

// Start starts a span of a trace that is recorded.
func (t *Tracer) Start(parent Context, kind Kind, name string, attributes ...slog.Attr) *Span {
	return &Span{
		tracer: t, context: parent.next(), parent: parent.span,
		kind: kind, name: name, start: time.Now(), attributes: attributes,
	}
}

func (t *Tracer) record(s *Span) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.waiting) == maxWaiting {
		t.dropped.Inc()
		return
	}
	t.waiting = append(t.waiting, s)
}

// run sends spans until ctx ends.
func (t *Tracer) run(ctx context.Context) {
	defer close(t.stopped)
	tick := time.NewTicker(sendEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			t.Flush(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// Close tries for at most two seconds to send the waiting spans, and ends the Tracer.
func (t *Tracer) Close() {
	if t == nil {
		return
	}
	t.stop()
	<-t.stopped
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	t.flush(ctx, 0)
	t.client.CloseIdleConnections()
}

// Flush sends the waiting spans, unless a request to the collector has just failed. It returns when the spans are
// sent, or when ctx is done. A Lambda calls Flush before it answers, since it may be frozen
// afterwards. If the last request failed or took too long, and another call is already sending,
// Flush returns at once. A collector that does not answer thus delays only one call at a time.
func (t *Tracer) Flush(ctx context.Context) {
	if t == nil || t.slow.Load() && len(t.sending) > 0 {
		return
	}
	t.flush(ctx, pauseAfterFailure)
}

// flush is like Flush, but its argument pause sets how long nothing is sent after a failed request.
func (t *Tracer) flush(ctx context.Context, pause time.Duration) {
	select {
	case t.sending <- struct{}{}:
		defer func() { <-t.sending }()
	case <-ctx.Done():
		t.slow.Store(true)
		return
	}
	if t.failing && time.Since(t.failedAt) < pause {
		return
	}
	t.mu.Lock()
	spans := t.waiting
	t.waiting = nil
	t.mu.Unlock()
	if len(spans) == 0 {
		return
	}
	err := t.send(ctx, spans)
	t.slow.Store(err != nil)
	if temporary := (*temporaryError)(nil); errors.As(err, &temporary) {
		t.keep(spans)
	} else if err != nil {
		t.dropped.Add(float64(len(spans)))
	}
	if errors.Is(err, context.Canceled) {
		return // the process is stopping, and Close will try again to send the spans
	}
	if err != nil {
		t.failedAt = time.Now()
	}
	if t.failing == (err != nil) {
		return
	}
	t.failing = err != nil
	if t.failing {
		t.cfg.Log.Warn("cannot send traces to the collector; this does not affect the counting of likes",
			"url", t.cfg.URL, "err", err)
	} else {
		t.cfg.Log.Info("the collector accepts traces again", "url", t.cfg.URL)
	}
}

// keep puts spans back into the queue for the next request. If the queue overflows, the newest spans are dropped.
func (t *Tracer) keep(spans []*Span) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.waiting = append(spans, t.waiting...)
	if more := len(t.waiting) - maxWaiting; more > 0 {
		t.waiting = t.waiting[:maxWaiting:maxWaiting]
		t.dropped.Add(float64(more))
	}
}
