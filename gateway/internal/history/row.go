package history

import (
	"bytes"
	"encoding/binary"
	"slices"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// perPeriod is the number of windows in a period.
const perPeriod = 32

// period is a series of perPeriod windows of one length. The field 'number' is the
// index of the period, counted from the Unix epoch.
type period struct {
	level  int
	number int64
}

// siteLevel is added to the level in a key of the [Site], which keeps its rows apart from the videos'.
const siteLevel = 0x80

// prefix returns what the keys of all videos in a period begin with, so that their rows can be deleted as one range.
func (p period) prefix() []byte { return p.appendPrefix(make([]byte, 0, prefixBytes)) }

const prefixBytes = 2 + 8

func (p period) appendPrefix(dst []byte) []byte {
	return binary.BigEndian.AppendUint64(append(dst, kv.HistoryKey, byte(p.level)), uint64(p.number))
}

// key returns the key of a row in a store.
func (p period) key(id likes.VideoID) []byte {
	if id == Site {
		p.level += siteLevel
	}
	return append(p.appendPrefix(make([]byte, 0, prefixBytes+len(id))), id...)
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

func (c *closedCount) append(dst []byte, window byte) []byte {
	dst = append(dst, window)
	for _, n := range [...]uint64{c.count, c.late, c.unlikes} {
		dst = binary.AppendUvarint(dst, n)
	}
	return binary.AppendVarint(dst, c.total)
}

// setCount returns a row with a count added or replaced, and the replaced count or nil. It is not for rows of sums.
func setCount(row []byte, window byte, c *closedCount) (changed []byte, old *closedCount) {
	r := reader(keepFrom(row, source, window))
	before := row[:len(row)-len(r.Rest)]
	if len(r.Rest) > 0 && r.Rest[0] == window {
		old = new(r.closedCount())
	}
	var entry [1 + 4*binary.MaxVarintLen64]byte
	return slices.Concat(before, c.append(entry[:0], window), r.Rest), old
}

// keepFrom returns a row without the counts of windows before the given one.
func keepFrom(row []byte, level int, window byte) []byte {
	for len(row) > 0 && row[0] < window {
		row = row[entrySize(row, level):]
	}
	return row
}

// entrySize returns how many bytes [rowReader.entry] would read, without decoding them.
func entrySize(row []byte, level int) int {
	size := 1
	for varints := 4; varints > 0 && size < len(row); size++ {
		if row[size] < 0x80 {
			varints--
		}
	}
	if level <= source {
		return size
	}
	return afterBitmap(row, size)
}

// afterBitmap returns the index after the bitmap of an hour or a day, which begins at i. See [rowReader.entry].
func afterBitmap(row []byte, i int) int {
	_, i = uvarintAt(row, i)
	parts, i := uvarintAt(row, i)
	return i + int(min(parts, uint64(len(row)-i)))
}

// fromDifference compares two versions of a row. It returns both without the leading entries that are equal, and the
// index of the first window that differs, or perPeriod if none does.
func fromDifference(level int, a, b []byte) (restOfA, restOfB []byte, first byte) {
	same := 0
	if bytes.HasPrefix(b, a) {
		same = len(a)
	}
	for same < len(a) {
		end := same + entrySize(a[same:], level)
		if !bytes.HasPrefix(b[same:], a[same:end]) {
			break
		}
		same = end
	}
	first = perPeriod
	for _, row := range [...][]byte{a, b} {
		if same < len(row) {
			first = min(first, row[same])
		}
	}
	return a[same:], b[same:], first
}

// eachCount calls the function 'use' with each count of a row, in order.
func eachCount(row []byte, level int, use func(window byte, c closedCount)) {
	for r := reader(row); len(r.Rest) > 0; {
		window := r.Rest[0]
		use(window, r.entry(level).closedCount)
	}
}

// each calls the function 'use' with the counts that a row of p has in the windows [begin, end), in order.
func (p period) each(row []byte, begin, end int64, use func(n int64, c closedCount)) {
	eachCount(row, p.level, func(i byte, c closedCount) {
		if n := p.number*perPeriod + int64(i); n >= begin && n < end {
			use(n, c)
		}
	})
}

// sum adds up what [period.each] would list. It decodes the row itself, because going through a rowReader would take
// most of a ranking's time.
func (p period) sum(row []byte, begin, end int64) (all closedCount) {
	for i := 0; i < len(row); {
		n := p.number*perPeriod + int64(row[i])
		var c closedCount
		var total, parts uint64
		c.count, i = uvarintAt(row, i+1)
		c.late, i = uvarintAt(row, i)
		c.unlikes, i = uvarintAt(row, i)
		total, i = uvarintAt(row, i)
		if p.level > source { // skip the bitmap of an hour or a day; see [rowReader.entry]
			_, i = uvarintAt(row, i)
			parts, i = uvarintAt(row, i)
			i += int(min(parts, uint64(len(row))))
		}
		if n >= begin && n < end {
			c.total = int64(total>>1) ^ -int64(total&1) // zigzag, as in binary.Varint
			all.add(c)
		}
	}
	return all
}

// uvarintAt returns the varint at an index, or 0 if it is cut off, and the index after it.
func uvarintAt(row []byte, i int) (n uint64, next int) {
	for shift := uint(0); i < len(row); shift += 7 {
		b := row[i]
		i++
		n |= uint64(b&0x7f) << (shift % 64)
		if b < 0x80 {
			return n, i
		}
	}
	return 0, i
}

// rowReader reads the entries of a row.
type rowReader struct{ kv.Reader }

func reader(row []byte) rowReader { return rowReader{kv.Reader{Rest: row}} }

// closedCount skips the byte with a window's index, and returns the count that
// follows it. The reader must not be at the end of the row.
func (r *rowReader) closedCount() closedCount {
	r.Rest = r.Rest[1:]
	return closedCount{r.Unsigned(), r.Unsigned(), r.Unsigned(), r.Signed()}
}

// rowSource returns the row of a video, or nothing if it has none.
type rowSource func(period, likes.VideoID) ([]byte, error)

// eachWindow calls the function 'use' with each count of a video in the windows [begin, end), oldest first.
// Windows are numbered from the Unix epoch.
func eachWindow(rows rowSource, level int, id likes.VideoID, begin, end int64,
	use func(n int64, c closedCount),
) error {
	for p := (period{level, begin / perPeriod}); p.number*perPeriod < end; p.number++ {
		row, err := rows(p, id)
		if err != nil {
			return err
		}
		p.each(row, begin, end, use)
	}
	return nil
}
