package count

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/procedure"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// deleteUnused deletes stores that have been unused for long enough. It deletes
// nothing while this process is outside its groups: after an outage, the process may
// get its partitions back. If it still has their stores then, it need not restore them.
//
// A store is deleted only if another processor has published counts of its partition since the
// store was last used. If the partition's new leader has published nothing, the reason may be a damaged
// changelog. In that case, this store may be the only copy of the totals.
func (s *stage) deleteUnused(ctx context.Context, joined bool) {
	expired := s.stores.Expired(joined)
	if len(expired) == 0 {
		return
	}
	s.Background(func() {
		ctx, cancel := context.WithTimeout(ctx, every.UnusedCheck)
		defer cancel()
		for p, since := range expired {
			// "counter resize" may have removed partition p, and moved its counts to the remaining partitions.
			// In that case, the modulo selects one of the remaining partitions, whose position is checked instead.
			last, found, err := s.LastPosition(ctx, p%int32(s.RepartitionPartitions))
			had := likes.PaneOf(since.Add(-s.Grace).UnixMilli(), s.Pane) // the store has no later pane
			if err == nil && found && !last.Incomplete() && last.Published > had {
				if err := s.stores.Delete(p, s.discard); err != nil {
					s.Log.Warn("cannot delete unused store", "partition", p, "err", err)
				}
			}
		}
	})
}

// inputs returns how far a position has the likes of each ingestion partition.
func (t *countTask) inputs(pos *window.Position) (all []task.Input) {
	topic := t.Topics.Ingestion
	for p, at := range pos.At.Ingestion {
		if at.Known && at.Origin.Topic == t.TopicID(topic) && p < t.TopicSet.Summed() && at.Watermark > 0 {
			all = append(all, task.Input{
				Topic: topic, Partition: int32(p),
				Next: at.Next - at.Origin.Base, Epoch: at.Origin.Epoch,
				Until: time.UnixMilli(at.Watermark).Add(t.Grace),
			})
		}
	}
	return all
}

// storeFaults are the reasons why a store cannot be used to repair a changelog that has lost counts.
type storeFaults struct {
	// partial reports that the store was only partly brought up to date. Such a store was
	// filled from an incomplete changelog, or has newer counts than its position shows.
	partial bool
	// foreign reports that the store has a video of another partition. This field is valid
	// only if the field partial is false.
	foreign bool
}

// inspect reads all videos of a store once, and returns the store's faults.
func (t *countTask) inspect(ctx context.Context, store state.Store, pos *window.Position) (storeFaults, error) {
	faults := storeFaults{partial: pos.Incomplete()}
	for after, more := "", true; more && !faults.partial; {
		if err := ctx.Err(); err != nil {
			return faults, err
		}
		page, err := store.List(after, restoreBatch)
		if err != nil {
			return faults, err
		}
		more = len(page) == restoreBatch
		for i := range page {
			after = page[i].ID
			id, last := []byte(after), page[i].Video.Last()
			faults.partial = faults.partial || last != likes.Never && last >= pos.Unpublished(id)
			faults.foreign = faults.foreign || likes.Partition(id, t.RepartitionPartitions) != int(t.Partition)
		}
	}
	return faults, nil
}

// checkOwner checks that the number of partitions has not changed since a store was filled. A change
// means that the topics were created again with a different number. Videos then belong to different
// partitions, and some totals would never be found. So checkOwner returns an error that ends the process.
func (t *countTask) checkOwner(pos *window.Position, faults storeFaults) error {
	remedy := procedure.RestorePartitions.With(t.Deleting(t.Topics.Repartition, t.Topics.Changelog))
	// If the new number of partitions is a divisor of the old number, the videos in the stores of the remaining
	// partitions do not move. Then only two things reveal the change: the stores of partitions
	// that no longer exist, and the marker file of the old changelog (see markerPrefix).
	for _, p := range t.stage.stores.All() {
		if int(p) >= t.RepartitionPartitions {
			return health.Stopf("%s has lost counts and has only %d partitions, but this processor has the store count-%d: if counter resize has removed that partition, move the folder count-%[3]d out of COUNTER_DATA_DIR; otherwise %s",
				t.Topics.Changelog, t.RepartitionPartitions, p, remedy)
		}
	}
	changed, err := t.stage.hadOtherPartitions(pos.To)
	if err != nil || !changed && !faults.foreign {
		return err
	}
	return health.Stopf("the store count-%d was filled when %s had a different number of partitions than the present %d: %s",
		t.Partition, t.Topics.Repartition, t.RepartitionPartitions, remedy)
}

