package repair

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"time"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

// Plan describes a correction of totals.
type Plan struct {
	// Records is set if the viewers' shares are recorded for the first time.
	Records bool     `json:"records_shares,omitempty"`
	Videos  int64    `json:"videos"`  // that change
	Added   *big.Int `json:"added"`   // to the totals that rise
	Removed *big.Int `json:"removed"` // from the totals that fall
	First   []Change `json:"first"`   // the first few that change
}

func newPlan() *Plan { return &Plan{Added: new(big.Int), Removed: new(big.Int), First: []Change{}} }

// Change is the total of a video before and after a correction, apart from likes that come meanwhile.
type Change struct {
	Video string `json:"video"`
	From  int64  `json:"from"`
	To    int64  `json:"to"`
}

// A Rule calls see with the account of each video that it is about, in the order of the ids, and with the total and
// the share that the video should have.
type Rule func(b *books.Books, see func(a books.Account, total, share int64) error) error

// Correct makes totals follow a rule, while counting goes on. It reads the pairs unless t is nil. If anything is to
// change, it first calls confirm, which may be nil.
//
// It adds differences, which stay right whatever likes come meanwhile. Only another import, correction or erasure
// outdates them, and then COUNT refuses them. So Correct can be killed, repeated, and run twice at once.
func Correct(
	ctx context.Context, c *cluster.Cluster, t *viewers.Topics, rule Rule, confirm func(*Plan) error,
) (first *Plan, err error) {
	if err := parcels.Running(ctx, c); err != nil {
		return nil, err
	}
	err = Retry(ctx, c, func() error {
		return correctOnce(ctx, c, t, rule, func(p *Plan) error {
			if first = cmp.Or(first, p); p != first || p.Videos == 0 || confirm == nil {
				return nil
			}
			return confirm(p)
		})
	})
	return first, err
}

// Retry calls try again, up to ten times in all, while it returns [parcels.ErrOvertaken].
func Retry(ctx context.Context, c *cluster.Cluster, try func() error) (err error) {
	const attempts = 10
	for range attempts {
		if err = try(); !errors.Is(err, parcels.ErrOvertaken) {
			return err
		}
		c.Sayf("%v: reading the totals again", err)
		if !wait.Sleep(ctx, rand.N(time.Second)) { // so that two commands do not keep overtaking each other
			return ctx.Err()
		}
	}
	return fmt.Errorf("%w, %d times: run the command again when that has finished", err, attempts)
}

func correctOnce(
	ctx context.Context, c *cluster.Cluster, t *viewers.Topics, rule Rule, planned func(*Plan) error,
) error {
	if err := c.AwaitSummed(ctx); err != nil {
		return err
	}
	b, err := c.ReadBooks(ctx, books.Options{Pairs: t.PairsTopic()})
	if err != nil {
		return err
	}
	defer b.Close()
	changes := func(see func(books.Account, window.ImportedTotal) error) error {
		return rule(b, func(a books.Account, total, share int64) error {
			if a.Erased || total == a.Total && share == a.Share {
				return ctx.Err()
			}
			return see(a, window.ImportedTotal{ID: a.Video, Total: total - a.Total, Share: share - a.Share})
		})
	}
	plan := newPlan()
	err = changes(plan.add)
	if plan.Videos > 0 {
		err = cmp.Or(b.Contradiction(), err)
	}
	if err != nil {
		return err
	}
	if err := planned(plan); err != nil || plan.Videos == 0 {
		return err
	}
	return parcels.Correct(ctx, c, b.Steps, func(see func(window.ImportedTotal) error) error {
		return changes(func(_ books.Account, by window.ImportedTotal) error { return see(by) })
	}, func(done int64) { c.Progress("corrected", done, plan.Videos, "videos") })
}

func (p *Plan) add(a books.Account, by window.ImportedTotal) error {
	const shown = 5
	if p.Videos++; p.Videos <= shown {
		p.First = append(p.First, Change{a.Video, a.Total, a.Total + by.Total})
	}
	if by.Total > 0 {
		p.Added.Add(p.Added, big.NewInt(by.Total))
	} else {
		p.Removed.Sub(p.Removed, big.NewInt(by.Total))
	}
	return nil
}
