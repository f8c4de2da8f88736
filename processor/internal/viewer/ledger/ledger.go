// Package ledger decides what viewers' intents change: rows, sums of likes, and the position. It has no I/O, clock or
// goroutine, and reads committed rows through [Rows].
//
// Pairs and sums depend only on the ordered intents and the [Config]: not on how the intents are cut into
// transactions, not on how far a purge has come, and not on which viewers have a tally. A replay therefore repeats
// every decision.
//
// For example, a background purge removes the pairs of erased videos. If a viewer is at the cap, such pairs of that
// viewer are removed at once, so that it does not matter how far the purge has come.
package ledger

import (
	"cmp"
	"slices"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// Rows has the committed rows, as pairstore.Store describes.
type Rows interface {
	Lookup(rows []pairs.Row) error
	Likes(viewer, after string, see func(pairs.Row) bool) error
	MostPairs(viewer string) int
	Scan(cursor []byte, n int, videos []string) (found []pairs.Row, next []byte, err error)
}

// Config has the limits of a ledger.
type Config struct {
	Pane     time.Duration
	PerHour  int           // new likes of one viewer in an hour, apart from those that a server sends; 0 sets no limit
	MaxPairs int           // of one viewer
	Step     int           // the most likes that one Erase takes back; 0 means [pairs.ErasureStep]
	Pause    time.Duration // between two steps; 0 means [pairs.ErasurePause]
	// A viewer with fewer than Few pairs may lack a tally. Draw chooses the new pairs at which that is reviewed, and
	// is not called if Few is 0. See [Config.Sparing].
	Few  int
	Draw func() bool
}

// Entry is a record of the topic of intents. Without an Op, it only moves the position.
type Entry struct {
	pairs.Intent
	Offset int64
	Epoch  int32
	At     int64 // in Unix milliseconds

	spared map[string]bool // the videos that an erasure leaves, since the viewer has liked them after it
}

// YieldTo takes an intent of the viewer that was applied before a forwarded entry. If that intent was sent later, the
// entry loses what would undo it.
func (e *Entry) YieldTo(other pairs.Intent) {
	switch {
	case other.Sent <= e.Sent, other.Op == pairs.Move:
	case other.Op == pairs.Erase, e.Op != pairs.Erase && other.Video == e.Video:
		e.Op = 0
	case e.Op == pairs.Erase && other.Op == pairs.Like:
		if e.spared == nil {
			e.spared = make(map[string]bool)
		}
		e.spared[other.Video] = true
	}
}

// Sum is a number of likes of one video in one pane. A negative number takes likes back.
type Sum struct {
	Video string
	Pane  likes.Pane
	Count int64
	Kind  likes.Kind
}

// Result is what became of an intent.
type Result int

// The results. Imported counts pairs, and the others count intents.
const (
	Liked Result = iota
	Unliked
	Unchanged
	Erased
	Limited
	Full
	Closed
	Forwarded
	Imported
	results
)

func (r Result) String() string {
	return [results]string{
		"liked", "unliked", "unchanged", "erased", "limited", "full", "closed", "forwarded", "imported",
	}[r]
}

// Changes is what one transaction has to write.
type Changes struct {
	Rows     []pairs.Row
	Sums     []Sum
	Forwards []pairs.Intent // of viewers that another partition owns, and the next steps of erasures
	Position pairs.Position
	Results  [results]int
}

// Ledger is the state of one partition. After an error, it must be dropped.
type Ledger struct {
	cfg    Config
	pos    pairs.Position
	rows   table
	closed map[string]bool // the videos in pos.Closed
	purge  purge
	replay Replay

	changes Changes
	sums    map[Sum]int // index in changes.Sums, by a sum whose Count is only the sign
	weight  int         // bounds the likes in any one sum
	dirty   bool
	silent  bool // the present entry has had its effect on the sums already
	places  []int32
}

// New returns the ledger at a position, for the rows that were committed with it.
func New(cfg Config, pos pairs.Position, rows Rows) *Ledger {
	pos.Closed, pos.Imports = slices.Clone(pos.Closed), slices.Clone(pos.Imports)
	l := &Ledger{cfg: cfg, pos: pos, rows: newTable(rows), closed: make(map[string]bool), sums: make(map[Sum]int)}
	for _, c := range pos.Closed {
		l.closed[c.Video] = true
	}
	l.cfg.Step, l.cfg.Pause = cmp.Or(cfg.Step, pairs.ErasureStep), cmp.Or(cfg.Pause, pairs.ErasurePause)
	l.pos.Erasing = slices.Clone(pos.Erasing)
	l.beginPurge()
	return l
}

// Replay describes the intents whose sums are committed, although their rows were lost. An intent of a later epoch
// or time is none of them: it has taken the offset of an intent that was lost.
type Replay struct {
	Next  int64
	Epoch int32 // -1 if it is not known
	Until int64 // in Unix milliseconds
}

// Replay makes some intents change rows only.
func (l *Ledger) Replay(r Replay) { l.replay = r }

func (r Replay) covers(e *Entry) bool {
	return e.Offset < r.Next && e.At <= r.Until && (r.Epoch < 0 || e.Epoch <= r.Epoch)
}

// Mark returns the place of the next entry.
func (l *Ledger) Mark() pairs.Mark { return l.pos.Mark }

// MoveTo moves the position to an offset, because the intents at the present one are gone.
func (l *Ledger) MoveTo(next int64) {
	if next < l.pos.Next {
		l.replay = Replay{}
	}
	l.pos.Next, l.pos.Epoch, l.dirty = next, -1, true
}

// Dirty reports whether there is anything to commit.
func (l *Ledger) Dirty() bool { return l.dirty }

// Full reports whether a transaction of about limit records is complete.
func (l *Ledger) Full(limit int) bool {
	held := len(l.rows.rows) + len(l.changes.Sums) + len(l.changes.Forwards)
	return l.dirty && (held >= limit || l.weight >= likes.MaxCount/2)
}

// MaxEntries is the most entries for one call of Apply.
const MaxEntries = 1024

// Apply applies entries in order, and returns how many. It stops early at an Open that has to wait for
// [Ledger.Purge], and after an erasure or a parcel that makes the ledger [Ledger.Full].
func (l *Ledger) Apply(entries []Entry, limit int) (int, error) {
	if len(entries) > 0 && l.waits(&entries[0]) {
		return 0, nil
	}
	l.places = l.places[:0]
	for i := range entries {
		l.places = append(l.places, l.place(&entries[i]))
	}
	if err := l.rows.load(); err != nil {
		return 0, err
	}
	for i := range entries {
		e := &entries[i]
		if l.waits(e) {
			return i, nil
		}
		l.silent = l.replay.covers(e)
		if err := l.apply(e, l.places[i]); err != nil {
			return i, err
		}
		l.pos.Next, l.pos.Epoch, l.dirty = e.Offset+1, e.Epoch, true
		if l.weight++; (e.Op == pairs.Erase || e.Parcel != nil) && l.Full(limit) {
			return i + 1, nil
		}
	}
	return len(entries), nil
}

// These take the place of a row's index.
const (
	noRow     = -1
	elsewhere = -2 // another partition owns the viewer
)

// place returns the index of the row that an entry is about. For a Move, that is the old pair.
func (l *Ledger) place(e *Entry) int32 {
	switch {
	case e.Op != pairs.Like && e.Op != pairs.Unlike && e.Op != pairs.Erase && e.Op != pairs.Move:
		return noRow
	case !l.owns(e.Viewer):
		return elsewhere
	case e.Op == pairs.Erase:
		return l.rows.tally(e.Viewer)
	case e.Op == pairs.Move:
		l.rows.pair(e.Viewer, e.To) // so that it is loaded, too
	}
	return l.rows.pair(e.Viewer, e.Video)
}

func (l *Ledger) owns(viewer string) bool {
	return pairs.Owner(viewer, l.pos.Owners) == l.pos.Partition
}

func (l *Ledger) apply(e *Entry, row int32) error {
	if len(l.pos.Erasing) > 0 && row >= 0 && e.Op != pairs.Erase {
		l.eraseAhead(row, e.At)
		if e.Op == pairs.Move {
			l.eraseAhead(l.rows.pair(e.Viewer, e.To), e.At)
		}
	}
	switch {
	case row == elsewhere:
		if l.count(Forwarded); !l.silent {
			in := e.Intent
			in.Sent = cmp.Or(in.Sent, e.At)
			l.changes.Forwards = append(l.changes.Forwards, in)
		}
	case e.Op == pairs.Erase:
		return l.erase(row, e)
	case e.Op == pairs.Import && !l.accept(e.Parcel):
		l.count(Unchanged)
	case e.Parcel != nil:
		return l.unpack(e)
	case e.Op == pairs.Share:
		l.pos.Shares = cmp.Or(l.pos.Shares, pairs.Since)
	case e.Op == pairs.Close:
		l.close(e.Video)
	case e.Op == pairs.Open:
		l.open(e.Video)
	case row == noRow:
	case l.closed[e.Video], e.Op == pairs.Move && l.closed[e.To]:
		l.count(Closed)
	case l.rows.rows[row].Exists == (e.Op == pairs.Like):
		l.count(Unchanged)
	case e.Op == pairs.Like:
		return l.like(row, e.At, e.ByServer)
	case e.Op == pairs.Move:
		return l.move(row, e)
	case e.Chore != pairs.Chore{} && l.rows.rows[row].At > e.Chore.Until:
		l.count(Unchanged)
	default:
		return l.unlike(row, e.At, cmp.Or(e.Chore.Kind, likes.Clicked))
	}
	return nil
}

func (l *Ledger) unlike(row int32, at int64, kind likes.Kind) error {
	if isRecent(l.rows.rows[row].At, at) { // without a tally, the viewer would get the like back for this hour
		if err := l.keepTally(l.rows.links[row].tally); err != nil {
			return err
		}
	}
	l.remove(row)
	l.sum(l.rows.rows[row].Video, at, -1, kind)
	l.count(Unliked)
	return nil
}

// move gives a pair to another video, with its time, unless the viewer likes that one already. No window changes.
func (l *Ledger) move(row int32, e *Entry) error {
	to := l.rows.pair(e.Viewer, e.To)
	if l.rows.rows[to].Exists {
		return l.unlike(row, e.At, likes.Imported)
	}
	// The viewer keeps as many pairs with the same times, and so needs neither room nor a tally.
	l.add(to, l.rows.rows[row].At)
	l.remove(row)
	l.sum(e.To, e.At, +1, likes.Imported)
	l.sum(e.Video, e.At, -1, likes.Imported)
	l.count(Imported)
	return nil
}

func (l *Ledger) like(row int32, at int64, byServer bool) error {
	if room, err := l.hasRoom(row); err != nil || !room {
		l.count(Full)
		l.noteDropped(&l.pos.Dropped.Total, at)
		return err
	}
	if byServer && l.cfg.PerHour > 0 { // without a tally, it would pass for a click of this hour
		if err := l.keepTally(l.rows.links[row].tally); err != nil {
			return err
		}
	}
	if tally := l.rows.tallyOf(row); tally.Exists && !byServer {
		moveHour(tally, at)
		if l.cfg.PerHour > 0 && int(tally.Used) >= l.cfg.PerHour {
			l.count(Limited)
			l.noteDropped(&l.pos.Dropped.Hourly, at)
			return nil
		}
		if at >= tally.At { // else the broker's clock has stepped back, and the like belongs to an earlier hour
			tally.Used++
		}
	}
	l.add(row, at)
	l.sum(l.rows.rows[row].Video, at, +1, likes.Clicked)
	l.count(Liked)
	return nil
}

func (l *Ledger) add(row int32, at int64) {
	r := l.rows.change(row)
	if e := l.pos.Erasing.Of(r.Viewer); e != nil {
		at, e.Liked = max(at, e.Until+1), true
	}
	r.Exists, r.At = true, at
	l.tally(row, +1)
}

func (l *Ledger) remove(row int32) {
	r := l.rows.change(row)
	r.Exists, r.At = false, 0
	l.tally(row, -1)
}

// tally notes that a pair was added or removed. A tally outlasts the viewer's pairs, since it has the budget.
func (l *Ledger) tally(row int32, n int32) {
	if l.rows.tallyOf(row).Exists {
		t := l.rows.change(l.rows.links[row].tally)
		t.Pairs = max(t.Pairs+n, 0)
		t.Exists = t.Pairs > 0 || t.Used > 0
	}
	l.pos.Pairs += int64(n)
	l.dirty = true
}

func (l *Ledger) sum(video string, at, sign int64, kind likes.Kind) {
	if l.pos.Shares == "" && kind == likes.Clicked {
		kind = likes.Other // until shares are recorded, a processor that knows none may be counting
	}
	if l.silent || l.pos.Shares == "" && kind == likes.Moved {
		return
	}
	key := Sum{video, likes.PaneOf(at, l.cfg.Pane), sign, kind}
	if i, ok := l.sums[key]; ok {
		l.changes.Sums[i].Count += sign
		return
	}
	l.sums[key] = len(l.changes.Sums)
	l.changes.Sums = append(l.changes.Sums, key)
}

func (l *Ledger) count(r Result) {
	if !l.silent {
		l.changes.Results[r]++
	}
}

// Changes returns what has changed since the last commit. The result is valid until [Ledger.Committed].
func (l *Ledger) Changes() *Changes {
	l.changes.Rows, l.changes.Position = l.rows.changed(l.changes.Rows[:0]), l.pos
	return &l.changes
}

// Committed notes that the changes are committed, and that [Rows] has them.
func (l *Ledger) Committed() {
	c := &l.changes
	loan.Clear(c.Rows)
	loan.Clear(c.Sums)
	loan.Clear(c.Forwards)
	*c = Changes{Rows: c.Rows[:0], Sums: c.Sums[:0], Forwards: c.Forwards[:0]}
	l.rows.reset()
	clear(l.sums)
	l.weight, l.dirty = 0, false
	l.beginPurge()
}
