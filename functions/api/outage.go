package api

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/internal/queuedial"
)

// These constants configure a circuit breaker. If every like waited Config.Deadline for its 503, an
// outage would be expensive: each waiting request holds a connection or, in AWS, an
// instance of the Lambda. So after a few failures in a row, likes are refused at once.
// Only a few requests, called probes, are still sent to Kafka, to find out whether it stores likes
// again. The breaker does not check Kafka in the background, since Lambda freezes a process between
// requests. Instead, before the breaker lets a probe through, it checks whether any broker answers. It skips this
// check if a broker answered less than probePause ago.
const (
	// failuresInRow is the number of failed requests in a row after which the API refuses requests
	// at once. There is one exception: if a like was stored less than Config.Patience/2 ago, the API keeps
	// sending requests to Kafka, because the failures may come from a single partition that has no leader.
	failuresInRow = 3
	// mostProbes is the greatest number of probes in flight at the same time. Several are allowed,
	// since a single probe might hit the only partition without a leader.
	mostProbes = 8
	// probePause is the time from a probe's failure to the next probe.
	probePause = time.Second
	// forgetAfter is how long the breaker remembers the last failure. After that time, requests are
	// sent normally again. This matters for a Lambda that was frozen: Kafka may have recovered
	// meanwhile, but the Lambda's old connections may be dead. If the breaker still remembered the failure, it
	// would check the brokers over these dead connections and get no answer. It would then refuse a like that
	// Kafka could have stored.
	forgetAfter = 10 * time.Second
)

// errOutage is the error of likes that are refused at once.
var errOutage = errors.New("refused at once because all recent writes to the topic failed")

// outageLines are the log messages of an outage. They name what is refused.
type outageLines struct{ begins, lasts, ends string }

var (
	likesLines = outageLines{
		"likes are refused", "Kafka keeps failing: most likes are refused at once until Kafka stores a like again",
		"likes are accepted again",
	}
	erasuresLines = outageLines{
		"erasures are refused", "most erasures are refused at once until Kafka stores one again",
		"erasures are accepted again",
	}
)

// outage describes a time in which all likes fail.
type outage struct {
	since   time.Time // when the first failure after the last success happened; zero if there is none
	refused int
	logged  bool      // whether the beginning of this outage was logged
	line    time.Time // when the beginning of an outage was last logged

	stored   time.Time // when a like was last stored
	failures int       // requests that have failed since then
	failed   time.Time // when the last of these requests failed
	cause    error     // the error of that request
}

// admit returns an error if the circuit breaker forbids sending a request's likes to Kafka.
// Otherwise the caller must call the returned function once the request is answered.
func (p *producer) admit() (leave func(), err error) {
	if !p.failing.Load() {
		return func() {}, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	pause := time.Since(p.outage.failed)
	// A probe may take longer than forgetAfter, so the last failure is forgotten only if no probe is in flight.
	if p.closed || pause >= forgetAfter && p.probes == 0 {
		return func() {}, nil
	}
	if p.probes == mostProbes || pause < probePause || p.reaching {
		return nil, fmt.Errorf("%w: %w", errOutage, p.outage.cause)
	}
	if time.Since(p.reached) >= probePause {
		if err := p.tryReach(); err != nil {
			return nil, fmt.Errorf("%w: %w", errOutage, err)
		}
	}
	p.probes++
	return p.leave, nil
}

// tryReach checks whether any broker answers, and records the result. Only one HTTP request at a time runs
// this check, because a slow broker would answer concurrent checks one after the other, and the later checks
// would time out. The caller holds the mutex; tryReach releases it during the check.
func (p *producer) tryReach() error {
	client := p.kafka.current()
	p.reaching = true
	p.mu.Unlock()
	err := p.reach(client)
	p.mu.Lock()
	p.reaching = false
	if err != nil && p.failing.Load() { // p.failing is false if a like was stored during the check
		p.outage.failed, p.outage.cause = time.Now(), err
		return err
	}
	p.reached = time.Now()
	return nil
}

// leave ends a probe.
func (p *producer) leave() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.probes--
}

