package window

import (
	"hash/maphash"
	"math/bits"
	"time"

	"distributed-counter/likes"
)

// KeyConfig bounds what a [Combiner] remembers of idempotency keys.
type KeyConfig struct {
	// Window is how long a key is remembered, in event time. It must be between a millisecond and
	// [MaxKeyWindow].
	Window time.Duration
	// Most is the greatest number of keys that are remembered. It must be at least 1.
	Most int
}

const (
	// KeyBytes is how much memory a remembered key takes at most.
	KeyBytes = 32
	// MaxKeyWindow is the longest time that a key is remembered.
	MaxKeyWindow = 24 * time.Hour
)

// keySet is the set of idempotency keys that a Combiner remembers, each with its
// video and the newest event time at which it was seen. A record is a duplicate if its key is
// in the set and was seen within [KeyConfig.Window]. In this file, "the window" is that period of time, which ends
// at the greatest event time of all earlier records. So the decision depends only on the records of the ingestion
// partition, and a set that is rebuilt from these records leads to the same decisions.
//
// Keys are held as hashes of 104 bits in many small tables, so that growing a
// table takes little extra memory and little time. Hashes have random seeds, so
// that a client cannot choose keys that collide.
type keySet struct {
	cfg    KeyConfig
	window int64 // in ms
	slice  int64 // the length of a keySlice, in ms
	hasher KeyHasher
	tables [keyTables]keyTable
	newest int64 // greatest event time so far, in ms
	next   int64 // the event time at which the next keySlice begins
	swept  int   // index of the table from which advance will next remove expired keys
	keys   int   // number of keys in all keySlice intervals
	slices []keySlice

	expected []expectedKey // in the order of their records
	waited   uint64        // written, but never read; see [keySet.touch]
}

// RecordKey is the video and the idempotency key of a record.
type RecordKey struct{ Video, Key []byte }

// expectedKey is a key that has been hashed in advance. Its record has not been added yet.
type expectedKey struct {
	key  *byte // the address of the key's first byte, which identifies the key
	hash keyHash
}

// keySlice is an interval of event time. Its length is [KeyConfig.Window] divided by
// the constant keySlices.
type keySlice struct {
	begin int64 // event time, in ms
	from  int64 // ingestion offset of the first record in the interval that has a key
	keys  int   // number of keys that were last seen in the interval
}

const (
	keyTables = 256
	keySlices = 16
)

func newKeySet(cfg KeyConfig) *keySet {
	window := cfg.Window.Milliseconds()
	return &keySet{
		cfg: cfg, window: window, slice: max(1, window/keySlices),
		hasher: KeyHasher{maphash.MakeSeed(), maphash.MakeSeed()}, newest: earliest, next: earliest,
	}
}

// keyHash is the hash of a video and a key.
type keyHash struct {
	table uint8
	low   uint32
	high  uint64 // never zero
}

// A KeyHasher has the random seeds of one Combiner's hashes.
type KeyHasher struct{ low, high maphash.Seed }

func (k *KeyHasher) hash(video, key []byte) keyHash {
	var buf [likes.MaxVideoID + 1 + likes.MaxKey]byte
	b := append(append(append(buf[:0], video...), 0), key...)
	low := maphash.Bytes(k.low, b)
	return keyHash{uint8(low >> 32), uint32(low), maphash.Bytes(k.high, b) | 1}
}

// expect computes the hashes of keys that will be added next, and reads their slots.
func (s *keySet) expect(next []RecordKey) {
	s.expected = s.expected[:0]
	for i := range next {
		s.expected = append(s.expected, expectedKey{&next[i].Key[0], s.hasher.hash(next[i].Video, next[i].Key)})
	}
	for i := range s.expected {
		s.touch(s.expected[i].hash)
	}
}

// touch reads the slot where a hash belongs. With millions of keys, each such access
// waits for memory. If the caller touches the slots of many hashes in advance, these waits overlap.
func (s *keySet) touch(h keyHash) {
	if t := &s.tables[h.table]; len(t.slots) > 0 {
		s.waited += t.slots[t.home(h.high)].high // the compiler would omit a read whose result is unused
	}
}

// hashOf returns the hash of a video and a key, which [keySet.expect] may have computed already.
func (s *keySet) hashOf(video, key []byte) keyHash {
	for i := range s.expected {
		if e := &s.expected[i]; e.key == &key[0] {
			s.expected = s.expected[i+1:]
			return e.hash
		}
	}
	return s.hasher.hash(video, key)
}

// seen reports whether a key was seen within the window.
func (s *keySet) seen(h keyHash) bool {
	slot, found := s.tables[h.table].find(h)
	return found && s.timeOf(slot.seen) >= s.newest-s.window
}

// room reports whether another key can be remembered.
func (s *keySet) room() bool { return s.keys < s.cfg.Most }

