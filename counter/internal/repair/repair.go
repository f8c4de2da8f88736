// Package repair makes totals right while counting goes on. The pairs are the truth:
//
//	total = other likes + viewers' share        viewers' share = number of pairs
//
// A correction adds a difference. If the share is 5 and there are 3 pairs, it adds -2. That stays right if ten more
// viewers like the video before it arrives, since they raise the share and the pairs alike.
//
// It does not stay right if another correction, an import or an erasure comes first. So each of these raises the number
// of steps in COUNT's position. A correction names the number that it has seen, and COUNT refuses it if the number has
// changed. The command then reads everything again.
//
// COUNT cannot recognize a repeated correction by its content, because the same one can rightly be needed twice.
package repair

import (
	"cmp"
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
)

// each returns the rule that asks want for the total and the share of every video.
func each(want func(a books.Account) (total, share int64)) Rule {
	return func(b *books.Books, see func(books.Account, int64, int64) error) error {
		return b.Each(func(a books.Account) error {
			total, share := want(a)
			return see(a, total, share)
		})
	}
}

// SaveFirst says how to make a correction reversible.
const SaveFirst = "first save the totals with counter export --wait before.csv, " +
	"which counter import --set before.csv loads again"

// Options say what a repair may remove.
type Options struct {
	OnlyViewers bool // all likes that belong to no pair
	Force       bool // the likes of pairs that look lost
}

// rule makes each share equal to the pairs. It fails while it is being planned if the pairs look lost.
func (o Options) rule(b *books.Books, see func(books.Account, int64, int64) error) error {
	var shares, totals books.Balance
	err := b.Each(func(a books.Account) error {
		shares.Add(a)
		if !o.OnlyViewers {
			return see(a, a.Total-a.Share+a.Pairs, a.Pairs)
		}
		totals.Add(books.Account{Share: a.Total, Pairs: a.Pairs, Erased: a.Erased})
		return see(a, a.Pairs, a.Pairs)
	})
	// If the totals have no shares yet, a loss shows only in that no like would be left.
	if totals.Lost() && totals.Unpaired == totals.Shares {
		shares = totals
	}
	if err != nil || o.Force || !shares.Lost() {
		return err
	}
	return doubt.LostPairs.Errorf("%s, so nothing was changed: %s; to remove these likes instead, %s, "+
		"and then add --force",
		shares.Loss(), books.BringPairsBack, SaveFirst)
}

// ReadBalance compares all shares with the pairs.
func ReadBalance(ctx context.Context, t *viewers.Topics) (*books.Balance, error) {
	b, err := t.Cluster.ReadBooks(ctx, books.Options{Pairs: t.PairsTopic()})
	if err != nil {
		return nil, err
	}
	defer b.Close()
	return b.Balance()
}

// checkNoLoss comes before the shares are recorded, since that wipes out the only sign of lost pairs.
func checkNoLoss(ctx context.Context, t *viewers.Topics) error {
	balance, err := ReadBalance(ctx, t)
	if err != nil || !balance.Lost() {
		return err
	}
	return doubt.LostPairs.Errorf("%s, so nothing was changed: %s; counter repair --force gives them up instead, "+
		"and changes no total",
		balance.Loss(), books.BringPairsBack)
}

// Run makes the viewers' share of each total equal to the pairs. If the shares are not recorded yet, it records them,
// which leaves no difference to the pairs. It calls confirm, which may be nil, before it changes anything.
func Run(ctx context.Context, c *cluster.Cluster, o Options, confirm func(*Plan) error) (*Plan, error) {
	t, recorded, err := look(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := parcels.Running(ctx, c); err != nil { // before any plan, so that a dry run refuses too
		return nil, err
	}
	if !recorded && !o.Force && !o.OnlyViewers {
		if err := checkNoLoss(ctx, t); err != nil {
			return nil, err
		}
	}
	pending := !recorded
	begin := func(p *Plan) error {
		if err := checkNoRestore(ctx, c, p); err != nil {
			return err
		}
		p.Records = pending
		if confirm != nil {
			if err := confirm(p); err != nil {
				return err
			}
		}
		pending = false
		return recordShares(ctx, c, true)
	}
	plan := newPlan()
	if o.OnlyViewers || recorded {
		plan, err = Correct(ctx, c, t, o.rule, begin)
	}
	if err == nil && pending {
		err = begin(plan)
	}
	if err == nil && o.Force && plan.Removed.Sign() > 0 {
		err = parcels.WriteJournal(ctx, c, parcels.Removed)
	}
	return plan, err
}

// checkNoRestore refuses a plan that removes likes while a restore is unfinished, since their pairs may yet come.
func checkNoRestore(ctx context.Context, c *cluster.Cluster, p *Plan) error {
	last, err := parcels.ReadJournal(ctx, c)
	if err != nil || last.State != parcels.Keeping || p.Removed.Sign() == 0 {
		return err
	}
	return doubt.UnfinishedRestore.Errorf("%s, so nothing was changed: %s",
		parcels.RestoreUnfinished, parcels.RestoreRemedy)
}

// look returns the topics of viewers, and whether the shares are recorded.
func look(ctx context.Context, c *cluster.Cluster) (t *viewers.Topics, recorded bool, err error) {
	if t, err = viewers.Need(ctx, c); err != nil {
		return nil, false, err
	}
	state, err := t.State(ctx)
	if err != nil {
		return nil, false, err
	}
	counts, err := c.Positions(ctx)
	return t, err == nil && state.Recorded(counts), err
}

// Record moves the likes of pairs that are older than the viewers' shares from the other likes to those shares, unless
// that is done. It changes no total, and can be repeated after any failure. It refuses if pairs look lost.
func Record(ctx context.Context, c *cluster.Cluster) error { return recordShares(ctx, c, false) }

// recordShares first makes VIEWER's sums name their kind, then moves one like for each pair, and notes last in COUNT's
// positions that it is done. A run that is killed thus leaves no note, and the next one changes no total either.
func recordShares(ctx context.Context, c *cluster.Cluster, despiteLoss bool) error {
	t, recorded, err := look(ctx, c)
	if err != nil || recorded {
		return err
	}
	if err := cmp.Or(parcels.Running(ctx, c), t.Running(ctx)); err != nil {
		return err
	}
	if !despiteLoss {
		if err := checkNoLoss(ctx, t); err != nil {
			return err
		}
	}
	c.Sayf("recording the viewers' share of each total; no total changes")
	// From here on, clicks change the shares. The correction below makes up for all earlier ones.
	var records []*kgo.Record
	for p := range len(t.Intents.Partitions) {
		records = append(records, t.Record(p, pairs.Intent{Op: pairs.Share}))
	}
	if err := t.Send(ctx, records); err != nil {
		return err
	}
	sharePairs := each(func(a books.Account) (int64, int64) { return a.Total, a.Pairs })
	if _, err := Correct(ctx, c, t, sharePairs, nil); err != nil {
		return err
	}
	return parcels.Seal(ctx, c, viewers.SharesKnown)
}

// Release moves viewers' likes whose pairs are lost to the other likes, where an import that keeps the totals expects
// them. It also records the shares, and changes no total.
func Release(ctx context.Context, c *cluster.Cluster, t *viewers.Topics) error {
	if err := recordShares(ctx, c, true); err != nil {
		return err
	}
	capShare := each(func(a books.Account) (int64, int64) { return a.Total, min(a.Share, a.Pairs) })
	_, err := Correct(ctx, c, t, capShare, nil)
	return err
}
