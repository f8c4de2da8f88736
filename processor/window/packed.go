package window

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sort"
	"unsafe"
	"uuid"

	"distributed-counter/likes"
)

// packedPane holds the counts that packed videos have in one pane, in the order of their ids. See [Counter.Pack].
// A count takes about 7 bytes beside its id, and a UUID takes 16. These entries never leave the memory:
//
//	byte     length of the id, or 0 for a lower-case UUID
//	         the id, or the 16 bytes of the UUID
//	byte     length of the rest
//	byte     bit i is set if number i follows; and entryWaits
//	varint   each number that is not 0: likes, late likes, unlikes, share, imported
type packedPane struct {
	number likes.Pane
	blocks []block
	bytes  int // the memory of the blocks

	waiting   int // entries whose videos wait for their running counts
	filledAt  int // the blocks before this one are empty
	waitingAt int // the blocks before this one have no entry that waits
}

// block holds consecutive entries.
type block struct {
	last    string // no entry has a greater id, and all entries of later blocks do
	entries []byte
}

const (
	packedBytes    = 1024 // of a block's entries, at most
	packedOverhead = int(unsafe.Sizeof(block{})) * 3 / 2
	entryWaits     = 1 << 7
	uuidBytes      = len(uuid.UUID{})
)

// idBuffer has room for any id, also as a key.
type idBuffer [1 + likes.MaxVideoID]byte

// entry is the encoding of one video's count. It may be followed by further entries.
type entry []byte

// appendKey appends the bytes with which the entry of a video begins.
func appendKey(dst []byte, id string) []byte {
	if len(id) == shortID && id[8] == '-' {
		var text [shortID]byte
		if u, err := uuid.Parse(id); err == nil {
			if spelled, _ := u.AppendText(text[:0]); string(spelled) == id {
				return append(append(dst, 0), u[:]...)
			}
		}
	}
	return append(append(dst, byte(len(id))), id...)
}

func appendEntry(dst []byte, id string, c *paneCount, waits bool) entry {
	dst = append(appendKey(dst, id), 0, 0)
	flags := len(dst) - 1
	if waits {
		dst[flags] = entryWaits
	}
	for i, n := range [...]int64{int64(c.Likes), int64(c.Late), int64(c.Unlikes), c.share, c.imported} {
		if n != 0 {
			dst[flags] |= 1 << i
			dst = binary.AppendVarint(dst, n)
		}
	}
	dst[flags-1] = byte(len(dst) - flags)
	return dst
}

func (e entry) keySize() int {
	if e[0] == 0 {
		return 1 + uuidBytes
	}
	return 1 + int(e[0])
}

func (e entry) size() int {
	n := e.keySize()
	return n + 1 + int(e[n])
}

func (e entry) waits() bool { return e[e.keySize()+1]&entryWaits != 0 }

// id copies the video's id into the buffer, and returns it.
func (e entry) id(buffer *idBuffer) []byte {
	if e[0] == 0 {
		id, _ := uuid.UUID(e[1:]).AppendText(buffer[:0]) // it never fails
		return id
	}
	return append(buffer[:0], e[1:e.keySize()]...)
}

func (e entry) count(p likes.Pane) paneCount {
	flags, rest := e[e.keySize()+1], e[e.keySize()+2:]
	var n [5]int64
	for i := range n {
		if flags&(1<<i) != 0 {
			var size int
			n[i], size = binary.Varint(rest)
			rest = rest[size:]
		}
	}
	return paneCount{p, Count{uint64(n[0]), uint64(n[1]), uint64(n[2])}, shift{n[3], n[4]}}
}

// each yields the block's entries, each with those that follow it.
func (b *block) each(yield func(entry) bool) {
	for e := entry(b.entries); len(e) > 0 && yield(e); {
		e = e[e.size():]
	}
}

// find returns the entry of a video and its block, or nil. The argument key is from [appendKey].
func (p *packedPane) find(id string, key []byte) (entry, *block) {
	i := sort.Search(len(p.blocks), func(i int) bool { return p.blocks[i].last >= id })
	if i == len(p.blocks) {
		return nil, nil
	}
	b, end := &p.blocks[i], len(key)-1
	for e := range b.each {
		if e[0] == key[0] && e[end] == key[end] && bytes.HasPrefix(e, key) { // neighbors differ most at their ends
			return e, b
		}
	}
	return nil, nil
}

