package window

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"distributed-counter/likes"
)

var (
	// ErrRepeated is the error of AddLikes for a record that repeats an earlier one.
	ErrRepeated = errors.New("the like has the idempotency key of an earlier like")
	// ErrKeysFull is the error of AddLikes if there is no room for a record's key, and [KeyConfig] allows neither
	// a disk nor forgetting. The error of a disk that has failed wraps it too.
	ErrKeysFull = errors.New("no room for another idempotency key")
)

// MaxExpected is the greatest number of keys that one call of ExpectKeys should get.
const MaxExpected = 64

// ExpectKeys announces the keys of the next records, in the order in which AddLikes
// will get these records. The call is optional, but makes AddLikes faster.
func (c *Combiner) ExpectKeys(next []RecordKey) {
	if len(next) > 0 {
		c.keySet().expect(next)
	}
}

// addKey remembers the key of a record. It returns ErrRepeated if an earlier
// record had the same video and key, and is recent enough. A record is recent enough if its
// event time lies within [KeyConfig.Window] of the greatest event time of all earlier records.
func (c *Combiner) addKey(offset, eventTime int64, video, key []byte) error {
	s := c.keySet()
	s.advance(c.newest)
	hash := s.hashOf(video, key)
	eventTime = min(max(eventTime, earliest), latest)
	repeated := s.seen(hash)
	s.advance(eventTime)
	if !repeated && !s.room() {
		return ErrKeysFull
	}
	s.add(hash, offset, eventTime)
	if s.err != nil {
		return c.KeysErr()
	}
	if repeated {
		return ErrRepeated
	}
	return nil
}

// KeysFrom returns the offset of the first record whose key is needed to detect
// repeats among the records at and after Next. If a Combiner continues at a position,
// the caller must call Remember before the first Add, with the keys of all records from KeysFrom up to Next. If
// KeysFrom equals Next, there are no such records.
func (c *Combiner) KeysFrom() int64 { return max(c.keysFrom, c.flushed.Next-c.flushed.Keys) }

// TakeKeys takes the idempotency keys of another Combiner. The other Combiner must have the
// keys of all records with offsets below the argument next. The other Combiner must not have the key of any record
// at or after the position of c. After the call, only two uses of the other Combiner are allowed: reading its
// position, and passing it to TakeKeys of a third Combiner.
func (c *Combiner) TakeKeys(from *Combiner, next int64) {
	if c.flushed.Keys > 0 && from.KeysErr() == nil { // without Keys, all keys are older than KeyConfig.Window
		c.keys, c.keysFrom = from.keys, next
	}
}

// KeysSince returns the event time, in milliseconds since the epoch, of the oldest keys that
// can still be needed. When the caller reads keys for Remember, it need not begin at the offset
// KeysFrom. It may skip ahead to the first record whose event time is KeysSince or later.
func (c *Combiner) KeysSince() int64 { return c.cfg.Keys.first(c.newest) }

// KeysErr returns an error that wraps [ErrKeysFull] if [KeyConfig.Disk] has failed, in AddLikes or in Remember.
// The Combiner then lacks keys, and must be dropped without a Flush.
func (c *Combiner) KeysErr() error {
	if c.keys == nil || c.keys.err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrKeysFull, c.keys.err)
}

var errKeysClosed = errors.New("the keys are closed")

// CloseKeys deletes the Combiner's keys and their files, unless heir, which may be nil, has taken them
// with TakeKeys.
func (c *Combiner) CloseKeys(heir *Combiner) {
	if c.keys != nil && (heir == nil || heir.keys != c.keys) {
		c.keys.clear()
		c.keys.err = errKeysClosed
	}
}

// KeyWindow returns how far back from the watermark keys are remembered. It is less than [KeyConfig.Window]
// only while [KeyConfig.Forget] shortens the window.
func (c *Combiner) KeyWindow() time.Duration {
	if c.keys == nil || c.keys.forgotten.keys == 0 {
		return c.cfg.Keys.Window
	}
	return time.Duration(min(max(c.pos.Watermark-c.keys.first, 0), c.keys.window)) * time.Millisecond
}

// An OldKey is the idempotency key of a record that was added before a Combiner's
// position.
type OldKey struct {
	offset, at int64
	hash       keyHash
}

// KeyHasher returns the hasher that makes OldKeys for this Combiner.
func (c *Combiner) KeyHasher() KeyHasher { return c.keySet().hasher }

// OldKey returns the key of the record with the given offset, event time in milliseconds, value
// and headers. ok is false if the record has no key, or if its value is not a video id. The OldKey
// keeps none of the arguments. Any goroutine may call OldKey.
func (k *KeyHasher) OldKey(offset, eventTime int64, value []byte, h *likes.Headers) (old OldKey, ok bool) {
	if h.Key == nil || likes.CheckVideoID(value) != nil {
		return OldKey{}, false
	}
	return OldKey{offset, max(eventTime, earliest), k.hash(value, h.Key)}, true
}

// Remember takes the keys of records that were added before the Combiner's position,
// in the order of their offsets. It counts nothing.
func (c *Combiner) Remember(keys []OldKey) {
	s := c.keySet()
	s.advance(c.newest)
	for some := range slices.Chunk(keys, MaxExpected) {
		for i := range some {
			s.touch(some[i].hash)
		}
		for i := range some {
			// If the record's time was in the future, the caller corrected it when the record was
			// first added. The record in Kafka still has the uncorrected time, so cap it here.
			s.add(some[i].hash, some[i].offset, min(some[i].at, c.newest))
		}
	}
}

func (c *Combiner) keySet() *keySet {
	if c.keys == nil {
		c.keys = newKeySet(c.cfg.Keys)
	}
	return c.keys
}

// keysBack returns the number of offsets between the position and the first
// record whose key is remembered.
func (c *Combiner) keysBack() int64 {
	if c.keys == nil {
		return 0
	}
	c.keys.advance(c.newest)
	return max(0, c.pos.Next-c.keys.from(c.pos.Next))
}
