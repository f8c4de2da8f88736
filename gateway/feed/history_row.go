package feed

import (
	"encoding/binary"

	"distributed-counter/likes"
)

// perPeriod is the number of windows in a period.
const perPeriod = 32

// period is a series of perPeriod windows of one length. The field 'number' is the
// index of the period, counted from the Unix epoch.
type period struct {
	window int // an index of likes.Windows
	number int64
}

// key returns the key of a row in a store. The keys of one period share a prefix,
// so that all its rows can be deleted as one range.
func (p period) key(id likes.VideoID) []byte {
	key := append([]byte{historyKey, byte(p.window)}, make([]byte, 8)...)
	binary.BigEndian.PutUint64(key[2:], uint64(p.number))
	return append(key, id...)
}

// bytesPerRow is the measured memory that a row takes in addition to its counts. A test checks this number.
const bytesPerRow = 150

// typicalID is the length of id that bytesPerRow includes: that of a UUID.
const typicalID = 36

func rowSize(id likes.VideoID, row []byte) int {
	if len(row) == 0 {
		return 0
	}
	return bytesPerRow + max(len(id)-typicalID, 0) + len(row)
}

// closedCount is a final count in a row. It is encoded as one byte with the index of the
// window within its period, followed by the four fields as varints.
type closedCount struct {
	count, late, unlikes uint64
	total                int64
}

// setCount returns a row with a count added or replaced.
func setCount(row []byte, window byte, c *closedCount) []byte {
	before, after := len(row), len(row)
	for r := (rowReader{row: row}); len(r.row) > 0; {
		begin, n := len(row)-len(r.row), r.row[0]
		r.closedCount()
		if n >= window {
			before, after = begin, begin
			if n == window {
				after = len(row) - len(r.row)
			}
			break
		}
	}
	var entry [1 + 4*binary.MaxVarintLen64]byte
	added := append(entry[:0], window)
	for _, n := range [...]uint64{c.count, c.late, c.unlikes} {
		added = binary.AppendUvarint(added, n)
	}
	added = binary.AppendVarint(added, c.total)
	all := make([]byte, 0, before+len(added)+len(row)-after)
	return append(append(append(all, row[:before]...), added...), row[after:]...)
}

// keepFrom returns a row without the counts of windows before the given one.
func keepFrom(row []byte, window byte) []byte {
	r := rowReader{row: row}
	for len(r.row) > 0 && r.row[0] < window {
		r.closedCount()
	}
	if len(r.row) == 0 {
		return nil
	}
	return r.row
}

// eachCount calls the function 'use' with each count of a row, in order.
func eachCount(row []byte, use func(window byte, c closedCount)) {
	for r := (rowReader{row: row}); len(r.row) > 0; {
		window := r.row[0]
		use(window, r.closedCount())
	}
}

// closedCount skips the byte with a window's index, and returns the count that
// follows it. The reader must not be at the end of the row.
func (r *rowReader) closedCount() closedCount {
	r.row = r.row[1:]
	return closedCount{r.unsigned(), r.unsigned(), r.unsigned(), r.signed()}
}
