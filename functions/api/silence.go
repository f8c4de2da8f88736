package api

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

// Kafka confirms no write until it has given up on a failed broker, but its other brokers answer meanwhile. That is
// worth waiting for, up to Config.Deadline. If no broker answers for Config.Patience, waiting only holds connections.

// hearing knows when a broker has last answered. It is safe for concurrent use.
type hearing struct {
	mu    sync.Mutex // guards the rest
	heard time.Time
	asked time.Time
}

// OnBrokerRead implements [kgo.HookBrokerRead]. The answers that come before a login do not count.
func (h *hearing) OnBrokerRead(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, err error) {
	if err != nil || key != kmsg.Produce.Int16() && key != kmsg.Metadata.Int16() {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.heard = time.Now()
}

// silence returns for how long no broker has answered.
func (h *hearing) silence() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return time.Since(h.heard)
}

// mayAsk returns true at most once in each pause.
func (h *hearing) mayAsk(pause time.Duration) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.asked) < pause {
		return false
	}
	h.asked = time.Now()
	return true
}

// watchSilence ends the wait of a request that arrived at start, once no broker has answered for Config.Patience.
// The caller must call stop when the request is answered. A like that is confirmed quickly starts no goroutine.
func (p *producer) watchSilence(client *kgo.Client, start time.Time) (stop func()) {
	answered := make(chan struct{})
	slow := time.AfterFunc(p.cfg.Patience/4, func() {
		if p.awaitSilence(client, start, answered) {
			p.giveUp()
		}
	})
	return func() {
		slow.Stop()
		close(answered)
	}
}

// awaitSilence reports whether the patience has run out before the request was answered.
func (p *producer) awaitSilence(client *kgo.Client, start time.Time, answered <-chan struct{}) bool {
	patience, hearing := p.cfg.Patience, &p.kafka.hearing
	for {
		silence := min(hearing.silence(), time.Since(start))
		if silence >= patience {
			return true
		}
		if silence >= patience/4 && hearing.mayAsk(patience/2) {
			go p.askAround(client)
		}
		select {
		case <-answered:
			return false
		case <-time.After(min(patience/4, patience-silence)):
		}
	}
}

// askAround gives each broker a chance to be heard, since the client may be waiting for the one that has failed. It
// withdraws its questions soon after the first answer: the client would dial a silent broker anew for each, while the
// likes and the search for a new leader queue up behind them.
func (p *producer) askAround(client *kgo.Client) {
	ctx, withdraw := context.WithTimeout(p.base, p.cfg.Patience)
	defer withdraw()
	answers, asked := askAll(ctx, client)
	for range asked {
		if <-answers == nil {
			wait.Sleep(ctx, p.cfg.Patience/16) // withdrawing at once would close healthy connections
			return
		}
	}
}

// giveUp fails all waiting likes. The client looks only at the context of a batch's first record, so a like that
// failed alone could be sent long after its 503.
func (p *producer) giveUp() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endWaiting()
	p.waiting, p.endWaiting = context.WithCancel(p.base)
	p.round = nil
}
