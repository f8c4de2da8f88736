package imports

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// Pairs adds those pairs that the fleet lacks, and returns their number. It leaves out what viewers have taken back
// since, as far as the topic of intents reaches. The function each yields the pairs in the order of viewers and videos,
// and progress gets the number of those that are done.
//
// Each new pair commits together with its like, and a known pair changes nothing. So Pairs keeps no state, and can be
// killed and repeated.
//
// Each parcel says how far the command has read the intents. If it has read up to offset 900, and the parcel lands at
// 905, VIEWER checks the few intents in between. So no unlike slips through, and VIEWER needs no row for a removed
// pair. An operator's intents have the header by-operator, so an import can undo those, and still respect the viewers'
// own.
func Pairs(
	ctx context.Context, c *cluster.Cluster, keepTotals bool, each func(func(pairs.Row) error) error,
	progress func(int64),
) (added int64, err error) {
	t, err := viewers.Need(ctx, c)
	if err != nil {
		return 0, err
	}
	if err := cmp.Or(t.Running(ctx), parcels.Running(ctx, c)); err != nil {
		return 0, err
	}
	if keepTotals {
		err = repair.Release(ctx, c, t)
	} else {
		err = repair.Record(ctx, c)
	}
	if err != nil {
		return 0, err
	}
	// A step of an erasure that came during the import would pass for a new erasure, which covers all of the file.
	if err := t.Drain(ctx); err != nil {
		return 0, err
	}
	before, err := t.State(ctx)
	if err != nil {
		return 0, err
	}
	// A pair that an operator has removed can return only with its like, which the total no longer has.
	removed := &removals{t: t, seen: make([]int64, len(before)), undo: !keepTotals}
	defer removed.close()
	if err := removed.readEarlier(ctx); err != nil {
		return 0, err
	}
	err = ship(ctx, t, removed.without(each), progress, func(round []load) error {
		if err := removed.readRecent(ctx); err != nil {
			return err
		}
		for _, l := range round {
			p := l.Parcel
			p.Rows = slices.DeleteFunc(p.Rows, removed.recent.Cover)
			p.Seen, p.KeepTotals = removed.seen[l.partition], keepTotals
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	after, err := t.State(ctx)
	if err != nil {
		return 0, err
	}
	return after.Added() - before.Added(), c.AwaitSummed(ctx)
}

// roundParcels returns how many parcels are sent before they must be applied. Viewers' likes wait behind them, so a
// round is small. But each round waits for a commit, so a long commit interval needs larger ones.
func roundParcels(commitInterval time.Duration) int {
	const least, most, each = 24, 50, 10 * time.Millisecond
	return min(max(least, int(commitInterval/each)), most)
}

// load is a parcel on its way.
type load struct {
	pairs.Intent
	partition int
}

// ship cuts pairs into parcels, and sends them in rounds. It passes each round to complete, right before it leaves.
func ship(
	ctx context.Context, t *viewers.Topics, each func(func(pairs.Row) error) error, progress func(int64),
	complete func([]load) error,
) error {
	open := make([][]pairs.Row, len(t.Intents.Partitions))
	windowed := make([][]pairs.Row, len(open)) // all pairs of a parcel count alike
	var round []load
	seal := func(p int, rows *[]pairs.Row) {
		in := pairs.Intent{Op: pairs.Add, Parcel: &pairs.Parcel{Rows: *rows}}
		if rows == &windowed[p] {
			in.Chore.Kind = likes.Clicked
		}
		round, *rows = append(round, load{in, p}), nil
	}
	pacer := cluster.Pacer{Cluster: t.Cluster}
	sendRound := func() error { return send(ctx, t, round, complete) }
	var done int64
	err := each(func(row pairs.Row) error {
		p := int(pairs.Owner(row.Viewer, len(open)))
		rows := &open[p]
		if row.Windowed {
			rows = &windowed[p]
		}
		if *rows = append(*rows, row); len(*rows) == pairs.MaxParcel {
			seal(p, rows)
		}
		if done++; len(round) < roundParcels(t.Cluster.CommitInterval) {
			return nil
		}
		defer func() { round = nil; progress(done) }()
		return pacer.Round(ctx, sendRound)
	})
	if err != nil {
		return err
	}
	for p := range open {
		if len(windowed[p]) > 0 {
			seal(p, &windowed[p])
		}
		seal(p, &open[p])
	}
	return pacer.Round(ctx, sendRound)
}

// send sends a round, and waits until it is applied.
func send(ctx context.Context, t *viewers.Topics, round []load, complete func([]load) error) error {
	if err := complete(round); err != nil {
		return err
	}
	records := make([]*kgo.Record, len(round))
	for i, l := range round {
		records[i] = t.Record(l.partition, l.Intent)
	}
	if err := t.Send(ctx, records); err != nil {
		return err
	}
	for i, l := range round {
		if l.Parcel.Seen < records[i].Offset-pairs.MaxUnseen {
			return errors.New("some likes were left out, because the command was held up for too long")
		}
	}
	return nil
}
