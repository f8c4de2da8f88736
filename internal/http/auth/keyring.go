package auth

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

const (
	refreshAfter = time.Hour       // keys of this age are read again, while requests go on using them
	renewAfter   = time.Minute     // tokens with unknown keys cause a read at most this often
	retryAfter   = 5 * time.Second // the pause after a failed read
	readTimeout  = 3 * time.Second
)

// keyring holds the newest keys that could be read. Requests start its reads, not a timer, since a Lambda is
// frozen between requests.
type keyring struct {
	read  func(context.Context) (string, error)
	parse func(string) (*keySet, error)
	log   *slog.Logger
	// freezes says that a read makes progress only while a request waits for it. See [Config.Freezes].
	freezes bool

	keys atomic.Pointer[keySet]    // nil until a read has succeeded
	due  atomic.Pointer[time.Time] // when to refresh the keys

	mu      sync.Mutex    // guards what follows
	reading chan struct{} // closed when the running read ends; nil if there is none
	next    time.Time     // the earliest start of another read
	failing bool          // whether the last read failed
}

// prefetch begins the first read in the background. Its failure delays no other read: the network or the issuer
// may not have been ready, or the process may have been stopped.
func (k *keyring) prefetch() {
	if !k.freezes {
		k.start(0, 0)
	}
}

// current returns the keys, or nil if none have been read. It waits only for overdue keys in a process that
// freezes, which would otherwise keep withdrawn keys for as long as its requests are short.
func (k *keyring) current(ctx context.Context, now time.Time) *keySet {
	keys := k.keys.Load() // first, so that the result does not depend on how quick a read in the background is
	switch due := k.due.Load(); {
	case due == nil || !now.After(*due):
	case k.freezes:
		k.due.Store(new(now.Add(renewAfter))) // while the issuer is down, one request in a minute waits
		keys, _ = k.renewed(ctx)
	default:
		k.start(0, retryAfter)
	}
	return keys
}

// await is like current, but waits for a first read. It returns nil if that fails.
func (k *keyring) await(ctx context.Context, now time.Time) *keySet {
	keys := k.current(ctx, now)
	if keys == nil {
		keys, _ = k.renewed(ctx)
	}
	return keys
}

// renewed waits for a read, if one is running or may start. It returns the keys, and whether they are known
// to be recent.
func (k *keyring) renewed(ctx context.Context) (keys *keySet, recent bool) {
	for range 2 { // the second round starts a read only after a failed prefetch
		if done := k.start(renewAfter, retryAfter); done != nil {
			select {
			case <-done:
			case <-ctx.Done():
				return k.keys.Load(), false
			}
		}
		k.mu.Lock()
		recent = !k.failing
		k.mu.Unlock()
		if recent {
			break
		}
	}
	return k.keys.Load(), recent
}

// start begins a read unless it is too early. It returns the channel of the running read, or nil. The next read
// may begin after one of the two pauses.
func (k *keyring) start(afterSuccess, afterFailure time.Duration) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.reading == nil && !time.Now().Before(k.next) {
		k.reading = make(chan struct{})
		go k.refresh(afterSuccess, afterFailure)
	}
	return k.reading
}

func (k *keyring) refresh(pause, afterFailure time.Duration) {
	err := k.load()
	k.mu.Lock()
	defer k.mu.Unlock()
	if err != nil {
		pause = afterFailure
	}
	k.next = time.Now().Add(pause)
	switch {
	case err != nil && !k.failing:
		k.log.Warn("cannot read the signing keys: only what a known key has signed is accepted", "err", err)
	case err == nil && k.failing:
		k.log.Info("the signing keys can be read again")
	}
	k.failing = err != nil
	close(k.reading)
	k.reading = nil
}

// load reads the keys. After an error, the old ones stay.
func (k *keyring) load() error {
	ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
	defer cancel()
	text, err := k.read(ctx)
	if err != nil {
		return err
	}
	if old := k.keys.Load(); old == nil || old.text != text { // a new set makes cached tokens invalid
		keys, err := k.parse(text)
		if err != nil {
			return err
		}
		k.keys.Store(keys)
	}
	k.due.Store(new(time.Now().Add(refreshAfter)))
	return nil
}
