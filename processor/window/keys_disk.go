package window

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"math/bits"
	"slices"
)

// A task cannot wait for room in memory, because keys expire only as it reads on. COUNT cannot recognize the repeats
// instead, since every key would have to travel through the repartition topic. A start reads from the first key that
// is still needed, and not a whole window, which would waste time on likes without keys.

// A KeyDisk takes the idempotency keys that do not fit into memory.
type KeyDisk interface {
	// Create returns an empty file. Several Combiners may call it at once.
	Create() (KeyFile, error)
	// Space returns an error while the disk is full.
	Space() error
}

// A KeyFile is scratch space that is written once, from its start. Its methods behave as in package io.
// Close deletes it.
type KeyFile interface {
	Write(b []byte) (int, error)
	ReadAt(b []byte, offset int64) (int, error)
	Close() error
}

// keyRun is the part of a keyTable that is on disk: slots in the order of their hashes, in blocks. A look-up
// reads one block at most, and none if the filter rules the key out. Only this process reads the file, since
// the hashes have random seeds, so the layout has no version.
//
// A flood of keys thus costs longer merges and more reads. After a disk error, the task reads the keys from Kafka
// again.
type keyRun struct {
	file   KeyFile
	newest int64 // the greatest event time when the run was written; the times of its slots are relative to it
	blocks []keyBlock
	filter keyFilter
}

type keyBlock struct {
	first keySlot
	slots uint32
	sum   uint32
}

const (
	slotBytes  = 16
	blockBytes = 4096
	// mergeBytes is how much a merge reads or writes at a time.
	mergeBytes = 16 * blockBytes
)

var errKeyBlock = errors.New("a block has the wrong checksum")

func compareSlots(a, b keySlot) int {
	if a.high != b.high {
		return cmp.Compare(a.high, b.high)
	}
	return cmp.Compare(a.low, b.low)
}

func slotIn(b []byte) keySlot {
	return keySlot{binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint32(b[8:]), binary.LittleEndian.Uint32(b[12:])}
}

func (r *keyRun) timeOf(slot keySlot) int64 { return r.newest - int64(uint32(r.newest)-slot.seen) }

// read returns as many blocks as fit into buf, beginning with the block at the index first.
func (r *keyRun) read(first int, buf []byte) ([]byte, error) {
	blocks := r.blocks[first:min(first+len(buf)/blockBytes, len(r.blocks))]
	buf = buf[:(len(blocks)-1)*blockBytes+int(blocks[len(blocks)-1].slots)*slotBytes]
	if n, err := r.file.ReadAt(buf, int64(first)*blockBytes); n < len(buf) {
		return nil, fmt.Errorf("read idempotency keys from disk: %w", err)
	}
	for i, block := range blocks {
		if crc32.ChecksumIEEE(buf[i*blockBytes:][:block.slots*slotBytes]) != block.sum {
			return nil, fmt.Errorf("read idempotency keys from disk: %w", errKeyBlock)
		}
	}
	return buf, nil
}

// has reports whether the run has a key with the event time since, or a later one.
func (r *keyRun) has(h keyHash, since int64, buf []byte) (bool, error) {
	want := keySlot{high: h.high, low: h.low}
	if word, mask := r.filter.place(want); *word&mask != mask {
		return false, nil
	}
	i, found := slices.BinarySearchFunc(r.blocks, want, func(b keyBlock, want keySlot) int {
		return compareSlots(b.first, want)
	})
	if !found {
		i--
	}
	if i < 0 {
		return false, nil
	}
	b, err := r.read(i, buf[:blockBytes])
	for ; len(b) > 0; b = b[slotBytes:] {
		if slot := slotIn(b); slot.high == want.high && slot.low == want.low {
			return r.timeOf(slot) >= since, nil
		}
	}
	return false, err
}

// close deletes the run, which may be nil.
func (r *keyRun) close() {
	if r != nil {
		_ = r.file.Close() // nothing in the file is needed any longer
	}
}

// keyFilter is a Bloom filter that keeps the bits of a key in one word. Its size is fixed, so more keys cost
// more reads, and no more memory.
type keyFilter []uint64

func (f keyFilter) place(slot keySlot) (word *uint64, mask uint64) {
	i, _ := bits.Mul64(slot.high, uint64(len(f)))
	return &f[i], 1<<(slot.low&63) | 1<<(slot.low>>6&63) | 1<<(slot.low>>12&63) | 1<<(slot.low>>18&63)
}

