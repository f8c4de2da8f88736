package ledger

import (
	"cmp"
	"encoding/hex"
	"slices"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// unpack adds those pairs of a parcel that are new, each with a like that lies in no window, unless the parcel undoes
// unlikes that did. An Import has put all of its likes into the totals beforehand, so it takes back the like of each
// pair that it cannot add.
func (l *Ledger) unpack(e *Entry) error {
	p, kind := e.Parcel, cmp.Or(e.Chore.Kind, likes.Imported)
	if p.KeepTotals || e.Op == pairs.Import {
		kind = likes.Moved
	}
	places, err := l.rows.loadPairs(p.Rows)
	if err != nil {
		return err
	}
	l.weight += len(places)
	for i, r := range p.Rows {
		if l.closed[r.Video] {
			continue
		}
		l.eraseAhead(places[i], e.At)
		room, err := l.admits(places[i], r.At, e.At)
		switch {
		case err != nil:
			return err
		case room:
			l.add(places[i], r.At)
			l.sum(r.Video, e.At, +1, kind)
			l.pos.Added++
			l.count(Imported)
		case e.Op == pairs.Import:
			l.sum(r.Video, e.At, -1, likes.Other)
		}
	}
	return nil
}

// admits reports whether an import can add a pair with the given time.
func (l *Ledger) admits(row int32, liked, now int64) (bool, error) {
	if r := l.rows.rows[row]; r.Exists || !l.owns(r.Viewer) {
		return false, nil
	}
	room, err := l.hasRoom(row)
	if !room {
		l.noteDropped(&l.pos.Dropped.Total, now)
	}
	if room && err == nil && isRecent(liked, now) { // without a tally, it would pass for a click of this hour
		err = l.keepTally(l.rows.links[row].tally)
	}
	return room, err
}

// accept reports whether a parcel of an Import is the next one of its import, and notes it in the position if so.
func (l *Ledger) accept(p *pairs.Parcel) bool {
	id, all := hex.EncodeToString(p.ID[:]), l.pos.Imports
	now := pairs.Imported{ID: id, Parcels: p.Seq + 1, Done: p.Last}
	if i := slices.IndexFunc(all, func(m pairs.Imported) bool { return m.ID == id }); i >= 0 {
		next := !all[i].Done && all[i].Parcels == p.Seq
		if next {
			all[i] = now
		}
		return next
	}
	if p.Seq != 0 {
		return false
	}
	if len(all) >= pairs.MaxImports {
		oldest := max(slices.IndexFunc(all, func(m pairs.Imported) bool { return m.Done }), 0)
		all = slices.Delete(all, oldest, oldest+1)
	}
	l.pos.Imports = append(all, now)
	return true
}
