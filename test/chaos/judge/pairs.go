package judge

import (
	"fmt"
	"maps"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// pair is a viewer and a video.
type pair struct{ viewer, video string }

// change is what one transaction of VIEWER did, according to one of the two topics that it wrote to.
type change struct {
	next int64            // the offset after its last intent
	net  map[string]int64 // by video: pairs that were set less those that were removed, or likes less unlikes
}

// pairFold holds what the judge has read about one partition of viewers. The topics arrive in any order, so it
// compares them only for the verdict. It knows no limits, imports or closed videos.
type pairFold struct {
	wanted map[pair]bool // the pairs that the intents call for
	read   int64         // the offset after the last intent

	pairs     map[pair]bool    // the pairs in the topic of viewers' likes
	open      map[string]int64 // the change that the rows after the last position make
	positions []change
	sums      []change
	shared    bool // all sums have named their kind, which those of release 0.3.0 do not
}

func (f *pairFold) position() int64 {
	if len(f.positions) == 0 {
		return 0
	}
	return f.positions[len(f.positions)-1].next
}

// viewerLedger is the part of a [Ledger] that is about viewers.
type viewerLedger struct {
	folds    []*pairFold
	receipts map[string]bool            // each intent, as the log of answers names it
	wanted   map[cell]record.Count      // the sums that the intents call for
	summed   map[cell]record.Count      // the sums in the ingestion topic
	unmarked map[int64]map[string]int64 // by producer: its sums since its last mark
}

func newViewerLedger(partitions int) viewerLedger {
	v := viewerLedger{
		receipts: map[string]bool{}, wanted: map[cell]record.Count{}, summed: map[cell]record.Count{},
		unmarked: map[int64]map[string]int64{},
	}
	for range partitions {
		v.folds = append(v.folds, &pairFold{wanted: map[pair]bool{}, pairs: map[pair]bool{}, open: map[string]int64{}})
	}
	return v
}

// addCount adds n likes to a cell, or −n unlikes.
func addCount(to map[cell]record.Count, at cell, n int64) {
	c := to[at]
	c.Add(record.Count{Likes: uint64(max(n, 0)), Unlikes: uint64(max(-n, 0))})
	to[at] = c
}

// addIntent applies the rule that the last intent for a pair wins.
func (l *Ledger) addIntent(r *kgo.Record) {
	v, f, viewer := &l.viewers, l.viewers.folds[r.Partition], string(r.Key)
	f.read = r.Offset + 1
	v.receipts[fmt.Sprintf("%d.%d/%s/%s", r.Partition, r.Offset, viewer, r.Value)] = true
	pane := record.Pane(r.Timestamp.UnixMilli(), l.cfg.ms())
	remove := func(p pair) {
		if f.wanted[p] {
			delete(f.wanted, p)
			addCount(v.wanted, cell{p.video, pane}, -1)
		}
	}
	liked, likes := strings.CutPrefix(string(r.Value), "+")
	unliked, unlikes := strings.CutPrefix(string(r.Value), "-")
	switch {
	case record.Partition(viewer, len(v.folds)) != int(r.Partition):
		l.faults.add(pairsLine, "%s/%d offset %d: not the partition of %q", r.Topic, r.Partition, r.Offset, viewer)
	case likes && !f.wanted[pair{viewer, liked}]:
		f.wanted[pair{viewer, liked}] = true
		addCount(v.wanted, cell{liked, pane}, 1)
	case unlikes:
		remove(pair{viewer, unliked})
	case string(r.Value) == "x":
		for p := range f.wanted {
			if p.viewer == viewer {
				remove(p)
			}
		}
	}
}

// addPairs takes in a record of the topic of viewers' likes.
func (l *Ledger) addPairs(r *kgo.Record) {
	var err error
	switch f := l.viewers.folds[r.Partition]; {
	case record.IsViewerPosition(r.Key):
		err = f.addPosition(r)
	case record.IsViewerRow(r.Key):
		err = f.addRow(r)
	}
	if err != nil {
		l.faults.add(pairsLine, "%s/%d offset %d: %v", r.Topic, r.Partition, r.Offset, err)
	}
}

func (f *pairFold) addPosition(r *kgo.Record) error {
	p, err := record.ParseViewerPosition(r.Value)
	if err != nil {
		return err
	}
	if p.Next < f.position() || p.Pairs != int64(len(f.pairs)) {
		err = fmt.Errorf("the position %s follows the position %d, and %d pairs", r.Value, f.position(), len(f.pairs))
	}
	f.positions, f.open = append(f.positions, change{p.Next, f.open}), map[string]int64{}
	f.shared = p.Shares == "always"
	return err
}

func (f *pairFold) addRow(r *kgo.Record) error {
	row, err := record.ParseViewerRow(r.Key, r.Value)
	switch p := (pair{row.Viewer, row.Video}); {
	case err != nil, row.Video == "":
	case row.Deleted && f.pairs[p]:
		delete(f.pairs, p)
		f.open[p.video]--
	case !row.Deleted && !f.pairs[p]:
		f.pairs[p] = true
		f.open[p.video]++
	}
	return err
}

// addSum takes in an ingestion record of VIEWER, which has n likes of a cell.
func (l *Ledger) addSum(r *kgo.Record, at cell, n int64) {
	v := &l.viewers
	addCount(v.summed, at, n)
	if v.unmarked[r.ProducerID] == nil {
		v.unmarked[r.ProducerID] = map[string]int64{}
	}
	v.unmarked[r.ProducerID][at.video] += n
	if m, ok := record.MarkOf(r); ok && m.Partition >= 0 && m.Partition < int64(len(v.folds)) {
		f := v.folds[m.Partition]
		f.sums = append(f.sums, change{m.Next, v.unmarked[r.ProducerID]})
		delete(v.unmarked, r.ProducerID)
	}
}

// quiet reports whether VIEWER has handled all intents, and its sums have arrived.
func (v *viewerLedger) quiet() bool {
	for _, f := range v.folds {
		if f.position() < f.read {
			return false
		}
	}
	return maps.Equal(v.wanted, v.summed)
}

// pairs checks the invariant "pairs".
func (l *Ledger) pairs(a Answers) string {
	v, pairs, positions := &l.viewers, 0, 0
	for p, f := range v.folds {
		if err := f.compare(); err != nil {
			l.faults.add(pairsLine, "partition %d: %v", p, err)
		}
		if !maps.Equal(f.pairs, f.wanted) || f.position() < f.read {
			l.faults.add(pairsLine, "partition %d: the %d pairs at position %d are not the %d that the intents before %d call for",
				p, len(f.pairs), f.position(), len(f.wanted), f.read)
		}
		pairs, positions = pairs+len(f.pairs), positions+len(f.positions)
	}
	shares := l.shares()
	cells := maps.Clone(v.wanted)
	maps.Copy(cells, v.summed)
	for c := range cells {
		if v.summed[c] != v.wanted[c] {
			l.faults.add(pairsLine, "%s in the pane from %s: the sums are %+v, but the intents call for %+v",
				c.video, l.cfg.start(c.pane), v.summed[c], v.wanted[c])
		}
	}
	for _, intent := range a.Intents {
		if !v.receipts[intent] {
			l.faults.add(pairsLine, "the intent %s was acknowledged, but is not where its receipt says", intent)
		}
	}
	if len(a.Intents) == 0 {
		l.faults.add(pairsLine, "no intent was acknowledged at all")
	}
	return fmt.Sprintf("%d intents left %d pairs; the sums equal the pairs at each of %d positions; %s",
		len(v.receipts), pairs, positions, shares)
}

// shares compares the viewers' share in each video's changelog record with the video's pairs.
func (l *Ledger) shares() string {
	pairs := make(map[string]int64)
	for _, f := range l.viewers.folds {
		if !f.shared {
			return "the viewers' shares are not judged, because the first sums named no kind"
		}
		for p := range f.pairs {
			pairs[p.video]++
		}
	}
	for video, p := range l.published { // I1 and I5 notice a video without a record
		if p.Share != pairs[video] {
			l.faults.add(pairsLine, "%s has %d pairs, but a viewers' share of %d", video, pairs[video], p.Share)
		}
	}
	return fmt.Sprintf("the viewers' shares of %d videos equal their pairs", len(l.published))
}

// compare returns an error for the first position at which the sums of a video differ from its pairs.
func (f *pairFold) compare() error {
	excess, sums := map[string]int64{}, f.sums
	for _, at := range f.positions {
		for ; len(sums) > 0 && sums[0].next <= at.next; sums = sums[1:] {
			for video, n := range sums[0].net {
				excess[video] += n
			}
		}
		for video, n := range at.net {
			excess[video] -= n
		}
		for video, n := range excess {
			if n != 0 {
				return fmt.Errorf("at position %d, the sums of %s exceed its pairs by %d", at.next, video, n)
			}
		}
		clear(excess)
	}
	if len(sums) > 0 {
		return fmt.Errorf("the sums up to intent %d have no position", sums[0].next)
	}
	return nil
}
