package remote

import (
	"hash/maphash"
	"sync"
	"time"
)

const (
	burst = 10 * time.Second // a client that has paused may send this long's worth of requests at once
	// maxClients bounds a generation, to about 2.5 MB. Among more clients, those not seen for longest get a new
	// burst early; refusing new clients instead would let a flood lock everybody out.
	maxClients = 100_000
)

// Limiter is a token bucket for each client. It is safe for concurrent use.
type Limiter struct {
	cost  time.Duration // of one request
	seed  maphash.Seed
	epoch time.Time

	mu sync.Mutex // guards what follows
	// The maps hold when each bucket is full again, as a time since epoch. A generation lasts as long as
	// a bucket takes to fill, so the generation before the old one can be dropped.
	young, old map[uint64]time.Duration
	born       time.Duration // of young
}

// NewLimiter returns a Limiter for a positive number of requests per second and client.
func NewLimiter(perSecond int) *Limiter {
	return &Limiter{cost: time.Second / time.Duration(perSecond), seed: maphash.MakeSeed(), epoch: time.Now(),
		young: make(map[uint64]time.Duration)}
}

// Allow reports whether a client may send a request now. If not, it may within a second.
func (l *Limiter) Allow(client string) bool {
	key := maphash.String(l.seed, client) // a header may make the text long
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Since(l.epoch)
	if now-l.born >= burst || len(l.young) >= maxClients {
		l.young, l.old, l.born = make(map[uint64]time.Duration), l.young, now
	}
	full := max(now, l.young[key], l.old[key])
	allowed := full+l.cost <= now+burst
	if allowed {
		full += l.cost
	}
	l.young[key] = full
	return allowed
}
