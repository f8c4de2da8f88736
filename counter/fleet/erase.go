package fleet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/reader"
	"distributed-counter/likes"
	"distributed-counter/processor/schema"
	"distributed-counter/processor/window"
)

// Republish asks the processors to write the running counts of every video again.
// It writes one request for each repartition partition, and returns the number of
// requests that it has written.
func (f *Fleet) Republish(ctx context.Context) (partitions int, err error) {
	owners, err := f.owners(ctx)
	if err != nil {
		return 0, err
	}
	for p := range owners {
		if err := f.takeOver(ctx, int32(p), func() ([]*kgo.Record, error) {
			return []*kgo.Record{{Topic: f.cfg.Topics.Changelog, Partition: int32(p), Key: schema.ResendKey}}, nil
		}); err != nil {
			return p, err
		}
	}
	return owners, nil
}

// owners returns the number of repartition partitions in which counts are kept.
func (f *Fleet) owners(ctx context.Context) (int, error) {
	if err := f.ping(ctx); err != nil {
		return 0, err
	}
	listed, err := f.admin.ListTopics(ctx, f.names()...)
	if err != nil {
		return 0, fmt.Errorf("list topics: %w", err)
	}
	t := f.cfg.Topics
	resize, err := f.admin.ListTopics(ctx, t.Resize)
	if err != nil {
		return 0, fmt.Errorf("list topics: %w", err)
	}
	if resize[t.Resize].Err == nil {
		return 0, errors.New("the counts are being moved to another number of partitions: finish counter resize first")
	}
	if err := listed.Error(); err != nil { // the check for a resize comes first, because a resize deletes topics
		return 0, fmt.Errorf(`list topics: %w: "counter status" shows what is missing`, err)
	}
	return min(len(listed[t.Repartition].Partitions), len(listed[t.Changelog].Partitions)), nil
}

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

// Erase removes the pairs of videos, and their counts from the topics of counts, the changelog and the stores. First
// it waits until all likes so far are in final counts, so that none of these likes escapes the erasure.
// It calls the function "done" after each partition. If Erase was interrupted, it can safely be called again.
func (f *Fleet) Erase(ctx context.Context, videos []string, done func(Erasure)) error {
	if _, err := f.owners(ctx); err != nil { // before any video is closed
		return err
	}
	t, err := f.ViewerTopics(ctx)
	if err != nil {
		return err
	}
	if t == nil {
		return f.eraseCounts(ctx, videos, done)
	}
	return f.eraseWithPairs(ctx, t, videos, done)
}

func (f *Fleet) eraseCounts(ctx context.Context, videos []string, done func(Erasure)) error {
	owners, err := f.owners(ctx)
	if err != nil {
		return err
	}
	ends, err := f.admin.ListTopics(ctx, f.cfg.Topics.Aggregations[:]...)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	byOwner := make(map[int32][]string)
	for _, v := range slices.Compact(slices.Sorted(slices.Values(videos))) {
		p := int32(likes.Partition([]byte(v), owners))
		byOwner[p] = append(byOwner[p], v)
	}
	soFar, err := f.likesSoFar(ctx)
	if err != nil {
		return err
	}
	for p := range int32(owners) {
		if len(byOwner[p]) == 0 {
			continue
		}
		erasure, err := f.eraseIn(ctx, p, byOwner[p], soFar, ends)
		if err != nil {
			return err
		}
		done(erasure)
	}
	return nil
}

// eraseIn erases videos of one repartition partition.
func (f *Fleet) eraseIn(
	ctx context.Context, p int32, videos []string, soFar *likesSoFar, finals kadm.TopicDetails,
) (Erasure, error) {
	e := Erasure{Partition: p}
	pos, err := f.awaitPublished(ctx, p, soFar)
	if err != nil {
		return e, err
	}
	if e.Unknown, err = f.unknown(ctx, p, videos); err != nil {
		return e, err
	}
	e.Videos = slices.DeleteFunc(videos, func(v string) bool { return slices.Contains(e.Unknown, v) })
	if len(e.Videos) > 0 {
		var positions []*window.Position
		if positions, err = f.positions(ctx); err != nil {
			return e, err
		}
		err = f.takeOver(ctx, p, func() ([]*kgo.Record, error) {
			if pos, err = f.newestPosition(ctx, p); err == nil && pos == nil {
				err = errors.New(`the changelog has no record of what was published: "counter status" shows the reason`)
			}
			if err != nil {
				return nil, fmt.Errorf("read the position again: %w", err)
			}
			spared, err := f.spare(p, *pos, window.UnfinishedImports(positions), e.Videos)
			return append(f.tombstones(p, e.Videos, pos, finals), spared...), err
		})
	}
	if err == nil {
		e.Until = pos.Published.Start(pos.Pane)
	}
	return e, err
}

// unknown returns the videos of a partition that have no record in the changelog, nor among the running
// counts. A tombstone counts as a record, so that an interrupted erasure can be repeated.
func (f *Fleet) unknown(ctx context.Context, partition int32, videos []string) ([]string, error) {
	missing := make(map[string]bool, len(videos))
	for _, v := range videos {
		missing[v] = true
	}
	for _, topic := range []string{f.cfg.Topics.Changelog, f.cfg.Topics.Live} {
		s, err := f.listOffsets(ctx, topic)
		if err == nil {
			r := s.readable(topic, partition)
			_, err = reader.Last(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) bool {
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
func (f *Fleet) tombstones(
	partition int32, videos []string, pos *window.Position, finals kadm.TopicDetails,
) []*kgo.Record {
	var records []*kgo.Record
	add := func(topic string, partition int32, r *kgo.Record) {
		r.Topic, r.Partition = topic, partition
		records = append(records, r)
	}
	for _, v := range videos {
		until := pos.Unpublished([]byte(v)).Start(pos.Pane)
		add(f.cfg.Topics.Changelog, partition, schema.Tombstone(v, until))
		add(f.cfg.Topics.Live, partition, schema.Tombstone(v, until))
		for _, topic := range f.cfg.Topics.Aggregations {
			to := int32(likes.Partition([]byte(v), len(finals[topic].Partitions)))
			add(topic, to, schema.Tombstone(v, until))
		}
	}
	add(f.cfg.Topics.Changelog, partition, &kgo.Record{Key: schema.ErasedKey})
	return records
}
