// Package merge moves the likes of one video to another, while counting goes on.
//
// A merge first takes the lock, which also records its videos. VIEWER then moves each pair in one step, which does
// nothing the second time, and the other likes move in a [transfer]. So a merge can be killed and repeated.
//
// Both pairs belong to one viewer, and so to one task, whose sums for the move count in no window.
//
// The lock has the form of an unfinished import. If two merges lock at once, the one that partition 0 lists second
// withdraws. The lock admits every run of the same merge. If two such runs have both moved the other likes, the later
// one notices, and moves the excess back.
//
// # Rejected designs
//
// If all pairs were copied first and removed afterwards, two opposite merges would remove both. Forwarding the old
// id's unlikes in VIEWER would need a lasting list of merged ids. With two corrections for the other likes, a kill
// after the first would lose the number to move. The lock does not expire, since half a merge must be finished
// anyway.
package merge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// Plan says what a merge moves, apart from likes that come meanwhile.
type Plan struct {
	Pairs     int64 `json:"pairs"`     // that leave the old video
	Both      int64 `json:"both"`      // those of them whose viewers like the new video already
	Withdrawn int64 `json:"withdrawn"` // viewers who end up with no like, since they have taken it back under one id
	Staying   int64 `json:"staying"`   // always 0; scripts may read it
	Other     int64 `json:"other"`     // likes that belong to no pair

	Had     int64 `json:"-"` // the total of the new video
	Resumes bool  `json:"-"` // another run has begun this merge, and not finished it
}

// Empty reports whether there is nothing to do.
func (p Plan) Empty() bool { return p.Pairs == 0 && p.Withdrawn == 0 && p.Other == 0 && !p.Resumes }

// Total returns the total that the new video will have.
func (p Plan) Total() int64 { return p.Had + p.Pairs - p.Both - p.Withdrawn + p.Other }

type merger struct {
	c        *cluster.Cluster
	t        *viewers.Topics // nil in a fleet without viewers
	from, to string
	unlikes  unlikes
	locks    []transfer // those of earlier runs of this merge, and last its own
}

// Run moves all likes from one video to another. Unless the plan is empty, it first calls confirm. It returns
// [ErrBusy] if a merge of other videos is unfinished.
func Run(ctx context.Context, c *cluster.Cluster, from, to string, confirm func(Plan) error) (_ Plan, err error) {
	if err := cmp.Or(likes.CheckVideoID([]byte(from)), likes.CheckVideoID([]byte(to))); err != nil {
		return Plan{}, err
	}
	if from == to {
		return Plan{}, errors.New("the old and the new id are the same")
	}
	if _, err := c.Owners(ctx); err != nil {
		return Plan{}, err
	}
	if err := parcels.Running(ctx, c); err != nil {
		return Plan{}, err
	}
	m := &merger{c: c, from: from, to: to}
	if m.t, err = viewers.FindInUse(ctx, c); err != nil {
		return Plan{}, err
	}
	s, err := m.read(ctx, func(pairs.Row) error { return nil })
	if err != nil || s.Empty() {
		return s.Plan, err
	}
	if err := confirm(s.Plan); err != nil {
		return s.Plan, err
	}
	err = repair.Retry(ctx, c, func() error { return m.move(ctx) })
	// The first sweep is repeated after a kill. The second one is for the clicks that came until the lock was gone.
	for _, step := range []func(context.Context) error{m.sweep, m.unlock, m.sweep} {
		if err == nil {
			err = step(ctx)
		}
	}
	return s.Plan, err
}

// move reads the likes again, since the answer to the plan may have taken long, and moves them.
func (m *merger) move(ctx context.Context) error {
	if err := m.lock(ctx); err != nil {
		return err
	}
	if err := m.resume(ctx); err != nil {
		return err
	}
	var rows viewers.Rows
	defer rows.Close()
	s, err := m.read(ctx, rows.Put)
	if err == nil && s.Pairs > 0 {
		err = m.movePairs(ctx, &rows, s.Pairs)
	}
	if err != nil {
		return err
	}
	return m.moveOther(ctx, s)
}

