package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"hash/maphash"
	"iter"
	"slices"
)

// videoTable maps the ids of videos to their encoded states. It is a hash table with linear
// probing. A video takes about 80 bytes, half of what it would take in a map. An entry has no
// pointer that the garbage collector would have to follow.
type videoTable struct {
	seed   maphash.Seed
	slots  []videoSlot // the length is a power of two; at most three quarters are in use
	used   int
	pages  [][]byte // memory for the entries; new entries are added to the last page
	loaded uint32   // prefetch stores a sum here, so that the compiler cannot remove its memory reads
}

// videoSlot is a slot of the hash table. The zero value is a free slot.
type videoSlot struct {
	hash uint32 // never 0 in a used slot; its low bits are the index at which the search for the id begins
	at   uint32 // the index of the entry's page times pageBytes, plus the entry's offset in the page
}

// entryHead is the size of an entry's header, which precedes the id and the value:
//
//	byte    length of the id
//	uint16  length of the value
//	uint16  room for the value
const entryHead = 5

const (
	pageBytes  = 32 << 10
	leastSlots = 1 << 8
	// spareValue is the room that an entry has for its value to grow, in bytes. A video's value grows by about one byte
	// for each additional pane in which the video has likes.
	spareValue = 4
)

func newVideoTable() videoTable {
	return videoTable{seed: maphash.MakeSeed(), slots: make([]videoSlot, leastSlots)}
}

// size returns the memory that the table takes, in bytes.
func (t *videoTable) size() int { return 8*len(t.slots) + pageBytes*len(t.pages) }

// entry returns the bytes from the start of a slot's entry to the end of its page.
func (t *videoTable) entry(s videoSlot) []byte { return t.pages[s.at/pageBytes][s.at%pageBytes:] }

func idOf(entry []byte) []byte { return entry[entryHead:][:entry[0]] }

func valueOf(entry []byte) []byte {
	return entry[entryHead+int(entry[0]):][:binary.LittleEndian.Uint16(entry[1:])]
}

// find returns the slot of an id, or else the free slot where it belongs.
func (t *videoTable) find(hash uint32, id string) *videoSlot {
	mask := uint32(len(t.slots) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		if s := &t.slots[i]; s.hash == 0 || s.hash == hash && string(idOf(t.entry(*s))) == id {
			return s
		}
	}
}

func (t *videoTable) hash(id string) uint32 { return uint32(maphash.String(t.seed, id)) | 1<<31 }

// prefetched is the largest number of ids in one call of prefetch.
const prefetched = 64

// prefetch loads the slots and entries of some ids into the CPU's cache.
// The CPU runs these loads in parallel, whereas the loads in the methods
// get and put wait for each other.
func (t *videoTable) prefetch(ids []string) {
	var hashes [prefetched]uint32
	for i, id := range ids {
		hashes[i] = t.hash(id)
	}
	mask, sum := uint32(len(t.slots)-1), uint32(0)
	for _, hash := range hashes[:len(ids)] {
		sum += t.slots[hash&mask].at
	}
	for _, hash := range hashes[:len(ids)] {
		if s := t.slots[hash&mask]; s.hash == hash {
			sum += uint32(t.entry(s)[0])
		}
	}
	t.loaded = sum
}

// get returns the value of a video, or nil. The value is valid until the next put.
func (t *videoTable) get(id string) []byte {
	s := t.find(t.hash(id), id)
	if s.hash == 0 {
		return nil
	}
	return valueOf(t.entry(*s))
}

// put sets the value of a video. It copies both arguments.
func (t *videoTable) put(id string, value []byte) {
	if 4*t.used >= 3*len(t.slots) {
		t.grow()
	}
	hash := t.hash(id)
	s := t.find(hash, id)
	if s.hash == 0 {
		t.used++
		*s = videoSlot{hash, t.newEntry(id, len(value)+spareValue)}
	} else if len(value) > int(binary.LittleEndian.Uint16(t.entry(*s)[3:])) {
		s.at = t.newEntry(id, 2*len(value)) // a video that has grown is likely to grow again
	}
	entry := t.entry(*s)
	binary.LittleEndian.PutUint16(entry[1:], uint16(len(value)))
	copy(valueOf(entry), value)
}

// newEntry adds an entry with room for a value, and returns its location.
func (t *videoTable) newEntry(id string, room int) uint32 {
	size, last := entryHead+len(id)+room, len(t.pages)-1
	if last < 0 || len(t.pages[last])+size > pageBytes {
		t.pages = append(t.pages, make([]byte, 0, pageBytes))
		last++
	}
	at := len(t.pages[last])
	t.pages[last] = t.pages[last][:at+size]
	entry := t.pages[last][at:]
	entry[0] = byte(len(id))
	binary.LittleEndian.PutUint16(entry[3:], uint16(room))
	copy(entry[entryHead:], id)
	return uint32(last*pageBytes + at)
}

func (t *videoTable) grow() {
	old := t.slots
	t.slots = make([]videoSlot, 2*len(old))
	mask := uint32(len(t.slots) - 1)
	for _, s := range old {
		if s.hash == 0 {
			continue
		}
		i := s.hash & mask
		for t.slots[i].hash != 0 {
			i = (i + 1) & mask
		}
		t.slots[i] = s
	}
}

// ascending returns all ids and their values, in the order of the ids.
func (t *videoTable) ascending() iter.Seq2[[]byte, []byte] {
	// A key holds the first eight bytes of an id, so most comparisons need not read the entries.
	type key struct {
		head uint64
		slot videoSlot
	}
	keys := make([]key, 0, t.used)
	for _, s := range t.slots {
		if s.hash != 0 {
			var head [8]byte
			copy(head[:], idOf(t.entry(s)))
			keys = append(keys, key{binary.BigEndian.Uint64(head[:]), s})
		}
	}
	slices.SortFunc(keys, func(a, b key) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return bytes.Compare(idOf(t.entry(a.slot)), idOf(t.entry(b.slot)))
	})
	return func(yield func(id, value []byte) bool) {
		for _, k := range keys {
			if entry := t.entry(k.slot); !yield(idOf(entry), valueOf(entry)) {
				return
			}
		}
	}
}
