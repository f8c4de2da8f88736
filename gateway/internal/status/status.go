// Package status has the one value that says how a gateway is. Answers, streams, metrics and health checks only render
// it. Since nobody works it out for themselves, whoever was told of a state is also told of its end.
package status

import (
	"sync"
	"sync/atomic"
	"time"
)

// State describes how fresh the counts of a feed are.
type State struct {
	// AsOf is the instant up to which the counts are complete: they include every
	// like before it. It is zero until the feed has found such an instant.
	AsOf   time.Time
	Stale  bool
	Reason Reason // "" unless Stale
}

// Reason is the reason why counts are stale.
type Reason string

// These are the reasons.
const (
	KafkaAway      Reason = "kafka"      // Kafka does not answer
	ProcessorsAway Reason = "processors" // likes wait to be counted, or no processor runs
	GatewayBehind  Reason = "gateway"    // this feed has not read all counts yet
)

// Status is how a gateway is. Get it before the counts that it describes.
type Status struct {
	Counts State
	// History describes the final counts, and their sums and rankings. Its AsOf is the end of a pane.
	History State
	// HistoryRead is the instant up to which the history has all that was published. It equals Counts.AsOf while the
	// history keeps up.
	HistoryRead time.Time

	KafkaUp       bool
	FolderFailing bool   // the folder cannot be opened or written
	Unready       string // why the gateway is not ready, or ""
}

// Publisher owns a Status. It is safe for concurrent use.
type Publisher struct {
	mu     sync.Mutex // orders the changes, and the calls of notify
	now    atomic.Pointer[Status]
	notify func(before, now *Status)
}

// NewPublisher returns the Publisher of a gateway that has just started. It calls notify after each change, in order.
// That function may call Get, and must not block.
func NewPublisher(notify func(before, now *Status)) *Publisher {
	p, unknown := &Publisher{notify: notify}, State{Stale: true, Reason: GatewayBehind}
	p.now.Store(&Status{Counts: unknown, History: unknown, Unready: "starting"})
	return p
}

// Get returns the present Status. It never waits.
func (p *Publisher) Get() Status { return *p.now.Load() }

// Update publishes what a function makes of the present Status.
func (p *Publisher) Update(change func(*Status)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.now.Load()
	now := *before
	change(&now)
	if now != *before {
		p.now.Store(&now)
		p.notify(before, &now)
	}
}
