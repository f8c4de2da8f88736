package window

import (
	"cmp"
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
	Imported       int64  // the sum of imported totals and pairs, which are in no pane
	Share          int64  // the part of the total that belongs to viewers' pairs
	mark           uint64 // of the last import, or pairsMark; 0 if there was none
	// quiet is the last pane that was published for the video, less [likes.Never], if that pane has no count.
	// Otherwise it is 0.
	quiet  uint64
	Newest likes.Pane                  // the newest pane with a count; meaningless unless [Video.Liked]
	panes  [likes.LongestWindow]uint64 // likes by pane; see also the field rare
	// rare holds the late likes, unlikes and imports of the panes. It is nil if
	// there are none, which is true of nearly all videos. Copies of the
	// Video share the array, so the array must never be changed in place.
	rare *[likes.LongestWindow]rareCounts
}

type rareCounts struct {
	late, unlikes uint64
	imported      int64 // while this pane was the newest, and so after it was published
}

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
	v.setRare(slot, rareCounts{late: c.Late, unlikes: c.Unlikes})
}

func (v *Video) rareIn(slot int) rareCounts {
	if v.rare == nil {
		return rareCounts{}
	}
	return v.rare[slot]
}

func (v *Video) setRare(slot int, rare rareCounts) {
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

// Published reports whether the video has ever been published or imported.
func (v *Video) Published() bool { return v.Likes|v.Unlikes|v.mark != 0 }

// Liked reports whether the video has a count in any pane.
func (v *Video) Liked() bool { return v.Likes|v.Unlikes != 0 }

// Total returns the likes minus the unlikes, plus the imported totals.
func (v *Video) Total() int64 { return int64(v.Likes) - int64(v.Unlikes) + v.Imported }

// Import adds an imported total, unless it was the last one added. That happens if a copy of
// the changelog, or an interrupted restore, has the video's record without the receipt that followed it.
func (v *Video) Import(id ImportID, total int64) {
	if v.mark == id.mark() {
		return
	}
	v.mark = id.mark()
	v.addImported(total)
}

// correct is like Import, and also changes the share.
func (v *Video) correct(id ImportID, total, share int64) {
	if v.mark != id.mark() {
		v.Share += share
	}
	v.Import(id, total)
}

// pairsMark is the mark of a video that has got imported pairs, but no total. No [ImportID] has an even mark.
const pairsMark = 2

// publish adds all that a video has got in pane p.
func (v *Video) publish(p likes.Pane, c Count, by shift) {
	v.Share, v.quiet = v.Share+by.share, 0
	if by.imported != 0 || c == (Count{}) {
		v.mark = cmp.Or(v.mark, pairsMark)
		v.addImported(by.imported)
	}
	if c == (Count{}) {
		v.quiet = uint64(p - likes.Never)
	} else {
		v.Add(p, c)
	}
}

// Last returns the last pane whose publication has changed the video, or [likes.Never]. It is later than v.Newest
// if that pane had only likes that count in no window.
func (v *Video) Last() likes.Pane {
	if v.quiet == 0 && v.Liked() {
		return v.Newest
	}
	return likes.Never + likes.Pane(v.quiet)
}

// maxImportedSum bounds the magnitude of Video.Imported, so that no total overflows. It takes 512 imports of the
// greatest total to reach it.
const maxImportedSum = maxLikes

func (v *Video) addImported(total int64) {
	total = min(max(v.Imported+total, -maxImportedSum), maxImportedSum) - v.Imported
	v.Imported += total
	if !v.Liked() {
		v.Newest = likes.Never
		return
	}
	rare := v.rareIn(slot(v.Newest))
	rare.imported += total
	v.setRare(slot(v.Newest), rare)
}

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
	if !v.Liked() {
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

// TotalAt returns the lifetime total as of the end of pane p, with all imported totals. A Video remembers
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

// PublishedTotal returns the total that was published with pane p: [Video.TotalAt] without later imports.
// With it, a restore writes the same rows as the active task did, so an import never forces a store to be rebuilt.
func (v *Video) PublishedTotal(p likes.Pane) int64 {
	total := v.TotalAt(p)
	for i := likes.Pane(0); v.rare != nil && i < likes.LongestWindow && v.Newest-i >= p; i++ {
		total -= v.rare[slot(v.Newest-i)].imported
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

// A video has the earliest version that can hold it, so a plain video pays nothing for imports or viewers.
const (
	videoVersion         = 2
	videoImportedVersion = 3
	videoShareVersion    = 4
)

var errCorrupt = errors.New("the bytes are corrupt, or in a format that this program does not know")

// Append appends the encoding of v to dst. The video must have been published.
//
//	byte     version: 3 if a total was imported, otherwise 2
//	only in version 3:
//	  varint   sum of imported totals
//	  uint64   mark of the last import, little endian; a video without likes and unlikes ends here
//	         lifetime likes and unlikes, as a Count
//	varint   newest pane
//	uint16   which panes follow, little endian: bit i is pane newest−i
//	per set bit, lowest first:
//	         Count
//	  varint   only in version 3: what was imported while this pane was the newest
//
// If the video has a share, or its last pane has no count, version 4 puts this in front:
//
//	byte     4
//	varint   share
//	byte     1 if the last pane has no count, otherwise 0
//	varint   that pane; only after a 1
func (v *Video) Append(dst []byte) []byte {
	if v.Share != 0 || v.quiet != 0 {
		dst = binary.AppendVarint(append(dst, videoShareVersion), v.Share)
		if dst = appendBool(dst, v.quiet != 0); v.quiet != 0 {
			dst = binary.AppendVarint(dst, int64(v.Last()))
		}
	}
	if v.mark == 0 {
		dst = append(dst, videoVersion)
	} else {
		dst = binary.AppendVarint(append(dst, videoImportedVersion), v.Imported)
		if dst = binary.LittleEndian.AppendUint64(dst, v.mark); !v.Liked() {
			return dst
		}
	}
	dst = Count{Likes: v.Likes, Unlikes: v.Unlikes}.Append(dst)
	dst = binary.AppendVarint(dst, int64(v.Newest))
	at, mask := len(dst), uint16(0)
	dst = append(dst, 0, 0)
	for i, s := 0, slot(v.Newest); i < likes.LongestWindow; i++ {
		if v.panes[s] != 0 || v.rare != nil && v.rare[s].unlikes != 0 {
			mask |= 1 << i
			if dst = v.in(s).Append(dst); v.mark != 0 {
				dst = binary.AppendVarint(dst, v.rareIn(s).imported)
			}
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
	var v Video
	version := r.byte()
	if version == videoShareVersion {
		if v.Share = r.varint(); r.bool() {
			v.quiet = uint64(likes.Pane(r.varint()) - likes.Never)
		}
		version = r.byte()
	}
	switch {
	case version == videoImportedVersion:
		var mark [8]byte
		v.Imported, v.Newest = r.varint(), likes.Never
		r.copy(mark[:])
		if v.mark = binary.LittleEndian.Uint64(mark[:]); v.mark == 0 {
			r.fail()
		}
	case version != videoVersion && r.err == nil:
		return Video{}, fmt.Errorf("parse video: version %d, this program supports 1 to %d: %w", version,
			videoShareVersion, errCorrupt)
	}
	if v.mark == 0 || len(r.b) > 0 {
		v.parseCounts(&r)
	}
	if err := r.end(); err != nil {
		return Video{}, fmt.Errorf("parse video: %w", err)
	}
	return v, nil
}

func (v *Video) parseCounts(r *reader) {
	ever := r.count()
	v.Likes, v.Unlikes, v.Newest = ever.Likes, ever.Unlikes, likes.Pane(r.varint())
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
		s := slot(v.Newest - likes.Pane(bits.TrailingZeros16(mask)))
		if v.set(s, c); v.mark != 0 {
			v.setRare(s, rareCounts{c.Late, c.Unlikes, r.varint()})
		}
	}
}
