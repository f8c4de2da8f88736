package window

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"

	"distributed-counter/likes"
)

// Video is all that has been published of one video: its lifetime likes and unlikes, and its
// counts in ten consecutive panes. These panes end with the newest pane in which the video
// has a count. A Video is the value of a changelog record, and everything that the store
// holds of a video can be rebuilt from it. The zero Video has never been
// published.
type Video struct {
	_              [0]func() // not comparable: == would compare the pointers in the field rare, not the counts
	Likes, Unlikes uint64
	Newest         likes.Pane                  // the newest pane with a count; meaningless in the zero Video
	panes          [likes.LongestWindow]uint64 // likes by pane; see also the field rare
	// rare holds the late likes and the unlikes of the panes. It is nil if
	// there are none, which is true of nearly all videos. Copies of the
	// Video share the array, so the array must never be changed in place.
	rare *[likes.LongestWindow]rareCounts
}

type rareCounts struct{ late, unlikes uint64 }

// in returns the count in the given slot of the array v.panes.
func (v *Video) in(slot int) Count {
	c := Count{Likes: v.panes[slot]}
	if v.rare != nil {
		c.Late, c.Unlikes = v.rare[slot].late, v.rare[slot].unlikes
	}
	return c
}

// set changes the count in the given slot of the array v.panes.
func (v *Video) set(slot int, c Count) {
	v.panes[slot] = c.Likes
	rare := rareCounts{c.Late, c.Unlikes}
	if v.rare == nil && rare == (rareCounts{}) || v.rare != nil && v.rare[slot] == rare {
		return
	}
	all := new([likes.LongestWindow]rareCounts)
	if v.rare != nil {
		*all = *v.rare
	}
	all[slot] = rare
	if v.rare = all; *all == ([likes.LongestWindow]rareCounts{}) {
		v.rare = nil
	}
}

// Published reports whether the video has ever been published.
func (v *Video) Published() bool { return v.Likes|v.Unlikes != 0 }

// Total returns the likes minus the unlikes.
func (v *Video) Total() int64 { return int64(v.Likes) - int64(v.Unlikes) }

// At returns the count in pane p. The count is zero if p is after the newest pane, or is too old to be remembered.
func (v *Video) At(p likes.Pane) Count {
	if p > v.Newest || uint64(v.Newest)-uint64(p) >= likes.LongestWindow { // this subtraction cannot overflow
		return Count{}
	}
	return v.in(slot(p))
}

// fits reports whether a count can be added without exceeding maxLikes.
func (v *Video) fits(c Count) bool {
	return c.Likes <= maxLikes-v.Likes && c.Unlikes <= maxLikes-v.Unlikes
}

// Add adds the count of pane p. It panics if the count is zero or too large, or
// if p is older than the newest pane.
func (v *Video) Add(p likes.Pane, c Count) {
	if !v.Published() {
		v.Newest = p
	}
	if p < v.Newest || c == (Count{}) || !v.fits(c) {
		panic(fmt.Sprintf("window: cannot add the count %v to pane %d of a video whose newest pane is %d: "+
			"the count is zero or too large, or the pane is older than the newest pane", c, p, v.Newest))
	}
	if uint64(p)-uint64(v.Newest) >= likes.LongestWindow {
		v.panes, v.rare = [likes.LongestWindow]uint64{}, nil
		v.Newest = p
	}
	for v.Newest < p {
		v.Newest++
		v.set(slot(v.Newest), Count{})
	}
	v.Likes += c.Likes
	v.Unlikes += c.Unlikes
	c.add(v.in(slot(p)))
	v.set(slot(p), c)
}

// TotalAt returns the lifetime total as of the end of pane p. A Video remembers
// only the ten panes that end with v.Newest, so p must not be older than those panes.
func (v *Video) TotalAt(p likes.Pane) int64 {
	total := v.Total()
	for i := range likes.Pane(likes.LongestWindow) {
		if q := v.Newest - i; q > p {
			total -= v.At(q).Net()
		}
	}
	return total
}

func slot(p likes.Pane) int {
	s := p % likes.LongestWindow
	if s < 0 {
		s += likes.LongestWindow
	}
	return int(s)
}

const videoVersion = 2

var errCorrupt = errors.New("the bytes are corrupt, or in a format that this program does not know")

// Append appends the encoding of v to dst. The video must have been published.
//
//	byte     version, 2
//	         lifetime likes and unlikes, as a Count
//	varint   newest pane
//	uint16   which panes follow, little endian: bit i is pane newest−i
//	per set bit, lowest first:
//	         Count
func (v *Video) Append(dst []byte) []byte {
	dst = append(dst, videoVersion)
	dst = Count{Likes: v.Likes, Unlikes: v.Unlikes}.Append(dst)
	dst = binary.AppendVarint(dst, int64(v.Newest))
	at, mask := len(dst), uint16(0)
	dst = append(dst, 0, 0)
	for i, s := 0, slot(v.Newest); i < likes.LongestWindow; i++ {
		if v.panes[s] != 0 || v.rare != nil && v.rare[s].unlikes != 0 {
			mask |= 1 << i
			dst = v.in(s).Append(dst)
		}
		if s--; s < 0 {
			s = likes.LongestWindow - 1
		}
	}
	binary.LittleEndian.PutUint16(dst[at:], mask)
	return dst
}

// ParseVideo parses what [Video.Append] wrote. Trailing bytes are an error.
func ParseVideo(b []byte) (Video, error) {
	if isVersion1(b) {
		b = translateVideo(b)
	}
	r := reader{b: b}
	if version := r.byte(); version != videoVersion && r.err == nil {
		return Video{}, fmt.Errorf("parse video: version %d, this program supports 1 to %d: %w", version,
			videoVersion, errCorrupt)
	}
	ever := r.count()
	v := Video{Likes: ever.Likes, Unlikes: ever.Unlikes, Newest: likes.Pane(r.varint())}
	mask := r.uint16()
	if mask&1 == 0 || mask>>likes.LongestWindow != 0 || ever.Late > 0 || v.Newest < likes.Never+likes.LongestWindow {
		r.fail()
	}
	for ; mask != 0 && r.err == nil; mask &= mask - 1 {
		c := r.count()
		if c.Likes > ever.Likes || c.Unlikes > ever.Unlikes {
			r.fail()
			break
		}
		ever.Likes -= c.Likes
		ever.Unlikes -= c.Unlikes
		v.set(slot(v.Newest-likes.Pane(bits.TrailingZeros16(mask))), c)
	}
	if err := r.end(); err != nil {
		return Video{}, fmt.Errorf("parse video: %w", err)
	}
	return v, nil
}
