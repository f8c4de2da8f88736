package audit

import (
	"hash/maphash"

	"distributed-counter/internal/format/record"
)

// windows holds the types of the final counts and their lengths in panes.
var windows = [...]struct {
	name  string
	panes int64
}{{"1min", 1}, {"5min", 5}, {"10min", 10}}

const longest = 10 // panes

// span is a range of panes. It ends before the pane "to".
type span struct{ from, to int64 }

func (s span) has(pane int64) bool { return s.from <= pane && pane < s.to }

// ledger balances likes against final counts, within the span of panes that is audited.
// It accepts likes and final counts in any order, with one exception: a video's final
// counts from one topic must arrive in the order in which they were written.
type ledger struct {
	panes span
	// earlier is true if there are, or once were, likes before the span. If such a like
	// was late, it may be in a final count of the span.
	earlier bool
	// later is true if some final counts after the span are unknown. Unlikes of the
	// span may have been subtracted in those final counts.
	later bool
	// loose is true if producers set the times of likes. A like whose time is
	// ahead of the processors' clocks is counted in the pane that is current for the
	// processors, which may be earlier than the like's own pane. So a video's likes are
	// compared over the whole span, and not pane by pane.
	loose bool

	seed  maphash.Seed
	mask  uint64 // a video is balanced (audited) only if its hash has none of these bits set
	limit int    // the maximum number of videos; the limit for balances is twice this number
	index map[string]uint32
	names []string
	state []video
	open  map[cell]balance

	erased map[string]bool   // videos that are not balanced, since an operator has erased them
	jumps  map[string]*jumps // by video; if nil, no import can explain a jump

	sums     Sums
	findings findings
}

// video holds the counts of a video over the whole span.
type video struct {
	total   int64 // the total in the last final count
	counted bool  // true once the ledger has seen a one-pane final count within the span
	late    int64 // late likes according to the final counts of the span
	unlikes int64 // the unlikes in the ingestion topic, minus the unlikes in final counts
	// outside is the number of likes of the span that may be in final counts outside the span.
	// It includes the late likes in the final counts after the span. It also includes
	// likes that may have been counted before the span, because their times were ahead of
	// the processors' clocks.
	outside int64
	// ahead is the number of likes whose times are after the span, but that may have been
	// counted within the span because their times were ahead of the processors' clocks.
	ahead int64
}

// cell is a video in a window.
type cell struct {
	video  uint32
	window uint8 // index into windows
	first  int64 // the window's first pane; Never if the cell stands for the whole span
}

// balance is the number of likes that are missing in final counts; if it is
// negative, final counts have too many.
type balance struct {
	likes, late, unlikes int64
	// A window of several panes has two totals that must be equal. One is in the final
	// count of its last pane, and the other is in the window's own final count.
	panesTotal, ownTotal int64
	counted              bool // true once the window's own final count was seen
}

func (b *balance) even() bool { return b.likes == 0 && b.late == 0 && b.unlikes == 0 }

func newLedger(panes span, earlier, later bool, limit int) *ledger {
	return &ledger{
		panes: panes, earlier: earlier, later: later, limit: limit,
		seed: maphash.MakeSeed(), index: make(map[string]uint32), open: make(map[cell]balance),
	}
}

// erase notes that a video has a tombstone. Its earlier counts are gone, and its total
// began again at zero, so the ledger reports no findings for that video.
func (l *ledger) erase(id string) {
	if l.erased == nil {
		l.erased = make(map[string]bool)
	}
	l.erased[id] = true
}

// of returns the index of a video in l.state. It returns false if the video is not
// balanced.
func (l *ledger) of(id []byte) (uint32, bool) {
	if n, ok := l.index[string(id)]; ok { // no allocation: the compiler optimizes this form
		return n, true
	}
	for hash := maphash.Bytes(l.seed, id); ; l.halve() {
		if hash&l.mask != 0 {
			return 0, false
		}
		if len(l.index) < l.limit && len(l.open) < 2*l.limit {
			break
		}
	}
	n := uint32(len(l.names))
	name := string(id)
	l.index[name] = n
	l.names = append(l.names, name)
	l.state = append(l.state, video{})
	return n, true
}

// halve forgets half of the videos, chosen by their hashes. The balances of the
// remaining videos are not affected.
func (l *ledger) halve() {
	l.mask = l.mask<<1 | 1
	index, open := make(map[string]uint32, len(l.index)/2), make(map[cell]balance, len(l.open)/2)
	names, state := []string(nil), []video(nil)
	numbers := make(map[uint32]uint32, len(l.index)/2)
	for id, n := range l.index {
		if maphash.String(l.seed, id)&l.mask == 0 {
			numbers[n] = uint32(len(names))
			index[id] = uint32(len(names))
			names, state = append(names, id), append(state, l.state[n])
		}
	}
	for c, b := range l.open {
		if n, kept := numbers[c.video]; kept {
			c.video = n
			open[c] = b
		}
	}
	l.index, l.names, l.state, l.open = index, names, state, open
}

