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
		if len(rep) == 0 {
			return nil, errBatch
		}
		c := change{kind: rep[0]}
		var ok bool
		if c.key, rep, ok = cutBytes(rep[1:]); !ok {
			return nil, errBatch
		}
		switch c.kind {
		case recordDelete:
		case recordPut, recordDeleteRange:
			if c.value, rep, ok = cutBytes(rep); !ok {
				return nil, errBatch
			}
		default:
			return nil, errBatch
		}
		changes = append(changes, c)
	}
	if len(rep) > 0 {
		return nil, errBatch
	}
	return changes, nil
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
