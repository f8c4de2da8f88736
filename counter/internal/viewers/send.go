package viewers

import (
	"context"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/wait"
)

// How often a command looks at an erasure with several steps, and says that it waits.
const lookEvery, tellEvery = 250 * time.Millisecond, 15 * time.Second

// ErrStopped is the error if no processor runs VIEWER.
var ErrStopped = errors.New("no processor handles viewers' likes: start the processors with COUNTER_VIEWERS=on")

// Running returns [ErrStopped] if VIEWER's group has no member.
func (t *Topics) Running(ctx context.Context) error {
	members, err := t.Cluster.Members(ctx, t.Config.Group)
	if err == nil && len(members) == 0 {
		return ErrStopped
	}
	return err
}

// IntentsID returns the id of the topic of intents, as positions have it.
func (t *Topics) IntentsID() string { return hex.EncodeToString(t.Intents.ID[:]) }

// Record returns the record of an intent in a partition.
func (t *Topics) Record(p int, in pairs.Intent) *kgo.Record {
	rec := &kgo.Record{Topic: t.Config.Intents, Partition: int32(p), Value: in.AppendValue(nil)}
	if in.Viewer != "" {
		rec.Key = []byte(in.Viewer)
	}
	if in.Chore != (pairs.Chore{}) {
		rec.Headers = byOperator(in.Chore)
	}
	return rec
}

// Ask is like [Topics.Send], and returns the state after that.
func (t *Topics) Ask(ctx context.Context, records []*kgo.Record) (State, error) {
	if err := t.Send(ctx, records); err != nil {
		return nil, err
	}
	return t.State(ctx)
}

// Send writes intents, and waits until VIEWER has handled them.
func (t *Topics) Send(ctx context.Context, records []*kgo.Record) error {
	if err := t.Cluster.Produce(ctx, t.Config.Intents, records); err != nil {
		return err
	}
	next := make(map[int32]int64)
	for _, rec := range records {
		next[rec.Partition] = max(next[rec.Partition], rec.Offset+1)
	}
	return t.await(ctx, next)
}

// await waits until the position of each listed partition has reached an offset of the intents.
func (t *Topics) await(ctx context.Context, next map[int32]int64) error {
	for _, p := range slices.Sorted(maps.Keys(next)) {
		goal := kadm.ListedOffset{Topic: t.Config.Intents, Partition: p, Offset: next[p]}
		if err := t.Cluster.Await(ctx, t.Config.Group, ErrStopped, goal, t.handled(ctx, p)); err != nil {
			return err
		}
	}
	return nil
}

// handled returns a function for the offset before which VIEWER has handled the intents of a partition. Reading a
// position costs the broker many times as much as a listing, so the function does that only after a commit.
func (t *Topics) handled(ctx context.Context, p int32) func() (int64, error) {
	var end, next int64
	return func() (int64, error) {
		ranges, err := t.PairRangesCutShort(ctx)
		if err != nil || int(p) >= len(ranges) || ranges[p].To == end {
			return next, err
		}
		pos, err := t.Position(ctx, ranges[p])
		if end, next = ranges[p].To, 0; pos != nil && pos.Topic == t.IntentsID() {
			next = pos.Next
		}
		return next, err
	}
}

// Drain waits until VIEWER has handled all intents so far, and has finished the erasures among them.
func (t *Topics) Drain(ctx context.Context) error {
	for range 2 { // the first round may forward intents to their owners
		next, err := t.LastIntents(ctx)
		if err == nil {
			err = t.await(ctx, next)
		}
		if err != nil {
			return err
		}
	}
	return t.AwaitErasures(ctx)
}

// AwaitErasures waits until no viewer's erasure has steps left.
func (t *Topics) AwaitErasures(ctx context.Context) error {
	for told := time.Now(); ; {
		positions, err := t.Positions(ctx)
		if err != nil {
			return err
		}
		next := make(map[int32]int64) // a step waits somewhere behind the position
		for p, pos := range positions {
			if pos != nil && len(pos.Erasing) > 0 && pos.Topic == t.IntentsID() {
				next[int32(p)] = pos.Next + 1
			}
		}
		if len(next) == 0 {
			return nil
		}
		if time.Since(told) > tellEvery {
			told = time.Now()
			t.Cluster.Sayf("waiting for the erasure of a viewer with many likes")
		}
		if err := t.await(ctx, next); err != nil {
			return err
		}
		if !wait.Sleep(ctx, lookEvery) { // other intents move the position, too
			return ctx.Err()
		}
	}
}

// LastIntents returns the offset after the last intent of each partition that has one. A position need not pass the
// transaction markers after it.
func (t *Topics) LastIntents(ctx context.Context) (map[int32]int64, error) {
	if len(t.Intents.Partitions) == 0 { // the topic does not exist
		return nil, nil
	}
	ranges, err := t.Cluster.Ranges(ctx, t.Config.Intents, len(t.Intents.Partitions))
	if err != nil {
		return nil, err
	}
	next := make(map[int32]int64)
	for _, r := range ranges {
		last, err := t.Cluster.Last(ctx, r, func(*kgo.Record) bool { return true })
		if cluster.UnlessDeleted(err) != nil { // processors delete only what they have handled
			return nil, err
		}
		if last != nil {
			next[r.Partition] = last.Offset + 1
		}
	}
	return next, nil
}
