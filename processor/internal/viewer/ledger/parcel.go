package ledger

import (
	"encoding/hex"
	"slices"

	"distributed-counter/internal/pairs"
)

// unpack adds the pairs of a parcel. The totals have their likes already, so it takes back the like of each pair
// that it cannot add.
func (l *Ledger) unpack(p *pairs.Parcel, at int64) error {
	if !l.accept(p) {
		l.count(Unchanged)
		return nil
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
		room, err := l.hasRoom(places[i])
		switch {
		case err != nil:
			return err
		case room && !l.rows.rows[places[i]].Exists && l.owns(r.Viewer):
			l.add(places[i], r.At)
			l.count(Imported)
		default:
			l.sum(r.Video, at, -1)
		}
	}
	return nil
}

// accept reports whether a parcel is the next one of its import, and notes it in the position if so.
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