// reach returns nil if any broker answers within a quarter of the patience, which is also the Kafka
// client's dial timeout. reach asks all brokers at once, since some may be dead.
//
// reach asks each broker with a metadata request, which may keep running for up to Config.Patience, even
// after reach has returned. This lets the Kafka client finish connecting to a slow broker, and the next
// probe can use that connection.
func (p *producer) reach(client *kgo.Client) error {
	ctx, cancel := context.WithTimeout(p.base, p.cfg.Patience)
	context.AfterFunc(ctx, cancel)
	answers, asked := askAll(ctx, client)
	patience := time.NewTimer(p.cfg.Patience / 4)
	defer patience.Stop()
	var err error
	for range asked {
		select {
		case err = <-answers:
		case <-patience.C:
			return fmt.Errorf("no broker answers: %w", context.DeadlineExceeded)
		}
		if err == nil {
			return nil
		}
	}
	return fmt.Errorf("no broker answers: %w", err)
}

// askAll sends each broker a metadata request. It returns where the answers arrive, and their number.
func askAll(ctx context.Context, client *kgo.Client) (<-chan error, int) {
	brokers := append(client.SeedBrokers(), client.DiscoveredBrokers()...)
	answers := make(chan error, len(brokers))
	for _, b := range brokers {
		go func() {
			request := kmsg.NewPtrMetadataRequest()
			request.Topics = []kmsg.MetadataRequestTopic{} // no topics; nil would stand for all
			_, err := b.Request(ctx, request)
			answers <- err
		}()
	}
	return answers, len(brokers)
}

// observe records the result of a request. If the request failed, err is its error, and the
// argument 'refused' is the number of its likes that failed. observe logs the beginning and the end
// of an outage, and replaces a Kafka client that keeps failing.
//
//nolint:sloglint // the messages are fixed in outageLines
func (p *producer) observe(ctx context.Context, err error, refused int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, t := time.Now(), &p.outage
	if err == nil {
		if t.logged {
			p.cfg.Log.LogAttrs(ctx, slog.LevelInfo, p.lines.ends, slog.String("topic", p.cfg.Topic),
				slog.Duration("after", now.Sub(t.since)), slog.Int("refused", t.refused), slog.Any("err", t.cause))
		}
		p.outage = outage{line: t.line, stored: now}
		p.failing.Store(false)
		return
	}
	t.refused += refused
	if t.since.IsZero() {
		t.since = now
	}
	if !t.logged && (t.line.IsZero() || now.Sub(t.line) >= logEvery) {
		t.logged, t.line = true, now
		p.cfg.Log.LogAttrs(ctx, slog.LevelWarn, p.lines.begins, slog.String("topic", p.cfg.Topic),
			slog.Any("brokers", p.cfg.Brokers), slog.Any("err", err), slog.String("connection", p.kafka.dial.state()))
	}
	if !errors.Is(err, errOutage) {
		t.failures++
		t.failed, t.cause = now, err
		if t.failures >= failuresInRow && now.Sub(t.stored) >= p.cfg.Patience/2 &&
			p.failing.CompareAndSwap(false, true) {
			p.cfg.Log.LogAttrs(ctx, slog.LevelWarn, p.lines.lasts,
				slog.String("topic", p.cfg.Topic), slog.Any("err", err))
		}
	}
	if !p.closed && p.hopeless(err, now) {
		p.kafka.replace(ctx, p.kafka.current())
	}
}

// hopeless reports whether the Kafka client has to be replaced after a failure. The caller holds the mutex.
func (p *producer) hopeless(err error, now time.Time) bool {
	age := p.kafka.age()
	if errors.Is(err, kerr.UnknownTopicID) && !errors.Is(err, errOutage) {
		// A client never writes to a topic that was created again. If the client is new, the error
		// probably comes from its predecessor.
		return age >= p.cfg.Patience/4
	}
	limit := replaceAfter * p.cfg.Patience
	if p.kafka.queuedWithin(limit) { // a new client would have to queue again for the connections that this one has
		limit += 2 * queuedial.Patience
	}
	return min(now.Sub(p.outage.since), age) >= limit
}