// runWriter fills a keyRun. It ignores slots after an error.
type runWriter struct {
	*keyRun
	buf []byte
	err error
}

func (w *runWriter) add(slot keySlot) {
	word, mask := w.filter.place(slot)
	*word |= mask
	w.buf = binary.LittleEndian.AppendUint64(w.buf, slot.high)
	w.buf = binary.LittleEndian.AppendUint64(w.buf, uint64(slot.seen)<<32|uint64(slot.low))
	if len(w.buf) == mergeBytes {
		w.flush()
	}
}

func (w *runWriter) flush() {
	for b := range slices.Chunk(w.buf, blockBytes) {
		w.blocks = append(w.blocks, keyBlock{slotIn(b), uint32(len(b) / slotBytes), crc32.ChecksumIEEE(b)})
	}
	if w.err == nil {
		_, w.err = w.file.Write(w.buf)
	}
	w.buf = w.buf[:0]
}

// merge writes the sorted slots of fresh, and those of old, which may be nil, that were seen at first or later.
func (w *runWriter) merge(fresh []keySlot, old *keyRun, first int64, buf []byte) error {
	for i := 0; old != nil && i < len(old.blocks); i += mergeBytes / blockBytes {
		b, err := old.read(i, buf)
		if err != nil {
			return err
		}
		for ; len(b) > 0; b = b[slotBytes:] {
			slot := slotIn(b)
			if old.timeOf(slot) < first {
				continue
			}
			for ; len(fresh) > 0 && compareSlots(fresh[0], slot) < 0; fresh = fresh[1:] {
				w.add(fresh[0])
			}
			if len(fresh) > 0 && compareSlots(fresh[0], slot) == 0 {
				if w.timeOf(fresh[0]) > old.timeOf(slot) {
					slot = fresh[0]
				}
				fresh = fresh[1:]
			}
			w.add(slot)
		}
	}
	for _, slot := range fresh {
		w.add(slot)
	}
	w.flush()
	return w.err
}

// share returns for how many keys a table may be sized. With a disk, the tables divide the memory evenly, and a
// table with a run gives half of its part to the filter.
func (s *keySet) share(t *keyTable) int {
	switch {
	case s.cfg.Disk == nil:
		return math.MaxInt
	case t.run == nil:
		return s.cfg.Most / keyTables
	}
	return s.cfg.Most / keyTables / 2
}

// crowded reports whether a full table has to move its keys to disk instead of growing.
func (s *keySet) crowded(t *keyTable) bool {
	return s.cfg.Disk != nil && t.used > 0 && t.live(s) >= s.share(t)
}

// spill merges the keys of a table with its run into a new run, and empties the table. One table at a time
// keeps the pause short, and needs little spare disk.
func (s *keySet) spill(t *keyTable) error {
	file, err := s.cfg.Disk.Create()
	if err != nil {
		return fmt.Errorf("move idempotency keys to disk: %w", err)
	}
	if s.buf == nil {
		s.buf = make([]byte, 2*mergeBytes)
	}
	w := runWriter{keyRun: &keyRun{file: file, newest: s.newest}, buf: s.buf[mergeBytes:mergeBytes]}
	old, fresh := t.run, slices.DeleteFunc(t.slots, func(slot keySlot) bool { return !s.keeps(slot) })
	slices.SortFunc(fresh, compareSlots)
	if old == nil {
		w.filter = make(keyFilter, max(1, s.share(t)*KeyBytes/2/8))
	} else {
		w.filter = old.filter
		clear(w.filter)
	}
	err = w.merge(fresh, old, s.first, s.buf[:mergeBytes])
	old.close()
	t.used, t.run = 0, w.keyRun
	if size := slotsFor(s.share(t)); len(t.slots) == size {
		clear(t.slots)
	} else {
		t.slots = make([]keySlot, size)
	}
	if err != nil {
		return fmt.Errorf("move idempotency keys to disk: %w", err)
	}
	return nil
}

// clear empties the tables, and deletes their runs.
func (s *keySet) clear() {
	for i := range s.tables {
		s.tables[i].run.close()
		s.tables[i] = keyTable{}
	}
}
