// Package clients has what Socket.IO and server-sent events share: the limits and the counters of all clients, the
// queue of one client, and a write that does not wait.
package clients

import (
	"errors"
	"maps"
	"sync"
	"sync/atomic"
)

// Limits bounds the clients of a gateway.
type Limits struct {
	Clients    int // at the same time
	Pending    int // clients that the application has not accepted yet
	PerAddress int // 0 sets no bound

	Queue       int   // messages queued for one client
	QueueBytes  int   // bytes queued for one client
	QueuedBytes int64 // bytes queued for all clients together
}

// These errors refuse a client. Their texts are those of the answers, and of the label of a metric.
var (
	ErrFull    = errors.New("Too many connections")                   //nolint:staticcheck // see above
	ErrAddress = errors.New("Too many connections from this address") //nolint:staticcheck // see above
)

// These reasons for the end of a client are those that all protocols have. They label a metric.
const (
	TransportClose = "transport close"
	TransportError = "transport error"
	ServerShutdown = "server shutting down"
	SlowClient     = "slow client"
	PayloadTooBig  = "payload too big"
)

// Roster admits and counts clients. It is safe for concurrent use.
type Roster struct {
	Opened, Coalesced     atomic.Uint64
	PacketsIn, PacketsOut atomic.Uint64
	BytesIn, BytesOut     atomic.Uint64
	Streams               atomic.Int64 // clients of server-sent events
	Queued                atomic.Int64 // bytes that are queued, or being written

	// Refused is told of each client or connection that gets ErrFull or ErrAddress. Set it before the first comes.
	Refused func(error)

	limits Limits

	mu        sync.Mutex // guards what follows; no other lock is taken while it is held
	live      int
	pending   int
	addresses map[string]int // the number of clients of each address
	closed    map[string]uint64
	refused   map[string]uint64
}

// NewRoster returns a Roster without clients.
func NewRoster(limits Limits) *Roster {
	return &Roster{Refused: func(error) {}, limits: limits, addresses: make(map[string]int)}
}

// Admit adds a pending client, or returns ErrFull or ErrAddress.
func (r *Roster) Admit(address string) error {
	err := r.admit(address)
	if err != nil {
		r.Refused(err)
	}
	return err
}

func (r *Roster) admit(address string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.live >= r.limits.Clients, r.pending >= r.limits.Pending:
		return ErrFull
	case r.limits.PerAddress > 0 && r.addresses[address] >= r.limits.PerAddress:
		return ErrAddress
	}
	r.live++
	r.pending++
	r.addresses[address]++
	return nil
}

// CountPending notes that a client has been accepted (-1), or is pending again (1).
func (r *Roster) CountPending(change int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending += change
}

// Release removes a client.
func (r *Roster) Release(address string, pending bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.live--
	if pending {
		r.pending--
	}
	r.addresses[address]--
	if r.addresses[address] == 0 {
		delete(r.addresses, address)
	}
}

// Clients returns the number of clients, and how many of them are pending.
func (r *Roster) Clients() (live, pending int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.live, r.pending
}

// CountClosed counts the end of a client.
func (r *Roster) CountClosed(reason string) { r.count(&r.closed, reason) }

// CountRefused counts a request that was answered with an error.
func (r *Roster) CountRefused(message string) { r.count(&r.refused, message) }

func (r *Roster) count(counts *map[string]uint64, label string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if *counts == nil {
		*counts = make(map[string]uint64)
	}
	(*counts)[label]++
}

// Counts returns what CountClosed and CountRefused have counted. The caller owns the maps.
func (r *Roster) Counts() (closed, refused map[string]uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.closed), maps.Clone(r.refused)
}

// leastShare is the number of bytes that may always be queued for a client, no matter how much is
// queued for other clients. The queue of a client that keeps reading stays below this size.
const leastShare = 4 << 10

// queueBytes returns the current bound of a client's queue. While all queues together hold more than
// Limits.QueuedBytes, each is bounded by an equal share of that limit. A client whose queue exceeds its share is then
// dropped when the next message is sent to it. Clients that keep reading are not affected.
func (r *Roster) queueBytes() int {
	l := &r.limits
	if r.Queued.Load() <= l.QueuedBytes {
		return l.QueueBytes
	}
	return min(l.QueueBytes, max(leastShare, int(l.QueuedBytes/int64(l.Clients))))
}