func (m *merger) movePairs(ctx context.Context, rows *viewers.Rows, n int64) error {
	if err := repair.Record(ctx, m.c); err != nil {
		return err
	}
	move := pairs.Intent{Op: pairs.Move, Video: m.from, To: m.to, Chore: pairs.Chore{Kind: likes.Imported}}
	return m.t.Perform(ctx, "moved", n, func(send func(pairs.Intent) error) error {
		return rows.Live(func(row pairs.Row) error { move.Viewer = row.Viewer; return send(move) })
	})
}

// snapshot is what the two videos have at one moment.
type snapshot struct {
	Plan
	steps []uint64   // see [books.Books]
	known []transfer // all that the positions had before that moment
	begun bool       // a transfer is unfinished, so the totals may have only one half of it
}

// read waits until all clicks so far are counted, and takes a snapshot. It passes the pairs that can move to keep.
func (m *merger) read(ctx context.Context, keep func(pairs.Row) error) (s snapshot, err error) {
	if s.known, _, err = m.look(ctx); err != nil {
		return s, err
	}
	if m.t != nil {
		if err := m.t.Ready(ctx); err != nil {
			return s, err
		}
		if err := m.readUnlikes(ctx); err != nil {
			return s, err
		}
	}
	if err := m.c.AwaitSummed(ctx); err != nil {
		return s, err
	}
	var who viewer // the pairs of a viewer come one after the other
	onPair := func(row record.ViewerRow) (err error) {
		if row.Viewer != who.id {
			err = m.add(&s.Plan, who, keep)
			who = viewer{id: row.Viewer}
		}
		switch pair := (pairs.Row{Viewer: row.Viewer, Video: row.Video, At: row.At, Exists: true}); row.Video {
		case m.from:
			who.from = pair
		case m.to:
			who.to = pair
		}
		return err
	}
	b, err := m.c.ReadBooks(ctx, books.Options{Pairs: m.t.PairsTopic(), OnPair: onPair})
	if err != nil {
		return s, err
	}
	defer b.Close()
	from, errFrom := account(b, m.from)
	to, errTo := account(b, m.to)
	_, open, errOpen := m.look(ctx) // after the books, so that it sees a transfer of which they have a part
	s.Other, s.Had, s.steps = b.Other(from), to.Total, b.Steps
	s.Resumes, s.begun = len(open) > 0, slices.ContainsFunc(open, transfer.hasLikes)
	err = errors.Join(errFrom, errTo, errOpen, m.add(&s.Plan, who, keep))
	return s, err
}

// viewer is what a merge needs to know of one viewer's pairs.
type viewer struct {
	id       string
	from, to pairs.Row
}

// add enters a viewer into a plan.
func (m *merger) add(p *Plan, v viewer, keep func(pairs.Row) error) error {
	result := v.to // the pair that the viewer has after the move
	switch {
	case !v.from.Exists:
	case v.to.Exists:
		p.Both++
	default:
		result = v.from
	}
	if in, ok := m.withdrawal(v.id); ok && result.Exists && result.At <= in.Chore.Until {
		p.Withdrawn++
	}
	if !v.from.Exists {
		return nil
	}
	p.Pairs++
	return keep(v.from)
}

// account returns the account of a video, or an error if it is in no state to be merged.
func account(b *books.Books, video string) (a books.Account, err error) {
	only := func(see func([]byte, int64) error) error { return see([]byte(video), 0) }
	err = b.Join(only, func(found books.Account, _ int64) error { a = found; return nil })
	switch {
	case a.Erased:
		err = fmt.Errorf("%s is being erased: finish counter erase first", terminal.Quote(video))
	case b.Recorded && a.Share != a.Pairs:
		err = fmt.Errorf("%s has %s of viewers in its total, but is liked by %s: run counter repair first",
			terminal.Quote(video), terminal.Count(a.Share, "like[s]"), terminal.Count(a.Pairs, "viewer[s]"))
	}
	return a, err
}
