// Package spool sorts more records than fit into memory, in temporary files.
package spool

import (
	"bufio"
	"bytes"
	"cmp"
	"container/heap"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

// A Sorter takes records in any order, and returns them in the order of their keys. Records with equal keys
// keep the order in which they were added. The zero Sorter is ready for use, and must be closed.
type Sorter struct {
	Memory int // bytes of records that are sorted at a time; 0 means 32 MiB

	data  []byte // the keys and values that are not in a run yet
	spans []span
	file  *os.File // the sorted runs, one after the other
	ends  []int64  // where each run ends in file
}

// span locates a key and its value in Sorter.data.
type span struct {
	key, value, end uint32
	head            uint64 // while sorting, the first bytes in which keys can differ
}

const spanBytes = 24

// Add copies a record.
func (s *Sorter) Add(key, value []byte) error {
	at := len(s.data)
	s.data = append(append(s.data, key...), value...)
	s.spans = append(s.spans, span{key: uint32(at), value: uint32(at + len(key)), end: uint32(len(s.data))})
	if len(s.data)+spanBytes*len(s.spans) < cmp.Or(s.Memory, 32<<20) {
		return nil
	}
	return s.spill()
}

func (s *Sorter) sort() {
	shared := s.sharedPrefix()
	for i, r := range s.spans {
		var head [8]byte
		copy(head[:], s.data[r.key+shared:r.value])
		s.spans[i].head = binary.BigEndian.Uint64(head[:])
	}
	slices.SortFunc(s.spans, func(a, b span) int {
		if a.head != b.head { // spares most comparisons two cache misses
			return cmp.Compare(a.head, b.head)
		}
		// An empty record begins where its successor does, so the end decides between them.
		return cmp.Or(bytes.Compare(s.data[a.key:a.value], s.data[b.key:b.value]),
			cmp.Compare(a.key, b.key), cmp.Compare(a.end, b.end))
	})
}

// sharedPrefix returns how many first bytes all keys in memory have in common.
func (s *Sorter) sharedPrefix() uint32 {
	if len(s.spans) == 0 {
		return 0
	}
	prefix := s.data[s.spans[0].key:s.spans[0].value]
	for _, r := range s.spans {
		for !bytes.HasPrefix(s.data[r.key:r.value], prefix) {
			prefix = prefix[:len(prefix)-1]
		}
	}
	return uint32(len(prefix))
}

// spill writes the records in memory as one more run.
func (s *Sorter) spill() (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "counter-sort-"); err != nil {
			return diskError(err)
		}
		_ = os.Remove(s.file.Name()) // so a killed process leaves nothing; on Windows, Close removes it
	}
	s.sort()
	w := bufio.NewWriterSize(s.file, 256<<10)
	for _, r := range s.spans {
		head := binary.AppendUvarint(w.AvailableBuffer(), uint64(r.value-r.key))
		_, _ = w.Write(binary.AppendUvarint(head, uint64(r.end-r.value))) // Flush returns the error
		_, _ = w.Write(s.data[r.key:r.end])
	}
	if err := w.Flush(); err != nil {
		return diskError(err)
	}
	end, err := s.file.Seek(0, io.SeekCurrent)
	if err != nil {
		return diskError(err)
	}
	s.ends, s.data, s.spans = append(s.ends, end), s.data[:0], s.spans[:0]
	return nil
}

func diskError(err error) error {
	return fmt.Errorf("sort in a temporary file: %w: set TMPDIR to a folder with enough space", err)
}

// Each calls see for every record, and stops at its first error. The arguments are valid during the call only.
// Each may be called again.
func (s *Sorter) Each(see func(key, value []byte) error) error {
	if s.file != nil {
		return s.merge(see)
	}
	s.sort()
	for _, r := range s.spans {
		if err := see(s.data[r.key:r.value:r.value], s.data[r.value:r.end:r.end]); err != nil {
			return err
		}
	}
	return nil
}

func (s *Sorter) merge(see func(key, value []byte) error) error {
	if err := s.spill(); err != nil {
		return err
	}
	s.data, s.spans = nil, nil
	var open runs
	var begin int64
	for _, end := range s.ends {
		if end > begin {
			r := &run{begin: begin, in: bufio.NewReaderSize(io.NewSectionReader(s.file, begin, end-begin), 64<<10)}
			if err := r.next(); err != nil {
				return diskError(err)
			}
			heap.Push(&open, r)
		}
		begin = end
	}
	for len(open) > 0 {
		r := open[0]
		if err := see(r.key(), r.record[r.keyLen:]); err != nil {
			return err
		}
		switch err := r.next(); {
		case err == nil:
			heap.Fix(&open, 0)
		case errors.Is(err, io.EOF):
			heap.Pop(&open)
		default:
			return diskError(err)
		}
	}
	return nil
}

// Close releases the memory and the temporary file.
func (s *Sorter) Close() {
	if s.file != nil {
		_ = s.file.Close()
		_ = os.Remove(s.file.Name())
	}
	*s = Sorter{Memory: s.Memory}
}

// run reads one sorted run.
type run struct {
	begin  int64 // earlier runs hold the records that were added earlier
	in     *bufio.Reader
	record []byte
	keyLen uint64
}

func (r *run) key() []byte { return r.record[:r.keyLen:r.keyLen] }

func (r *run) next() (err error) {
	if r.keyLen, err = binary.ReadUvarint(r.in); err != nil {
		return err
	}
	valueLen, err := binary.ReadUvarint(r.in)
	if err == nil {
		n := int(r.keyLen + valueLen)
		r.record = slices.Grow(r.record[:0], n)[:n]
		_, err = io.ReadFull(r.in, r.record)
	}
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// runs is a heap, with the run that has the next record on top.
type runs []*run

func (h *runs) Len() int      { return len(*h) }
func (h *runs) Swap(i, j int) { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *runs) Push(r any)    { *h = append(*h, r.(*run)) }

func (h *runs) Less(i, j int) bool {
	a, b := (*h)[i], (*h)[j]
	return cmp.Or(bytes.Compare(a.key(), b.key()), cmp.Compare(a.begin, b.begin)) < 0
}

func (h *runs) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
