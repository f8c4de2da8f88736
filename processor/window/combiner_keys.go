package window

import (
	"errors"
	"slices"

	"distributed-counter/likes"
)

var (
	// ErrRepeated is the error of AddLikes for a record that repeats an earlier one.
	ErrRepeated = errors.New("repeats an earlier record")
	// ErrKeysFull is the error of AddLikes for a key that there is no room for.
	// Forgetting another key instead could count a like twice.
	ErrKeysFull = errors.New("no room for another idempotency key")
)

// MaxExpected is the greatest number of keys that one call of ExpectKeys should get.
const MaxExpected = 64

// ExpectKeys prepares for the records with keys that AddLikes will get next,
// in the same order. The call is optional, and saves time.
func (c *Combiner) ExpectKeys(next []RecordKey) {
	if len(next) > 0 {
		c.keySet().expect(next)
	}
}

// addKey remembers the key of a record. It returns ErrRepeated if an earlier
// record with the same video and key had an event time within [KeyConfig.Window].
// That window ends at the greatest event time of all earlier records.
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
	if repeated {
		return ErrRepeated
	}
	return nil
}

// KeysFrom returns the offset of the first record whose key matters to the
// records at and after Next. Before the first Add, a Combiner that continues at
// a position must get all records from KeysFrom up to Next through
// Remember. If KeysFrom equals Next, there are no such records.
func (c *Combiner) KeysFrom() int64 { return max(c.keysFrom, c.flushed.Next-c.flushed.Keys) }

// TakeKeys takes the idempotency keys of another Combiner. The other Combiner must
// have the keys of all records before the offset given as next. It must have no key
// of a record at or after this Combiner's position. After the call, the other
// Combiner may only be asked for its position, or give its keys to a third Combiner.
func (c *Combiner) TakeKeys(from *Combiner, next int64) {
	if c.flushed.Keys > 0 { // otherwise all keys have left the window
		c.keys, c.keysFrom = from.keys, next
	}
}

// KeysSince returns the event time, in milliseconds since the epoch, before which
// no key matters. If the first record with this event time or a later one comes
// after KeysFrom, Remember may begin with that record.
func (c *Combiner) KeysSince() int64 { return c.newest - c.cfg.Keys.Window.Milliseconds() }

// An OldKey is the idempotency key of a record that was added before a Combiner's
// position.
type OldKey struct {
	offset, at int64
	hash       keyHash
}

// KeyHasher returns the hasher that makes OldKeys for this Combiner.
func (c *Combiner) KeyHasher() KeyHasher { return c.keySet().hasher }

// OldKey returns the key of the record with that offset, event time in milliseconds,
// value and headers. ok is false if the record has no key that matters. The OldKey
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
			// A time in the future was corrected before the record was added,
			// but the record still has the original time.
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
