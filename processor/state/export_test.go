package state

import (
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// This file exports the encoding functions that the tests in package state_test need.

// Seal returns the encoded batch for a store that has no rows before the given pane.
func Seal(b *WriteBatch, oldest likes.Pane) []byte {
	rep, _ := b.Seal(oldest)
	return rep
}

type Text struct {
	Kind       byte
	Key, Value string
}

func ParseBatch(rep []byte) ([]Text, error) {
	changes, err := parseBatch(rep)
	var all []Text
	for _, c := range changes {
		all = append(all, Text{c.kind, string(c.Key), string(c.Value)})
	}
	return all, err
}

// SortBatch returns the result of SortBatch as a slice.
func SortedTexts(rep []byte) (all []Text, ok bool) {
	changes, ok := SortBatch(rep)
	if ok {
		for c := range changes {
			all = append(all, Text{c.kind, string(c.Key), string(c.Value)})
		}
	}
	return all, ok
}

func AppendChange(rep []byte, c Text) []byte {
	return appendRecord(rep, c.Kind, []byte(c.Key), []byte(c.Value))
}

// ParseRows returns the rows of a block.
func ParseRows(key, value []byte) ([]window.Row, error) {
	var r BlockReader
	err := r.Begin(key, value)
	var rows []window.Row
	for err == nil {
		if rows = append(rows, r.row); !r.More() {
			break
		}
		err = r.Next()
	}
	return rows, err
}

// SkipRows returns how many rows of a block come after an id.
func SkipRows(key, value []byte, after string) (int, error) {
	var r BlockReader
	n, err := 0, r.Skip(key, value, after)
	for ; err == nil && r.More(); n++ {
		err = r.Next()
	}
	return n, err
}

var (
	AppendRow     = appendRow
	AppendNextRow = appendNextRow
	AfterID       = afterID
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