// like adds n likes of a video to the ledger; n is negative for likes that were taken back.
// The parameter "pane" is the pane of their event time, and "earliest" is the first pane in which
// they can have been counted. The two panes differ only if the event time may have been ahead of
// the processors' clocks.
func (l *ledger) like(id []byte, earliest, pane, n int64) {
	own, before := l.panes.has(pane), l.panes.has(earliest)
	switch {
	case !own && !before:
		return
	case own && n > 0:
		l.sums.Likes += n
	case own:
		l.sums.Unlikes -= n
	}
	v, ok := l.of(id)
	switch {
	case !ok:
	case n < 0:
		// Assume that an unlike was counted in the earliest possible pane. If it was really counted later,
		// it may have crossed the beginning or the end of the span. That causes no false finding, because
		// [ledger.settle] allows for both cases.
		if before {
			l.state[v].unlikes -= n
		}
	case !own:
		l.state[v].ahead += n
	default:
		l.add(v, pane, n)
		if !before {
			l.state[v].outside += n
		}
	}
}

// pending subtracts likes that are summed but not yet published from their balance,
// because no final count should include them yet.
func (l *ledger) pending(id []byte, pane int64, n record.Count) {
	if !l.panes.has(pane) {
		return
	}
	likes, unlikes := int64(n.Likes), int64(n.Unlikes)
	l.sums.Open += likes
	if v, ok := l.of(id); ok {
		l.add(v, pane, -likes)
		l.state[v].unlikes -= unlikes
	}
}

// final adds a final count to the ledger. The parameter "first" is the first pane of its window.
func (l *ledger) final(f *record.Final, window int, first int64) {
	count, late, unlikes := int64(f.Count), int64(f.Late), int64(f.Unlikes)
	if !l.panes.has(first) {
		if v, ok := l.of([]byte(f.Video)); ok && window == 0 && first >= l.panes.to {
			l.state[v].outside += late
		}
		return
	}
	l.sums.Finals++
	if window == 0 {
		l.sums.Counted += count
		l.sums.Late += late
	}
	n, ok := l.of([]byte(f.Video))
	if !ok {
		return
	}
	if window > 0 {
		l.window(cell{n, uint8(window), first}, func(b *balance) {
			b.likes, b.late, b.unlikes = b.likes-count, b.late-late, b.unlikes-unlikes
			b.ownTotal, b.counted = f.Total, true
		})
		return
	}
	v := &l.state[n]
	if want := v.total + count - unlikes; v.counted || !l.earlier {
		l.jump(n, first, f.Total-want)
	}
	v.total, v.counted = f.Total, true
	v.late += late
	v.unlikes -= unlikes
	l.add(n, first, late-count)
	for w := 1; w < len(windows); w++ {
		l.window(cell{n, uint8(w), record.First(first, windows[w].panes)}, func(b *balance) {
			b.likes, b.late, b.unlikes = b.likes+count, b.late+late, b.unlikes+unlikes
			b.panesTotal = f.Total
		})
	}
}

// add changes a video's balance for a pane. If l.loose is true, the pane in which a like was
// counted is uncertain, so add changes the video's balance for the whole span instead.
func (l *ledger) add(video uint32, pane, likes int64) {
	if l.loose {
		pane = record.Never
	}
	c := cell{video, 0, pane}
	b := l.open[c]
	if b.likes += likes; b.likes == 0 {
		delete(l.open, c)
		return
	}
	l.open[c] = b
}

// window changes the balance of a window of several panes. The final count of each pane
// is added to the balance, and the window's own final count is subtracted from it.
// So the balance is zero only after the ledger has seen all these final counts.
func (l *ledger) window(c cell, change func(*balance)) {
	b := l.open[c]
	change(&b)
	if !b.even() {
		l.open[c] = b
		return
	}
	delete(l.open, c)
	if b.panesTotal != b.ownTotal {
		l.found(c, TotalOff, b.ownTotal-b.panesTotal)
	}
}

func (l *ledger) found(c cell, what Kind, by int64) {
	if l.erased[l.names[c.video]] {
		return
	}
	l.findings.add(Finding{What: what, Video: l.names[c.video], Window: windows[c.window].name, pane: c.first, By: by})
}
