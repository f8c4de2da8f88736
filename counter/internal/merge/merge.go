// Package merge moves the likes of one video to another, while counting goes on.
//
// A pair is added to the new video before it is removed from the old one, and either step does nothing the second
// time. The other likes move in a [transfer]. So a merge can be killed and repeated.
package merge

import (
	"context"
	"errors"
	"fmt"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/record"
	"distributed-counter/internal/terminal"
)

// Plan says what a merge moves, apart from likes that come meanwhile.
type Plan struct {
	Pairs   int64 `json:"pairs"`   // that leave the old video
	Both    int64 `json:"both"`    // those of them whose viewers like the new video already
	Staying int64 `json:"staying"` // pairs whose viewers have no room for another
	Other   int64 `json:"other"`   // likes that belong to no pair

	Had     int64 `json:"-"` // the total of the new video
	Resumes bool  `json:"-"` // an earlier run has left its transfer unfinished
}

// Empty reports whether there is nothing to do.
func (p Plan) Empty() bool { return p.Pairs == 0 && p.Other == 0 && !p.Resumes }

type merger struct {
	c        *cluster.Cluster
	t        *viewers.Topics // nil in a fleet without viewers
	from, to string
}

// Run moves all likes from one video to another. Unless the plan is empty, it first calls confirm.
func Run(ctx context.Context, c *cluster.Cluster, from, to string, confirm func(Plan) error) (Plan, error) {
	if _, err := c.Owners(ctx); err != nil {
		return Plan{}, err
	}
	if err := parcels.CheckShares(ctx, c); err != nil {
		return Plan{}, err
	}
	t, err := viewers.FindInUse(ctx, c)
	if err != nil {
		return Plan{}, err
	}
	m := merger{c, t, from, to}
	s, err := m.read(ctx, func(pairs.Row) error { return nil })
	if err != nil || s.Empty() {
		return s.Plan, err
	}
	if err := confirm(s.Plan); err != nil {
		return s.Plan, err
	}
	if err := m.resume(ctx); err != nil {
		return s.Plan, err
	}
	return s.Plan, repair.Retry(ctx, c, func() error { return m.move(ctx) })
}

// move reads the likes again, since the answer to the plan may have taken long, and moves them.
func (m merger) move(ctx context.Context) error {
	var rows viewers.Rows
	defer rows.Close()
	s, err := m.read(ctx, rows.Put)
	if err != nil {
		return err
	}
	if s.Pairs > 0 {
		renamed := func(see func(pairs.Row) error) error {
			return rows.Live(func(row pairs.Row) error { row.Video = m.to; return see(row) })
		}
		progress := func(done int64) { m.c.Progress("copied", done, s.Pairs, "pairs") }
		if _, err := imports.Pairs(ctx, m.c, false, renamed, progress); err != nil {
			return err
		}
		if err := m.t.Remove(ctx, &rows, s.Pairs); err != nil {
			return err
		}
	}
	return m.moveOther(ctx, s)
}

// snapshot is what the two videos have at one moment.
type snapshot struct {
	Plan
	steps []uint64 // see [audit.Books]
}

// read waits until all clicks so far are counted, and takes a snapshot. It passes the pairs that can move to keep.
func (m merger) read(ctx context.Context, keep func(pairs.Row) error) (s snapshot, err error) {
	if m.t != nil {
		if err := m.t.Ready(ctx); err != nil {
			return s, err
		}
	}
	if err := m.c.AwaitSummed(ctx); err != nil {
		return s, err
	}
	var who viewer // the pairs of a viewer come one after the other
	b, err := repair.ReadBooks(ctx, m.c, m.t, func(row record.ViewerRow) (err error) {
		if row.Viewer != who.id {
			err = s.add(who, keep)
			who = viewer{id: row.Viewer}
		}
		who.pairs++
		switch row.Video {
		case m.from:
			who.old = pairs.Row{Viewer: row.Viewer, Video: row.Video, At: row.At, Exists: true}
		case m.to:
			who.likesNew = true
		}
		return err
	})
	if err != nil {
		return s, err
	}
	defer b.Close()
	from, errFrom := account(b, m.from)
	to, errTo := account(b, m.to)
	begun, errBegun := m.unfinished(ctx) // after the books, so that it sees a transfer of which they have a part
	s.Other, s.Had, s.Resumes, s.steps = b.Other(from), to.Total, len(begun) > 0, b.Steps
	err = errors.Join(errFrom, errTo, errBegun, s.add(who, keep))
	return s, err
}

// viewer is what a merge needs to know of one viewer's pairs.
type viewer struct {
	id       string
	pairs    int
	old      pairs.Row
	likesNew bool
}

func (p *Plan) add(v viewer, keep func(pairs.Row) error) error {
	switch {
	case !v.old.Exists:
		return nil
	case v.likesNew:
		p.Both++
	case v.pairs >= pairs.MaxPairs:
		p.Staying++
		return nil
	}
	p.Pairs++
	return keep(v.old)
}

// account returns the account of a video, or an error if it is in no state to be merged.
func account(b *audit.Books, video string) (a audit.Account, err error) {
	only := func(see func([]byte, int64) error) error { return see([]byte(video), 0) }
	err = b.Join(only, func(found audit.Account, _ int64) error { a = found; return nil })
	switch {
	case a.Erased:
		err = fmt.Errorf("%s is being erased: finish counter erase first", terminal.Quote(video))
	case b.Recorded && a.Share != a.Pairs:
		err = fmt.Errorf("%s has %d likes of viewers, but %d pairs: run counter repair first",
			terminal.Quote(video), a.Share, a.Pairs)
	}
	return a, err
}
