package state

import (
	"encoding/binary"
	"errors"
)

var errBatch = errors.New("corrupt write batch")

// change is one record of a batch. Its slices point into the batch.
type change struct {
	kind  byte
	key   []byte
	value []byte // for a put, the value; for a range deletion, the end key (exclusive)
}

// parseBatch reads the whole encoding that [WriteBatch] describes, as RocksDB
// does. It accepts only the kinds of records that a WriteBatch writes.
func parseBatch(rep []byte) ([]change, error) {
	if len(rep) < batchHeader {
		return nil, errBatch
	}
	n := int(binary.LittleEndian.Uint32(rep[8:]))
	rep = rep[batchHeader:]
	changes := make([]change, 0, min(n, len(rep)/2))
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
func cutChange(rep []byte) (c change, rest []byte, ok bool) {
	if len(rep) == 0 {
		return change{}, nil, false
	}
	c.kind = rep[0]
	c.key, rest, ok = cutBytes(rep[1:])
	switch {
	case !ok, c.kind == recordDelete:
	case c.kind == recordPut, c.kind == recordDeleteRange:
		c.value, rest, ok = cutBytes(rest)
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
