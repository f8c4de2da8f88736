package unlike

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/spool"
	"distributed-counter/likes"
)

// Origin is how a like came into the fleet, or empty if that is not known. A like leaves the way it came: through a
// window if it was clicked, and through none if it was imported.
type Origin string

// The origins.
const (
	Clicked  Origin = "clicked"
	Imported Origin = "imported"
)

// MarshalText returns the origin's name.
func (o Origin) MarshalText() ([]byte, error) { return []byte(o), nil }

// UnmarshalText parses the name of an origin.
func (o *Origin) UnmarshalText(text []byte) error {
	*o = Origin(text)
	if *o != Clicked && *o != Imported {
		return errors.New("choose clicked or imported")
	}
	return nil
}

// origin tells how a pair came, and whether that is certain. It takes the file's row, which is zero without a file,
// and what the topic of intents shows.
func (f Filter) origin(pair, listed pairs.Row, arrived Origin) (o Origin, certain bool) {
	switch {
	case listed.Windowed, arrived == Clicked:
		return Clicked, true
	case pair.At == 0: // each click has a time
		return Imported, true
	case f.Assume != "":
		return f.Assume, true
	case f.File != nil && f.File.Saved:
		return Imported, true
	case arrived == Imported: // or restored, beside a copy of the history that has its click
		return Imported, false
	case listed.At != 0 && !ofGuest(pair): // a site's own tables have no guests
		return Imported, false
	}
	return Clicked, false
}

// readArrivals puts a row into the log for each intent that may have added or removed one of the filter's pairs. The
// row is Windowed if the like came through a window.
func (f Filter) readArrivals(ctx context.Context, t *viewers.Topics, log *viewers.Rows) error {
	put := func(row pairs.Row) error {
		if row.Exists && !f.admits(row) {
			return nil
		}
		return log.Put(row)
	}
	next := make([]int64, len(t.Intents.Partitions))
	return t.ReadAllIntents(ctx, next, func(rec *kgo.Record, in pairs.Intent) error {
		switch {
		case in.Op == pairs.Like:
			at := rec.Timestamp.UnixMilli()
			return put(pairs.Row{Viewer: in.Viewer, Video: in.Video, At: at, Exists: true, Windowed: true})
		case in.Op == pairs.Unlike:
			return put(pairs.Row{Viewer: in.Viewer, Video: in.Video})
		case in.Op == pairs.Add && !in.Parcel.KeepTotals: // otherwise the likes came before their pairs
			for _, row := range in.Parcel.Rows {
				row.Windowed = in.Chore.Kind == likes.Clicked
				if err := put(row); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// arrival moves a cursor over the log of [Filter.readArrivals] past a pair, and returns how that pair came. Only the
// first intent since a removal has added it.
func arrival(log *spool.Cursor[pairs.Row], pair pairs.Row) (o Origin) {
	for seek(log, pair) {
		switch row := log.Value; {
		case !row.Exists:
			o = ""
		case o != "" || row.At != pair.At:
		case row.Windowed:
			o = Clicked
		default:
			o = Imported
		}
		log.Next()
	}
	return o
}

// seek moves a cursor over sorted rows forward to a pair, and reports whether the pair is there.
func seek(c *spool.Cursor[pairs.Row], pair pairs.Row) bool {
	for ; c.OK; c.Next() {
		order := cmp.Or(strings.Compare(c.Value.Viewer, pair.Viewer), strings.Compare(c.Value.Video, pair.Video))
		if order >= 0 {
			return order == 0
		}
	}
	return false
}
