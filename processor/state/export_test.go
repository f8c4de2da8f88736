package state

import (
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// This file exports the encoding functions that the tests in package state_test need.

// Seal returns the encoded batch for a store that has no rows before the given pane.
func Seal(b *WriteBatch, oldest likes.Pane) []byte {
	rep, _ := b.seal(oldest)
	return rep
}

type Change struct {
	Kind       byte
	Key, Value string
}

func ParseBatch(rep []byte) ([]Change, error) {
	changes, err := parseBatch(rep)
	var all []Change
	for _, c := range changes {
		all = append(all, Change{c.kind, string(c.key), string(c.value)})
	}
	return all, err
}

// SortBatch returns the result of sortBatch as a slice.
func SortBatch(rep []byte) (all []Change, ok bool) {
	changes, ok := sortBatch(rep)
	if ok {
		for c := range changes {
			all = append(all, Change{c.kind, string(c.key), string(c.value)})
		}
	}
	return all, ok
}

func AppendChange(rep []byte, c Change) []byte {
	return appendRecord(rep, c.Kind, []byte(c.Key), []byte(c.Value))
}

// ParseRows returns the rows of a block.
func ParseRows(key, value []byte) ([]window.Row, error) {
	var r blockReader
	err := r.begin(key, value)
	var rows []window.Row
	for err == nil {
		if rows = append(rows, r.row); !r.more() {
			break
		}
		err = r.next()
	}
	return rows, err
}

// SkipRows returns how many rows of a block come after an id.
func SkipRows(key, value []byte, after string) (int, error) {
	var r blockReader
	n, err := 0, r.skip(key, value, after)
	for ; err == nil && r.more(); n++ {
		err = r.next()
	}
	return n, err
}

var (
	NewWriteBack  = newWriteBack
	AppendRow     = appendRow
	AppendNextRow = appendNextRow
	AppendRowKey  = appendRowKey
	AfterPane     = afterPane
	AfterID       = afterID
	ReadHead      = readHead
	ParseVideo    = parseVideo
)

// Capacity returns the memory that a batch holds for its changes, in bytes.
func Capacity(b *WriteBatch) int {
	n := cap(b.rep)
	for _, run := range b.single {
		n += cap(run)
	}
	return n
}

// NewMemory returns an empty store on a disk of its own.
func NewMemory() *memoryStore {
	m, err := new(Disk).Open()
	if err != nil {
		panic("state: a new disk does not open: " + err.Error())
	}
	return m
}
