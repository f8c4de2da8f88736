package window

import (
	"cmp"
	"hash/maphash"
	"math/bits"
	"slices"
	"time"

	"distributed-counter/likes"
)

// KeyConfig bounds what a [Combiner] remembers of idempotency keys.
type KeyConfig struct {
	// Window is how long a key is remembered, in event time. It must be between a millisecond and a day.
	Window time.Duration
	// Most is the greatest number of keys in memory. It must be at least 1. Disk and Forget say what happens to
	// further keys. With neither, they are refused with [ErrKeysFull].
	Most int
	// Disk, if not nil, takes the keys that do not fit into memory. See [Combiner.CloseKeys].
	Disk KeyDisk
	// Forget, if there is no Disk, shortens the window to make room. Event time is divided into slices of a
	// 1024th of Window, and a key belongs to the slice of its latest record. While there are more than Most
	// keys, the oldest slice is forgotten, with the keys that it gets later. What is remembered thus depends
	// only on the records and on Most, not on their order or on restarts.
	Forget bool
}

// KeyBytes is how much memory a remembered key takes at most.
const KeyBytes = 32

// keySet is the set of idempotency keys that a Combiner remembers, each with its
// video and the newest event time at which it was seen. A record is a duplicate if its key is
// in the set and was seen within [KeyConfig.Window]. In this file, "the window" is that period of time, which ends
// at the greatest event time of all earlier records. So the decision depends only on the records of the ingestion
// partition, and a set that is rebuilt from these records leads to the same decisions.
//
// Keys are held as hashes of 104 bits in many small tables, so that growing a
// table takes little extra memory and little time. Hashes have random seeds, so
// that a client cannot choose keys that collide.
//
// A restarted task, a standby and the audit must forget the very same keys under [KeyConfig.Forget]. The position's
// header key-limit tells the audit the limit.
type keySet struct {
	cfg    KeyConfig
	window int64 // in ms
	slice  int64 // the length of a keySlice, in ms
	hasher KeyHasher
	tables [keyTables]keyTable
	newest int64      // greatest event time so far, in ms
	next   int64      // the event time at which the next keySlice begins
	first  int64      // the event time at which the oldest keySlice that is kept begins
	swept  int        // number of keySlice intervals since the first table was swept
	keys   int        // number of keys in all keySlice intervals
	slices []keySlice // in the order of time

	// forgotten is the latest keySlice that was forgotten to make room; it has no keys if there is none.
	// A set that is rebuilt must get its records too, in order to overflow in the same way.
	forgotten keySlice
	buf       []byte // for reading and writing runs
	err       error  // why the set lacks keys, and must not be used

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
	keySlices = 1024
)

func newKeySet(cfg KeyConfig) *keySet {
	return &keySet{
		cfg: cfg, window: cfg.Window.Milliseconds(), slice: cfg.slice(), first: earliest,
		hasher: KeyHasher{maphash.MakeSeed(), maphash.MakeSeed()}, newest: earliest, next: earliest,
	}
}

// slice returns the length of a keySlice, in ms.
func (c *KeyConfig) slice() int64 { return max(1, c.Window.Milliseconds()/keySlices) }

