package viewers

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/pairs"
)

// operatorHeader marks an unlike that the viewer has not asked for, so that an import can undo it. VIEWER ignores it.
const operatorHeader = "by-operator"

// ByOperator reports whether [Topics.Remove] has written an intent.
func ByOperator(rec *kgo.Record) bool {
	return slices.ContainsFunc(rec.Headers, func(h kgo.RecordHeader) bool { return h.Key == operatorHeader })
}

// Ready waits until VIEWER has handled all intents so far. It returns an error if the topics cannot take more.
func (t *Topics) Ready(ctx context.Context) error {
	if _, err := t.State(ctx); err != nil {
		return err
	}
	return t.Drain(ctx)
}

// Remove sends an unlike for each of n pairs, and waits until these are summed.
func (t *Topics) Remove(ctx context.Context, rows *Rows, n int64) error {
	const roundUnlikes = 20_000 // viewers' likes wait behind them
	if err := t.Running(ctx); err != nil {
		return err
	}
	var round []*kgo.Record
	var done int64
	err := rows.Live(func(row pairs.Row) error {
		p := int(pairs.Owner(row.Viewer, len(t.Intents.Partitions)))
		rec := t.Record(p, pairs.Intent{Op: pairs.Unlike, Viewer: row.Viewer, Video: row.Video})
		rec.Headers = []kgo.RecordHeader{{Key: operatorHeader}}
		if round, done = append(round, rec), done+1; len(round) < roundUnlikes {
			return nil
		}
		_, err := t.Ask(ctx, round)
		round = nil
		t.Cluster.Progress("removed", done, n, "pairs")
		return err
	})
	if err != nil {
		return err
	}
	if _, err := t.Ask(ctx, round); err != nil {
		return err
	}
	return t.Cluster.AwaitSummed(ctx)
}
