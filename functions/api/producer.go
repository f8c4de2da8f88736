package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/http/respond"
)

// Errors of [producer.send] that do not come from the Kafka client.
var (
	errDeadline = errors.New("the record was not confirmed by Kafka in time")
	errClosed   = errors.New("shutting down")
	errNoTopic  = errors.New("the record was never sent, since its topic does not exist")
)

const (
	// replaceAfter is how long all likes must fail before the Kafka client is replaced, in
	// multiples of Config.Patience. Replacing is a last resort for a client that does
	// not recover by itself.
	replaceAfter = 3
	// rounds determines the length of a round, which is Config.Patience/rounds. Likes that are sent
	// within the same round share a context; see [producer.begin].
	rounds = 64
	// logEvery is the shortest time between two log lines "likes are refused". It keeps the log
	// short if Kafka fails again and again.
	logEvery = 10 * time.Second
	// answerMargin is the time reserved for sending the answer if the request's own
	// context has a deadline.
	answerMargin = 200 * time.Millisecond
)

// producer sends the likes of all requests through one Kafka client, which packs
// concurrent likes into batches.
type producer struct {
	cfg     Config
	metrics *metrics
	kafka   *kafka
	lines   *outageLines
	base    context.Context //nolint:containedctx // canceled by close
	cancel  context.CancelFunc
	failing atomic.Bool // whether likes are refused at once

	mu         sync.Mutex // guards the rest
	closed     bool
	waiting    context.Context //nolint:containedctx // parent of all likes' contexts; see [producer.giveUp]
	endWaiting context.CancelFunc
	round      context.Context //nolint:containedctx // shared by likes that are sent before roundEnd
	roundEnd   time.Time
	outage     outage
	probes     int       // number of probes in flight; a probe is a request that tests whether the outage is over
	reaching   bool      // whether [producer.tryReach] is waiting for any broker to answer
	reached    time.Time // when a broker last answered [producer.tryReach]
}

func newProducer(cfg Config, k *kafka, lines *outageLines) *producer {
	p := &producer{cfg: cfg, metrics: k.metrics, kafka: k, lines: lines}
	p.base, p.cancel = context.WithCancel(context.Background())
	p.waiting, p.endWaiting = context.WithCancel(p.base)
	return p
}

// begin returns the Kafka client for a like, and a context with the like's deadline. The argument
// 'start' is when the like arrived. Time is divided into rounds of Config.Patience/64. Likes that are sent in
// the same round share one context, so that they need only one timer. A like gets a context of its own if it
// has already waited for longer than a round, for example in [producer.tryReach], or if its Lambda invocation
// is about to time out. The shared context would end too late for such a like.
func (p *producer) begin(
	ctx context.Context, start time.Time,
) (life context.Context, stop func(), client *kgo.Client, err error) {
	now := time.Now()
	last, early := start.Add(p.cfg.Deadline), now.Sub(start) > p.cfg.Patience/rounds
	if end, ok := ctx.Deadline(); ok && end.Add(-answerMargin).Before(last) {
		last, early = end.Add(-answerMargin), true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, nil, nil, errClosed
	}
	if early {
		life, cancel := context.WithDeadline(p.waiting, last)
		return life, cancel, p.kafka.current(), nil
	}
	if p.round == nil || !now.Before(p.roundEnd) {
		round, cancel := context.WithTimeout(p.waiting, p.cfg.Deadline)
		context.AfterFunc(round, cancel)
		p.round, p.roundEnd = round, now.Add(p.cfg.Patience/rounds)
	}
	return p.round, func() {}, p.kafka.current(), nil
}

// close refuses further likes, and closes the client once those in flight are answered.
func (p *producer) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.kafka.close()
	p.cancel()
}

// unavailable returns the 503 for an error of [producer.send]. Its text states whether the like
// may have been stored; details such as addresses are only logged. A like may have been stored even if Kafka
// refused the last attempt: an earlier attempt may have succeeded, and its confirmation may have
// been lost.
func unavailable(err error, keyed bool) error {
	unknown := "it may or may not be stored; if you send it again, it may count twice, since it has no Idempotency-Key"
	nothing, again := "the like is not stored", "send it again"
	if keyed { // an earlier request with this key may have stored the like
		nothing = "this request has stored nothing"
		again = "send it again with the same Idempotency-Key: it counts once"
		unknown = again
	}
	detail := "Kafka did not confirm the like in time: " + unknown
	if cause, remedy := notStored(err); cause != "" {
		detail = cause + ", and " + nothing + ": " + remedy + again
	} else if errors.Is(err, kerr.UnknownTopicOrPartition) {
		detail = "Kafka no longer knows the topic for likes, which processors create, and did not confirm the like: " + unknown
	} else if _, ok := errors.AsType[*kerr.Error](err); ok {
		detail = "Kafka refused the like: " + unknown
	}
	return fmt.Errorf("%w: %w", respond.NewError(http.StatusServiceUnavailable, detail), err)
}

// notStored returns two texts if err means that the like is certainly not stored: the cause, and
// what to do before sending the like again. The cause is empty if the like may have been stored.
func notStored(err error) (cause, remedy string) {
	switch {
	case errors.Is(err, errNoTopic):
		return "the topic for likes does not exist", "start a processor if none runs, since processors create the topic; then "
	case errors.Is(err, errOutage):
		return "Kafka has stored no likes for a while", "wait a second, then "
	case errors.Is(err, errClosed):
		return "this server is shutting down", ""
	case errors.Is(err, kgo.ErrMaxBuffered):
		return "too many likes wait for Kafka", "wait a second, then "
	}
	return "", ""
}
