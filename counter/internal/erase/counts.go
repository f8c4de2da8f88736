package erase

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

func eraseCounts(ctx context.Context, c *cluster.Cluster, videos []string, done func(Erasure)) error {
	owners, err := c.Owners(ctx)
	if err != nil {
		return err
	}
	ends, err := c.List.Topics(ctx, c.Topics.Aggregations[:]...)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	byOwner := make(map[int32][]string)
	for _, v := range slices.Compact(slices.Sorted(slices.Values(videos))) {
		p := int32(likes.Partition([]byte(v), owners))
		byOwner[p] = append(byOwner[p], v)
	}
	soFar, err := c.LikesSoFar(ctx)
	if err != nil {
		return err
	}
	for p := range int32(owners) {
		if len(byOwner[p]) == 0 {
			continue
		}
		erasure, err := eraseIn(ctx, c, p, byOwner[p], soFar, ends)
		if err != nil {
			return err
		}
		done(erasure)
	}
	return nil
}

// eraseIn erases videos of one repartition partition.
func eraseIn(
	ctx context.Context, c *cluster.Cluster, p int32, videos []string,
	soFar *cluster.LikesSoFar, finals kadm.TopicDetails,
) (Erasure, error) {
	e := Erasure{Partition: p}
	pos, err := c.AwaitPublished(ctx, p, soFar)
	if err != nil {
		return e, err
	}
	if e.Unknown, err = unknown(ctx, c, p, videos); err != nil {
		return e, err
	}
	e.Videos = slices.DeleteFunc(videos, func(v string) bool {
		_, isUnknown := slices.BinarySearch(e.Unknown, v)
		return isUnknown
	})
	if len(e.Videos) > 0 {
		if pos, err = takeOverFor(ctx, c, p, e.Videos, finals); err != nil {
			return e, err
		}
	}
	e.Until = pos.Published.Start(pos.Pane)
	return e, nil
}

const (
	// maxTakeOver is the most videos in one transaction. Their tombstones take at most 420 kB, so a link of 1 Mbit/s
	// carries them in a third of the time for which COUNT waits.
	maxTakeOver = 500
	// takeOverRest lets COUNT publish between two transactions, once it has resumed.
	takeOverRest = 2 * time.Second
)

// takeOverFor writes the tombstones of videos in the place of a partition's task, and returns the last position.
func takeOverFor(
	ctx context.Context, c *cluster.Cluster, p int32, videos []string, finals kadm.TopicDetails,
) (pos *window.Position, _ error) {
	positions, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	imports := window.UnfinishedImports(positions)
	if len(imports) > 0 && int(p) < len(positions) && positions[p] != nil { // refuse before a part is erased
		if _, err := spare(c, p, *positions[p], imports, videos); err != nil {
			return nil, err
		}
	}
	for some := range slices.Chunk(videos, maxTakeOver) {
		if pos != nil {
			if err := c.AwaitResumed(ctx, p); err != nil {
				return nil, err
			}
			if !wait.Sleep(ctx, takeOverRest) {
				return nil, ctx.Err()
			}
		}
		err := c.TakeOver(ctx, p, func() (_ []*kgo.Record, err error) {
			if pos, err = c.Position(ctx, p); err == nil && pos == nil {
				err = errors.New(`the changelog has no record of what was published: "counter status" shows the reason`)
			}
			if err != nil {
				return nil, fmt.Errorf("read the checkpoint again: %w", err)
			}
			spared, err := spare(c, p, *pos, imports, some)
			return append(tombstones(c, p, some, pos, finals), spared...), err
		})
		if err != nil {
			return nil, err
		}
	}
	return pos, nil
}

// unknown returns, in order, the videos of a partition that have no record in the changelog, nor among the running
// counts. A tombstone counts as a record, so that an interrupted erasure can be repeated.
func unknown(ctx context.Context, c *cluster.Cluster, partition int32, videos []string) ([]string, error) {
	missing := make(map[string]bool, len(videos))
	for _, v := range videos {
		missing[v] = true
	}
	for _, topic := range []string{c.Topics.Changelog, c.Topics.Live} {
		r, err := c.Books().RangeCutShort(ctx, topic, partition)
		if err == nil {
			_, err = c.Last(ctx, r, func(rec *kgo.Record) bool {
				delete(missing, string(rec.Key))
				return len(missing) == 0
			})
		}
		if err != nil || len(missing) == 0 {
			return nil, err
		}
	}
	return slices.Sorted(maps.Keys(missing)), nil
}

// tombstones returns the records that erase videos of a repartition partition.
func tombstones(
	c *cluster.Cluster, partition int32, videos []string, pos *window.Position, finals kadm.TopicDetails,
) []*kgo.Record {
	var records []*kgo.Record
	add := func(topic string, partition int32, r *kgo.Record) {
		r.Topic, r.Partition = topic, partition
		records = append(records, r)
	}
	for _, v := range videos {
		until := pos.Unpublished([]byte(v)).Start(pos.Pane)
		add(c.Topics.Changelog, partition, schema.Tombstone(v, until))
		add(c.Topics.Live, partition, schema.Tombstone(v, until))
		for _, topic := range c.Topics.Aggregations {
			to := int32(likes.Partition([]byte(v), len(finals[topic].Partitions)))
			add(topic, to, schema.Tombstone(v, until))
		}
	}
	add(c.Topics.Changelog, partition, schema.ErasedMarker())
	return records
}

// maxSpared bounds the erased videos that a position lists for unfinished imports.
const maxSpared = 2000

// spare returns a position that keeps unfinished imports from reviving erased videos. Its new step also ends any
// correction that was worked out from their old totals.
func spare(
	c *cluster.Cluster, p int32, pos window.Position, imports []window.ImportID, videos []string,
) ([]*kgo.Record, error) {
	var spared []window.Receipt
	for _, id := range imports {
		for _, v := range videos {
			spared = append(spared, window.Receipt{Import: id, Through: v})
		}
	}
	pos.Imports, spared = pos.Imports.With(spared...), nil
	for _, r := range pos.Imports.Receipts {
		if r.Partitions == 0 && slices.Contains(imports, r.Import) {
			spared = append(spared, r)
		}
	}
	if len(spared) > maxSpared {
		return nil, fmt.Errorf("at most %d videos of a partition can be erased while an import is unfinished: "+
			"run that import again first, or end it with counter import --abandon", maxSpared)
	}
	return []*kgo.Record{
		{Topic: c.Topics.Changelog, Partition: p, Key: []byte(window.PositionKey), Value: pos.Append(nil)},
	}, nil
}
