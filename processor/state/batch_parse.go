package state

import (
	"encoding/binary"
	"errors"
)

var errBatch = errors.New("corrupt write batch")

// Change is one record of a batch. Its slices point into the batch.
type Change struct {
	kind  byte
	Key   []byte
	Value []byte // for a put, the value; for a range deletion, the end key (exclusive)
}

// parseBatch reads the whole encoding that [WriteBatch] describes, as RocksDB
// does. It accepts only the kinds of records that a WriteBatch writes.
func parseBatch(rep []byte) ([]Change, error) {
	if len(rep) < batchHeader {
		return nil, errBatch
	}
	n := int(binary.LittleEndian.Uint32(rep[8:]))
	rep = rep[batchHeader:]
	changes := make([]Change, 0, min(n, len(rep)/2))
	for range n {
		c, rest, ok := cutChange(rep)
		if !ok {
			return nil, errBatch
		}
		changes, rep = append(changes, c), rest
	}
	if len(rep) > 0 {
		return nil, errBatch
	}
	return changes, nil
}

// cutChange cuts one record off the front. It returns false if the record is malformed.
func cutChange(rep []byte) (c Change, rest []byte, ok bool) {
	if len(rep) == 0 {
		return Change{}, nil, false
	}
	c.kind = rep[0]
	c.Key, rest, ok = cutBytes(rep[1:])
	switch {
	case !ok, c.kind == recordDelete:
	case c.kind == recordPut, c.kind == recordDeleteRange:
		c.Value, rest, ok = cutBytes(rest)
	default:
		ok = false
	}
	return c, rest, ok
}

// cutBytes cuts a uvarint length, and that many bytes, off the front.
func cutBytes(rep []byte) (b, rest []byte, ok bool) {
	length, n := binary.Uvarint(rep)
	if n <= 0 || length > uint64(len(rep)-n) {
		return nil, nil, false
	}
	rep = rep[n:]
	return rep[:length:length], rep[length:], true
}

// Deletes reports whether the change deletes its key.
func (c Change) Deletes() bool { return c.kind == recordDelete }
