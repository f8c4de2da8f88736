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

	keys atomic.Pointer[keySet]    // nil until a read has succeeded
	due  atomic.Pointer[time.Time] // when to refresh the keys

	mu      sync.Mutex    // guards what follows
	reading chan struct{} // closed when the running read ends; nil if there is none
	next    time.Time     // the earliest start of another read
	failing bool          // whether the last read failed
}

// current returns the keys without waiting.
func (k *keyring) current(now time.Time) *keySet {
	if due := k.due.Load(); due == nil || now.After(*due) {
		k.start(0)
	}
	return k.keys.Load()
}

// renewed waits for a read, if one is running or may start. It returns the keys, and whether they are known
// to be recent.
func (k *keyring) renewed(ctx context.Context) (keys *keySet, recent bool) {
	if done := k.start(renewAfter); done != nil {
		select {
		case <-done:
		case <-ctx.Done():
			return k.keys.Load(), false
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.keys.Load(), !k.failing
}

// start begins a read unless it is too early. It returns the channel of the running read, or nil. If the
// read succeeds, the next may begin after the pause.
func (k *keyring) start(pause time.Duration) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.reading == nil && !time.Now().Before(k.next) {
		k.reading = make(chan struct{})
		go k.refresh(pause)
	}
	return k.reading
}

func (k *keyring) refresh(pause time.Duration) {
	err := k.load()
	k.mu.Lock()
	defer k.mu.Unlock()
	if err != nil {
		pause = retryAfter
	}
	k.next = time.Now().Add(pause)
	switch {
	case err != nil && !k.failing:
		k.log.Warn("cannot read the keys for tokens: only tokens with known keys are accepted", "err", err)
	case err == nil && k.failing:
		k.log.Info("the keys for tokens can be read again")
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