// checkReplay checks that Kafka still has all likes that came after the position of an outdated
// store. If some are gone, checkReplay returns an error that ends the process. If the task went on, the totals
// would lack these likes, and a processor whose newer store still has them would later wipe that store.
func (t *countTask) checkReplay(ctx context.Context, pos *window.Position) error {
	topics := t.Topics
	reached, enough, err := t.replayable(ctx, pos)
	if err != nil || enough {
		return err
	}
	starts, err := t.stage.startOffsets(ctx, topics.Ingestion)
	if err != nil {
		return err
	}
	for p, start := range starts[topics.Ingestion] {
		next, same := int64(0), true
		if int(p) < len(reached.Ingestion) && reached.Ingestion[p].Known {
			at := reached.Ingestion[p]
			next, same = at.Next-at.Origin.Base, at.Origin.In(t.TopicID(topics.Ingestion))
		}
		if !same || next < start.Offset {
			return health.Stopf("%s/%d has lost its position or its end, and the store count-%[2]d is outdated: to keep all counts, start the processor that led the partition last; if its folder is lost, %s",
				topics.Changelog, t.Partition, procedure.RebuildTopics.With(t.Deleting(topics.Aggregations[:]...)))
		}
	}
	return nil
}

// replayable returns how far a replay from pos would get, given the current records of the repartition partition.
// It also reports whether the replay would get far enough to rebuild all final counts in pos.Written.
func (t *countTask) replayable(
	ctx context.Context, pos *window.Position,
) (reached window.Progress, enough bool, err error) {
	topic, last := t.Topics.Repartition, likes.Never
	reached = window.Progress{Ingestion: slices.Clone(pos.At.Ingestion), Frontier: pos.At.Frontier}
	if pos.From != t.TopicID(topic) {
		return reached, false, nil
	}
	for _, written := range pos.Written {
		if written.Video != "" {
			last = max(last, written.Pane)
		}
	}
	errEnough := errors.New("reading of the repartition topic stopped on purpose: no more records are needed")
	err = t.Kafka.ReadCommitted(ctx, topic, t.Partition, pos.Replay, func(r *kgo.Record) error {
		if b, err := window.ParseBatch(r.Value); err == nil && !r.Attrs.IsControl() && b.For(pos.From) {
			_ = reached.Fold(&b) // a batch that follows a gap changes nothing, as in a replay
		}
		if reached.Frontier > last {
			return errEnough
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		return reached, true, nil
	}
	return reached, false, err
}

// markerPrefix returns the first part of the file name of a changelog's marker. A marker is an empty
// file beside the stores. Its name ends with the number of partitions with which the changelog was used.
// The name also includes the changelog's topic id. So if a processor starts with a new changelog and a wrong
// number of partitions, it writes a second marker, and the old marker still shows the right number.
func markerPrefix(changelog window.TopicID) string {
	return fmt.Sprintf("changelog-%x-partitions-", changelog)
}

// markPartitions writes the marker of the present changelog. Counting does not depend
// on the marker, so a failure is only logged.
func (s *stage) markPartitions() {
	if s.DataDir == "" {
		return
	}
	name := markerPrefix(s.TopicID(s.Topics.Changelog)) + strconv.Itoa(s.RepartitionPartitions)
	if err := os.WriteFile(filepath.Join(s.DataDir, name), nil, 0o644); err != nil {
		s.Log.Warn("cannot record the number of partitions beside the stores", "err", err)
	}
}

// hadOtherPartitions reports whether a changelog was used with a different number of partitions.
// It returns true if the changelog has at least one marker, but no marker with the present number.
func (s *stage) hadOtherPartitions(changelog window.TopicID) (bool, error) {
	if s.DataDir == "" {
		return false, nil
	}
	files, err := os.ReadDir(s.DataDir)
	if err != nil {
		return false, fmt.Errorf("look for the changelog's number of partitions: %w", err)
	}
	other := false
	for _, f := range files {
		n, found := strings.CutPrefix(f.Name(), markerPrefix(changelog))
		if found && n == strconv.Itoa(s.RepartitionPartitions) {
			return false, nil
		}
		other = other || found
	}
	return other, nil
}
