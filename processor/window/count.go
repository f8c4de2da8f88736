package window

import (
	"encoding/binary"

	"distributed-counter/likes"
)

// Count is a number of likes and unlikes in one pane, or in several.
type Count struct {
	Likes   uint64
	Late    uint64 // how many of Likes were moved here from a pane that had closed
	Unlikes uint64 // likes that were taken back
}

// maxLikes bounds every sum of likes or of unlikes, so that neither the
// encoding of a sum nor the total (likes minus unlikes) overflows. At a
// billion likes a second, the bound is reached after 146 years.
const maxLikes = 1<<62 - 1

func (c *Count) add(d Count) {
	c.Likes += d.Likes
	c.Late += d.Late
	c.Unlikes += d.Unlikes
}

// Net returns the likes minus the unlikes.
func (c Count) Net() int64 { return int64(c.Likes) - int64(c.Unlikes) }

// Flags of an encoded count.
const (
	countLate    = 1
	countUnlikes = 2
	countFlags   = 2 // bits
)

// Append appends the encoding of c to dst. c must not be the zero Count. Nearly all
// counts have neither late likes nor unlikes, and are encoded as a single number:
//
//	uvarint  likes times 4, plus 1 if some are late, plus 2 if there are unlikes
//	uvarint  late, if flagged
//	uvarint  unlikes, if flagged
func (c Count) Append(dst []byte) []byte {
	v := c.Likes << countFlags
	if c.Late == 0 && c.Unlikes == 0 {
		return binary.AppendUvarint(dst, v)
	}
	if c.Late > 0 {
		v |= countLate
	}
	if c.Unlikes > 0 {
		v |= countUnlikes
	}
	dst = binary.AppendUvarint(dst, v)
	if c.Late > 0 {
		dst = binary.AppendUvarint(dst, c.Late)
	}
	if c.Unlikes > 0 {
		dst = binary.AppendUvarint(dst, c.Unlikes)
	}
	return dst
}

// CutCount parses a count at the front of b, and returns the rest of b. It
// reports false if b does not begin with bytes that [Count.Append] writes.
func CutCount(b []byte) (c Count, rest []byte, ok bool) {
	r := reader{b: b}
	c = r.count()
	return c, r.b, r.err == nil
}

func (r *reader) count() Count {
	v := r.uvarint()
	if v&(countLate|countUnlikes) == 0 {
		if v == 0 {
			r.fail()
		}
		return Count{Likes: v >> countFlags}
	}
	return r.flaggedCount(v)
}

// flaggedCount reads what follows the first number of a count.
func (r *reader) flaggedCount(v uint64) Count {
	c := Count{Likes: v >> countFlags}
	if v&countLate != 0 {
		if c.Late = r.uvarint(); c.Late == 0 || c.Late > c.Likes {
			r.fail()
		}
	}
	if v&countUnlikes != 0 {
		if c.Unlikes = r.uvarint(); c.Unlikes == 0 || c.Unlikes > maxLikes {
			r.fail()
		}
	}
	return c
}

// shift is what viewers' likes change beside a pane's count.
type shift struct {
	share    int64 // the change of the viewers' share
	imported int64 // the change of the total that lies in no window
}

// split divides likes of a kind into what counts in windows, and the rest.
func (c Count) split(kind likes.Kind) (Count, shift) {
	switch kind {
	case likes.Other:
		return c, shift{}
	case likes.Clicked:
		return c, shift{share: c.Net()}
	case likes.Imported:
		return Count{}, shift{c.Net(), c.Net()}
	}
	return Count{}, shift{share: c.Net()}
}
