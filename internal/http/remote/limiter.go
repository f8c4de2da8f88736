package remote

import (
	"hash/maphash"
	"sync"
	"time"
)

// maxClients bounds a generation, to about 2.5 MB. Among more clients, those not seen for longest get a new
// burst early; refusing new clients instead would let a flood lock everybody out.
const maxClients = 100_000

// Limiter is a token bucket for each client. It is safe for concurrent use.
type Limiter struct {
	cost  time.Duration // of one request
	burst time.Duration // a client that has paused may send this long's worth of requests at once
	seed  maphash.Seed
	epoch time.Time

	mu sync.Mutex // guards what follows
	// The maps hold when each bucket is full again, as a time since epoch. A generation lasts as long as
	// a bucket takes to fill, so the generation before the old one can be dropped.
	young, old map[uint64]time.Duration
	born       time.Duration // of young
}

// NewLimiter returns a Limiter for a positive number of requests per second and client, in bursts of up to ten
// times as many.
func NewLimiter(perSecond int) *Limiter { return NewQuota(10*perSecond, 10*time.Second) }

// NewQuota returns a Limiter for a positive number of requests per period and client, which may all come at once.
func NewQuota(requests int, period time.Duration) *Limiter {
	return &Limiter{cost: period / time.Duration(requests), burst: period, seed: maphash.MakeSeed(), epoch: time.Now(),
		young: make(map[uint64]time.Duration)}
}

// Allow reports whether a client may send a request now.
func (l *Limiter) Allow(client string) bool { return l.Take(client) == 0 }

// Take counts a request and returns 0, or returns how long the client must wait before it may send one.
func (l *Limiter) Take(client string) time.Duration {
	key := maphash.String(l.seed, client) // a header may make the text long
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Since(l.epoch)
	if now-l.born >= l.burst || len(l.young) >= maxClients {
		l.young, l.old, l.born = make(map[uint64]time.Duration), l.young, now
	}
	full := max(now, l.young[key], l.old[key])
	wait := max(0, full+l.cost-now-l.burst)
	if wait == 0 {
		full += l.cost
	}
	l.young[key] = full
	return wait
}
