// Package erase removes videos and viewers from the topics and the stores.
//
// A video's tombstones go to the changelog and to the topics of counts in one transaction, under the transactional id
// of the COUNT task that owns the video. That fences the task, which restarts and reads the tombstones.
//
// Compaction removes tombstones after a while, so a store that was offline could miss them. The transaction therefore
// raises Imports.Steps in the task's position, which stays. A store that finds another number there after a gap in the
// offsets is restored from nothing.
//
// The command fences a task for each 500 videos, and first writes a barrier, which opens its transaction. The fenced
// task waits up to ten seconds for that. Kafka gives readers no order across topics, so each tombstone's header
// erased-until states the instant up to which likes are erased.
package erase

import (
	"context"
	"slices"
	"time"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
)

// Erasure is what was erased in a repartition partition.
type Erasure struct {
	Partition int32    `json:"partition"`
	Videos    []string `json:"videos"`
	// Until is the end of the last pane that was erased. The new totals include only
	// the likes since then.
	Until time.Time `json:"until"`
	// Unknown lists the videos that have neither counts nor pairs, and were never erased.
	Unknown []string `json:"unknown,omitempty"`
}

// Videos removes the pairs of videos, and their counts from the topics of counts, the changelog and the stores. First
// it waits until all likes so far are in final counts, so that none of these likes escapes the erasure.
// It calls the function "done" after each partition. If Videos was interrupted, it can safely be called again.
func Videos(ctx context.Context, c *cluster.Cluster, videos []string, done func(Erasure)) error {
	if _, err := c.Owners(ctx); err != nil { // before any video is closed
		return err
	}
	t, err := viewers.FindInUse(ctx, c)
	if err != nil {
		return err
	}
	if t == nil {
		return eraseCounts(ctx, c, videos, done)
	}
	return eraseWithPairs(ctx, c, t, videos, done)
}

// MostWithin returns how many videos [Videos] erases within four times [cluster.Config.FinalWithin] of the processors.
// Each wait for final counts takes up to two of these.
func MostWithin(ctx context.Context, c *cluster.Cluster) (int, error) {
	t, err := viewers.FindInUse(ctx, c)
	if t != nil || err != nil {
		return 2 * maxErase, err
	}
	const takeOver = takeOverRest + 2*time.Second
	return maxTakeOver * int(2*c.Noted(ctx).FinalWithin()/takeOver), nil
}

func eraseWithPairs(
	ctx context.Context, c *cluster.Cluster, t *viewers.Topics, videos []string, done func(Erasure),
) error {
	videos = slices.Compact(slices.Sorted(slices.Values(videos)))
	// What an interrupted call has left closed comes first. Otherwise repeated interruptions could use up all room.
	if s, err := t.State(ctx); err == nil { // withoutPairs reports an error
		videos = closedFirst(videos, s.Closed())
	}
	for some := range slices.Chunk(videos, maxErase) {
		err := withoutPairs(ctx, t, some, func(paired map[string]bool) error {
			if err := c.AwaitSums(ctx); err != nil {
				return err
			}
			return eraseCounts(ctx, c, some, func(e Erasure) {
				for _, v := range e.Unknown {
					if paired[v] {
						e.Videos = append(e.Videos, v)
					}
				}
				e.Unknown = slices.DeleteFunc(e.Unknown, func(v string) bool { return paired[v] })
				done(e)
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// closedFirst moves the videos that are in the sorted list closed to the front.
func closedFirst(videos, closed []string) []string {
	var first, rest []string
	for _, v := range videos {
		if _, is := slices.BinarySearch(closed, v); is {
			first = append(first, v)
		} else {
			rest = append(rest, v)
		}
	}
	return append(first, rest...)
}