// first returns the start of the oldest keySlice that a window which ends at newest can reach.
func (c *KeyConfig) first(newest int64) int64 {
	slice := c.slice()
	return roundDown(newest, slice) - (c.Window.Milliseconds()+slice-1)/slice*slice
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
		if t.run != nil {
			word, _ := t.run.filter.place(keySlot{high: h.high})
			s.waited += *word
		}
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

// seen reports whether a key was seen within the window. It sets s.err if the disk fails.
func (s *keySet) seen(h keyHash) (seen bool) {
	t, since := &s.tables[h.table], max(s.newest-s.window, s.first)
	slot, found := t.find(h)
	seen = found && s.timeOf(slot.seen) >= since
	if !seen && t.run != nil && s.err == nil {
		seen, s.err = t.run.has(h, since, s.buf)
	}
	return seen
}

// room reports whether another key can be added.
func (s *keySet) room() bool { return s.keys < s.cfg.Most || s.cfg.Disk != nil || s.cfg.Forget }

// keeps reports whether a slot has a key of a keySlice that is kept.
func (s *keySet) keeps(slot keySlot) bool { return slot.high != 0 && s.timeOf(slot.seen) >= s.first }

// add remembers the key of the record with the given offset and event time.
// This event time must not be after s.newest. It sets s.err if the disk fails.
func (s *keySet) add(h keyHash, offset, at int64) {
	if at < s.first || s.err != nil {
		return // the key has already left the window, so no later record can count as a repeat of this one
	}
	t := &s.tables[h.table]
	slot, found := t.find(h)
	if !found {
		if t.used >= len(t.slots)*4/5 {
			if !s.crowded(t) {
				t.rebuild(s, 1)
			} else if s.err = s.spill(t); s.err != nil {
				return
			}
			slot, _ = t.find(h)
		}
		slot.high, slot.low = h.high, h.low
		t.used++
	} else if before := s.timeOf(slot.seen); before >= s.first {
		if before >= at {
			return
		}
		s.sliceOf(before, offset).keys--
		s.keys--
	}
	slot.seen = uint32(at)
	s.sliceOf(at, offset).keys++
	s.keys++
	for s.keys > s.cfg.Most && s.cfg.Forget && s.cfg.Disk == nil {
		s.forgotten = s.slices[0]
		s.dropBefore(s.forgotten.begin + s.slice)
	}
}

// dropBefore forgets every keySlice that begins before an event time.
func (s *keySet) dropBefore(first int64) {
	s.first = max(s.first, first)
	for ; len(s.slices) > 0 && s.slices[0].begin < first; s.slices = s.slices[1:] {
		s.keys -= s.slices[0].keys
	}
}

// sliceOf returns the keySlice for the event time of the record at offset. It is nearly always the last one.
func (s *keySet) sliceOf(at, offset int64) *keySlice {
	i := len(s.slices) - 1
	if i < 0 || uint64(at-s.slices[i].begin) >= uint64(s.slice) {
		var found bool
		i, found = slices.BinarySearchFunc(s.slices, s.begin(at), func(slice keySlice, begin int64) int {
			return cmp.Compare(slice.begin, begin)
		})
		if !found {
			s.slices = slices.Insert(s.slices, i, keySlice{begin: s.begin(at), from: offset})
		}
	}
	slice := &s.slices[i]
	slice.from = min(slice.from, offset)
	return slice
}

// begin returns the start of the keySlice that contains the given event time.
func (s *keySet) begin(at int64) int64 { return roundDown(at, s.slice) }

func roundDown(n, unit int64) int64 {
	rest := n % unit
	if rest < 0 {
		rest += unit
	}
	return n - rest
}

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
	first, begin := s.cfg.first(newest), s.begin(newest)
	if s.newest < first { // even the newest key has left the window
		s.clear()
	}
	steps := (begin-s.next)/s.slice + 1
	s.newest, s.next = newest, begin+s.slice
	s.dropBefore(first)
	if s.forgotten.begin < first {
		s.forgotten = keySlice{}
	}
	const slicesPerTable = keySlices / keyTables
	for range min(steps, keySlices) {
		if s.swept%slicesPerTable == 0 {
			s.tables[s.swept/slicesPerTable].sweep(s)
		}
		s.swept = (s.swept + 1) % keySlices
	}
}

// from returns the offset of the first record whose key is still
// remembered. If there is no such record, it returns the argument next.
func (s *keySet) from(next int64) int64 {
	if s.forgotten.keys > 0 {
		next = min(next, s.forgotten.from)
	}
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
	run   *keyRun // the keys on disk, or nil; a key may be in both places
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

// slotsFor returns the size of a table that is rebuilt with so many keys.
func slotsFor(keys int) int { return max(leastKeySlots, keys*9/5) }

// live returns the number of keys in memory that have not left the window.
func (t *keyTable) live(s *keySet) (n int) {
	for _, slot := range t.slots {
		if s.keeps(slot) {
			n++
		}
	}
	return n
}

// sweep frees the memory of the keys that have left the window, and the run if all its keys have.
func (t *keyTable) sweep(s *keySet) {
	if t.run != nil && t.run.newest < s.first {
		t.run.close()
		t.run = nil
	}
	t.rebuild(s, 0)
}

// rebuild drops the keys that have left the window, and makes room for new
// keys. The argument more is the number of keys that are about to be added.
func (t *keyTable) rebuild(s *keySet, more int) {
	old, live := t.slots, t.live(s)
	t.used, t.slots = live, nil
	if t.used+more == 0 {
		return
	}
	t.slots = make([]keySlot, slotsFor(min(live+more, s.share(t))))
	for _, slot := range old {
		if s.keeps(slot) {
			free, _ := t.find(keyHash{low: slot.low, high: slot.high})
			*free = slot
		}
	}
}