// add remembers the key of the record with the given offset and event time.
// This event time must not be after s.newest.
func (s *keySet) add(h keyHash, offset, at int64) {
	if at < s.newest-s.window {
		return // the key has already left the window, so no later record can count as a repeat of this one
	}
	t := &s.tables[h.table]
	slot, found := t.find(h)
	if !found {
		if t.used >= len(t.slots)*4/5 {
			t.rebuild(s, 1)
			slot, _ = t.find(h)
		}
		slot.high, slot.low = h.high, h.low
		t.used++
	} else if before := s.timeOf(slot.seen); before >= s.newest-s.window {
		if before >= at {
			return
		}
		s.sliceOf(before, offset).keys--
		s.keys--
	}
	slot.seen = uint32(at)
	s.sliceOf(at, offset).keys++
	s.keys++
}

// sliceOf returns the keySlice for the event time of the record at offset. A linear search is enough: s.slices is
// short, and the result is nearly always its last element.
func (s *keySet) sliceOf(at, offset int64) *keySlice {
	for i := len(s.slices) - 1; i >= 0; i-- {
		if slice := &s.slices[i]; uint64(at-slice.begin) < uint64(s.slice) {
			slice.from = min(slice.from, offset)
			return slice
		}
	}
	s.slices = append(s.slices, keySlice{begin: s.begin(at), from: offset})
	return &s.slices[len(s.slices)-1]
}

// begin returns the start of the keySlice that contains the given event time.
func (s *keySet) begin(at int64) int64 { return at - (at-earliest)%s.slice } // at is never below earliest

// timeOf returns the event time whose low 32 bits are given. These bits are enough, because a key's time is at most
// two window lengths before s.newest. The method advance removes all older keys.
func (s *keySet) timeOf(low uint32) int64 { return s.newest - int64(uint32(s.newest)-low) }

// advance moves the end of the window to a newer event time. When a new keySlice begins, advance forgets every
// keySlice that has left the window. It also sweeps some of the tables, which means that it removes their expired
// keys. Each table is swept once per window.
func (s *keySet) advance(newest int64) {
	if newest < s.next {
		s.newest = max(s.newest, newest)
		return
	}
	if newest-s.newest > s.window { // even the newest key has left the window
		s.tables, s.slices, s.keys = [keyTables]keyTable{}, nil, 0
	}
	begin := s.begin(newest)
	steps := (begin-s.next)/s.slice + 1
	s.newest, s.next = newest, begin+s.slice
	first := s.begin(max(earliest, newest-s.window))
	kept := s.slices[:0]
	for _, slice := range s.slices {
		if slice.begin >= first {
			kept = append(kept, slice)
		} else {
			s.keys -= slice.keys
		}
	}
	s.slices = kept
	for range min(steps, keySlices) * keyTables / keySlices {
		s.tables[s.swept].rebuild(s, 0)
		s.swept = (s.swept + 1) % keyTables
	}
}

// from returns the offset of the first record whose key is still
// remembered. If there is no such record, it returns the argument next.
func (s *keySet) from(next int64) int64 {
	for _, slice := range s.slices {
		next = min(next, slice.from)
	}
	return next
}

// keyTable is a hash table with linear probing. Nearly every key that is looked up is not in the table yet, so its
// search ends at a free slot, usually in the first cache line that it reads. To keep searches
// that short, a slot holds all data of a key, and each rebuild leaves nearly half of the slots free.
type keyTable struct {
	slots []keySlot
	used  int
}

// keySlot is a slot of a keyTable. A slot is free if its field high is 0.
type keySlot struct {
	high      uint64
	low, seen uint32 // the field seen holds the low 32 bits of an event time
}

const leastKeySlots = 8

// find returns the slot of a hash, or the free one where it belongs. If
// the table has no slots, find returns nil.
func (t *keyTable) find(h keyHash) (slot *keySlot, found bool) {
	if len(t.slots) == 0 {
		return nil, false
	}
	for i := t.home(h.high); ; i++ {
		if i == len(t.slots) {
			i = 0
		}
		slot := &t.slots[i]
		if slot.high == 0 {
			return slot, false
		}
		if slot.high == h.high && slot.low == h.low {
			return slot, true
		}
	}
}

// home returns where the search for a hash begins. The table must have slots.
func (t *keyTable) home(high uint64) int {
	home, _ := bits.Mul64(high, uint64(len(t.slots)))
	return int(home)
}

// rebuild drops the keys that have left the window, and makes room for new
// keys. The argument more is the number of keys that are about to be added.
func (t *keyTable) rebuild(s *keySet, more int) {
	live, first := 0, s.newest-s.window
	for _, slot := range t.slots {
		if slot.high != 0 && s.timeOf(slot.seen) >= first {
			live++
		}
	}
	old := t.slots
	*t = keyTable{used: live}
	if live+more == 0 {
		return
	}
	t.slots = make([]keySlot, max(leastKeySlots, (live+more)*9/5))
	for _, slot := range old {
		if slot.high != 0 && s.timeOf(slot.seen) >= first {
			free, _ := t.find(keyHash{low: slot.low, high: slot.high})
			*free = slot
		}
	}
}
