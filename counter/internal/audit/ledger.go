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

	videos *roster
	due    map[videoAt]int64 // the likes that a pane's final count lacks; if negative, it has too many
	open   map[cell]balance  // of the longer windows

	erased  map[string]bool // videos that are not balanced, since an operator has erased them
	imports bool            // whether an import can explain a jump
	jumped  bool            // whether any video has jumps

	sums     Sums
	findings findings
}

// video holds the counts of a video over the whole span. Its size decides how much memory an audit needs.
type video struct {
	number  uint32 // in the roster
	counted bool   // true once the ledger has seen a one-pane final count within the span
	last    int64  // the pane of the last final count
	total   int64  // the total in the last final count
	late    int64  // late likes according to the final counts of the span
	unlikes int64  // the unlikes in the ingestion topic, minus the unlikes in final counts
	// outside is the number of likes of the span that may be in final counts outside the span.
	// It includes the late likes in the final counts after the span. It also includes
	// likes that may have been counted before the span, because their times were ahead of
	// the processors' clocks.
	outside int64
	// ahead is the number of likes whose times are after the span, but that may have been
	// counted within the span because their times were ahead of the processors' clocks.
	ahead int64

	// recent adds up the final counts of panes, for each longer window that contains the pane "last". A balance in
	// ledger.open would take three times the memory, and most videos have two such windows at any time.
	recent [len(windows) - 1]tally
	jumps  jumps
}

// videoAt is a video in a pane. The pane Never stands for the whole span.
type videoAt struct {
	video uint32
	pane  int64
}

// cell is a video in a window.
type cell struct {
	video  uint32
	window uint8 // index into windows
	first  int64 // the window's first pane; Never if the cell stands for the whole span
}

// cell returns the cell of the window that contains a pane.
func (v *video) cell(window int, pane int64) cell {
	return cell{v.number, uint8(window), record.First(pane, windows[window].panes)}
}

// tally holds the numbers of final counts that add up.
type tally struct{ likes, late, unlikes int64 }

func (a *tally) add(b tally) {
	a.likes += b.likes
	a.late += b.late
	a.unlikes += b.unlikes
}

// balance is what a window's own final count lacks, compared with those of its panes.
type balance struct {
	tally
	// A window of several panes has two totals that must be equal. One is in the final
	// count of its last pane, and the other is in the window's own final count.
	panesTotal, ownTotal int64
	counted              bool // true once the window's own final count was seen
}

func newLedger(panes span, earlier, later bool, limit int) *ledger {
	return &ledger{
		panes: panes, earlier: earlier, later: later, limit: limit, seed: maphash.MakeSeed(),
		videos: newRoster(), due: make(map[videoAt]int64), open: make(map[cell]balance),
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

// of returns a video. It returns false if the video is not balanced.
func (l *ledger) of(id []byte) (*video, bool) {
	hash := maphash.Bytes(l.seed, id)
	if v, _ := l.videos.find(id, hash); v != nil {
		return v, true
	}
	for ; hash&l.mask == 0; l.halve() {
		if l.videos.len() < l.limit && len(l.due)+len(l.open) < 2*l.limit {
			return l.videos.add(id, hash, video{}), true
		}
	}
	return nil, false
}

// find returns a video if the ledger has it, and nil otherwise.
func (l *ledger) find(id []byte) *video {
	v, _ := l.videos.find(id, maphash.Bytes(l.seed, id))
	return v
}

// halve forgets half of the videos, chosen by their hashes. The balances of the
// remaining videos are not affected.
func (l *ledger) halve() {
	l.mask = l.mask<<1 | 1
	videos, due, open := l.videos, l.due, l.open
	l.videos, l.due, l.open = newRoster(), make(map[videoAt]int64), make(map[cell]balance)
	for v := range videos.all() {
		id := videos.id(v.number)
		if hash := maphash.Bytes(l.seed, id); hash&l.mask == 0 {
			l.videos.add(id, hash, *v)
		}
	}
	for at, likes := range due {
		if v := l.find(videos.id(at.video)); v != nil {
			l.due[videoAt{v.number, at.pane}] = likes
		}
	}
	for c, b := range open {
		if v := l.find(videos.id(c.video)); v != nil {
			l.open[cell{v.number, c.window, c.first}] = b
		}
	}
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
			v.unlikes -= n
		}
	case !own:
		v.ahead += n
	default:
		l.add(v, pane, n)
		if !before {
			v.outside += n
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
		v.unlikes -= unlikes
	}
}

// final adds a final count to the ledger. The parameter "first" is the first pane of its window.
func (l *ledger) final(f *record.Final, window int, first int64) {
	count, late, unlikes := int64(f.Count), int64(f.Late), int64(f.Unlikes)
	if !l.panes.has(first) {
		if v, ok := l.of([]byte(f.Video)); ok && window == 0 && first >= l.panes.to {
			v.outside += late
		}
		return
	}
	l.sums.Finals++
	if window == 0 {
		l.sums.Counted += count
		l.sums.Late += late
	}
	v, ok := l.of([]byte(f.Video))
	if !ok {
		return
	}
	if window > 0 {
		if v.cell(window, v.last).first == first {
			l.enterRecent(v, window)
		}
		l.window(cell{v.number, uint8(window), first}, func(b *balance) {
			b.add(tally{-count, -late, -unlikes})
			b.ownTotal, b.counted = f.Total, true
		})
		return
	}
	for w := 1; w < len(windows); w++ {
		if v.cell(w, v.last) != v.cell(w, first) {
			l.enterRecent(v, w)
		}
		v.recent[w-1].add(tally{count, late, unlikes})
	}
	if want := v.total + count - unlikes; v.counted || !l.earlier {
		l.jump(v, first, f.Total-want)
	}
	v.last, v.total, v.counted = first, f.Total, true
	v.late += late
	v.unlikes -= unlikes
	l.add(v, first, late-count)
}

// enterRecent moves a video's recent counts to the balance of their window.
func (l *ledger) enterRecent(v *video, window int) {
	recent := &v.recent[window-1]
	if *recent == (tally{}) {
		return
	}
	l.window(v.cell(window, v.last), func(b *balance) {
		b.add(*recent)
		b.panesTotal = v.total
	})
	*recent = tally{}
}

// add changes a video's balance for a pane. If l.loose is true, the pane in which a like was
// counted is uncertain, so add changes the video's balance for the whole span instead.
func (l *ledger) add(v *video, pane, likes int64) {
	if l.loose {
		pane = record.Never
	}
	at := videoAt{v.number, pane}
	if sum := l.due[at] + likes; sum != 0 {
		l.due[at] = sum
	} else {
		delete(l.due, at)
	}
}

// window changes the balance of a window of several panes. The final count of each pane
// is added to the balance, and the window's own final count is subtracted from it.
// So the balance is zero only after the ledger has seen all these final counts.
func (l *ledger) window(c cell, change func(*balance)) {
	b := l.open[c]
	change(&b)
	if b.tally != (tally{}) {
		l.open[c] = b
		return
	}
	delete(l.open, c)
	if b.panesTotal != b.ownTotal {
		l.found(c, TotalOff, b.ownTotal-b.panesTotal)
	}
}

func (l *ledger) found(c cell, what Kind, by int64) {
	id := string(l.videos.id(c.video))
	if l.erased[id] {
		return
	}
	l.findings.add(Finding{What: what, Video: id, Window: windows[c.window].name, pane: c.first, By: by})
}
