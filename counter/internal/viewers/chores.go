package viewers

import (
	"context"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/format/pairs"
)

// HasHeader reports whether a record has a header.
func HasHeader(rec *kgo.Record, key string) bool {
	return slices.ContainsFunc(rec.Headers, func(h kgo.RecordHeader) bool { return h.Key == key })
}

// SentAt returns when an intent was first sent, in Unix milliseconds. A forwarded one, and each step of an erasure,
// is written later.
func SentAt(rec *kgo.Record) int64 {
	for _, h := range rec.Headers {
		if ms, err := strconv.ParseInt(string(h.Value), 10, 64); h.Key == pairs.SentHeader && err == nil {
			return ms
		}
	}
	return rec.Timestamp.UnixMilli()
}

// Ready waits until VIEWER has handled all intents so far. It returns an error if the topics cannot take more.
func (t *Topics) Ready(ctx context.Context) error {
	if _, err := t.State(ctx); err != nil {
		return err
	}
	return t.Drain(ctx)
}

// Perform sends the n intents that each yields, marked as an operator's, and waits until their effects are summed.
// The verb is for the lines of progress.
func (t *Topics) Perform(ctx context.Context, verb string, n int64, each func(func(pairs.Intent) error) error) error {
	const roundIntents = 20_000 // viewers' likes wait behind them
	if err := t.Running(ctx); err != nil {
		return err
	}
	var round []*kgo.Record
	var done int64
	pacer := cluster.Pacer{Cluster: t.Cluster}
	send := func() error { return t.Send(ctx, round) }
	err := each(func(in pairs.Intent) error {
		rec := t.Record(int(pairs.Owner(in.Viewer, len(t.Intents.Partitions))), in)
		rec.Headers = byOperator(in.Chore)
		if round, done = append(round, rec), done+1; len(round) < roundIntents {
			return nil
		}
		err := pacer.Round(ctx, send)
		round = nil
		t.Cluster.Progress(verb, done, n, "likes")
		return err
	})
	if err != nil {
		return err
	}
	if err := pacer.Round(ctx, send); err != nil {
		return err
	}
	return t.Cluster.AwaitSummed(ctx)
}

func byOperator(c pairs.Chore) []kgo.RecordHeader {
	return []kgo.RecordHeader{{Key: pairs.OperatorHeader, Value: c.Append(nil)}}
}

func choreOf(rec *kgo.Record) pairs.Chore {
	for _, h := range rec.Headers {
		if h.Key == pairs.OperatorHeader {
			return pairs.ParseChore(h.Value)
		}
	}
	return pairs.Chore{}
}

// ReadIntents passes the intents that name a viewer to see. It reads each partition from its offset in next, and
// advances that.
func (t *Topics) ReadIntents(ctx context.Context, next []int64, see func(*kgo.Record, pairs.Intent) error) error {
	return t.readIntents(ctx, next, func(rec *kgo.Record) bool { return len(rec.Key) > 0 }, see)
}

// ReadAllIntents is like [Topics.ReadIntents], but includes the parcels of imports.
func (t *Topics) ReadAllIntents(ctx context.Context, next []int64, see func(*kgo.Record, pairs.Intent) error) error {
	return t.readIntents(ctx, next, func(*kgo.Record) bool { return true }, see)
}

func (t *Topics) readIntents(
	ctx context.Context, next []int64, wanted func(*kgo.Record) bool, see func(*kgo.Record, pairs.Intent) error,
) error {
	c := t.Cluster
	ranges, err := c.Ranges(ctx, t.Config.Intents, len(next))
	if err != nil {
		return err
	}
	for p, unread := range ranges {
		unread.From = max(unread.From, next[p])
		err := c.ReadKept(ctx, unread, func(rec *kgo.Record) error {
			if done := rec.Offset - unread.From; done >= pairs.MaxParcel { // not for the few between two parcels
				c.Progress("read", done, unread.To-unread.From, "clicks of a partition")
			}
			if !wanted(rec) {
				return nil
			}
			if in, err := pairs.ParseIntent(rec.Key, rec.Value); err == nil {
				in.Chore = choreOf(rec)
				return see(rec, in)
			}
			return nil
		})
		if err != nil {
			return err
		}
		next[p] = unread.To
	}
	return nil
}