// remove removes an entry that find has returned. The block keeps its memory until it is empty, or written again.
func (p *packedPane) remove(e entry, b *block) {
	if e.waits() {
		p.waiting--
	}
	at := len(b.entries) - len(e)
	if b.entries = append(b.entries[:at], e[e.size():]...); len(b.entries) == 0 {
		p.bytes -= cap(b.entries)
		b.entries = nil
	}
}

// first returns the entry with the least id, or nil.
func (p *packedPane) first() entry {
	for ; p.filledAt < len(p.blocks); p.filledAt++ {
		if e := p.blocks[p.filledAt].entries; len(e) > 0 {
			return e
		}
	}
	return nil
}

// firstWaiting returns the first entry whose video waits for its running counts, or nil.
func (p *packedPane) firstWaiting() entry {
	for ; p.waiting > 0; p.waitingAt++ {
		for e := range p.blocks[p.waitingAt].each {
			if e.waits() {
				return e
			}
		}
	}
	return nil
}

// add adds the counts that videos have in the pane. The videos must be in the order of their ids, and have no entry
// yet. add writes all blocks again, and frees each old one as it goes.
func (p *packedPane) add(videos []*tally) {
	old := p.blocks
	*p = packedPane{number: p.number}
	open := make([]byte, 0, packedBytes)
	var last entry // within open
	var buffer idBuffer
	seal := func() {
		b := block{last: string(last.id(new(idBuffer))), entries: slices.Clone(open)}
		p.blocks, open = append(p.blocks, b), open[:0]
		p.bytes += packedOverhead + len(b.last) + cap(b.entries)
	}
	write := func(e entry) {
		if len(open)+len(e) > packedBytes {
			seal()
		}
		open = append(open, e...)
		last = open[len(open)-len(e):]
		if e.waits() {
			p.waiting++
		}
	}
	var fresh entry
	writeVideo := func() {
		var counts [2]paneCount
		t := videos[0]
		all := t.panes(&counts)
		i, _ := all.search(p.number)
		fresh, videos = appendEntry(fresh[:0], t.id(), &all[i], t.unsent > 0), videos[1:]
		write(fresh)
	}
	for i := range old {
		for e := range old[i].each {
			if len(videos) > 0 && videos[0].id() < old[i].last {
				for id := e.id(&buffer); len(videos) > 0 && videos[0].id() < string(id); {
					writeVideo()
				}
			}
			write(e[:e.size()])
		}
		old[i] = block{}
	}
	for len(videos) > 0 {
		writeVideo()
	}
	if len(open) > 0 {
		seal()
	}
}

// packedPanes holds the panes that have had packed videos.
type packedPanes []*packedPane

// find returns the pane with a number, or nil.
func (all packedPanes) find(number likes.Pane) *packedPane {
	if i := slices.IndexFunc(all, func(p *packedPane) bool { return p.number == number }); i >= 0 {
		return all[i]
	}
	return nil
}

func (all packedPanes) memory() (bytes int) {
	for _, p := range all {
		bytes += p.bytes
	}
	return bytes
}

// waiting reports whether a packed video waits for its running counts.
func (all packedPanes) waiting() bool {
	return slices.ContainsFunc(all, func(p *packedPane) bool { return p.waiting > 0 })
}

// counts returns the counts of a video, or nil if it is not packed.
func (all packedPanes) counts(id string) (counts paneCounts) {
	var buffer idBuffer
	key := appendKey(buffer[:0], id)
	for _, p := range all {
		if e, _ := p.find(id, key); e != nil {
			n := e.count(p.number)
			counts.add(n.pane, n.Count, n.shift)
		}
	}
	return counts
}

// appendSample looks at the ids that are greater than a given one, and appends the first and the last of each block.
// All ids would take more memory than the blocks.
func (all packedPanes) appendSample(ids []string, after string) []string {
	var buffer idBuffer
	for _, p := range all {
		for _, b := range p.blocks {
			before := len(ids)
			for e := range b.each {
				if id := e.id(&buffer); string(id) > after && (len(ids) == before || len(e) == e.size()) {
					ids = append(ids, string(id))
				}
			}
		}
	}
	return ids
}
