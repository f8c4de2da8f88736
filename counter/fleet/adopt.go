package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/reader"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Adoption is a plan to continue counting in copies of the topics, for example in a mirrored
// cluster. A plan is needed because the copied likes do not keep their original offsets.
type Adoption struct {
	// From is the time from which counting continues. Processors reread the likes from that time on,
	// but skip any like that is already in a final count. From is zero if nothing was ever published.
	From time.Time `json:"from,omitzero"`
	// Likes is how many records of the ingestion topic are read again.
	Likes int64 `json:"likes"`
	// Restamped is true if the timestamp of each copied like is the time of copying, not the original
	// time. In that case, likes that came at about [Adoption.From] may be counted twice, or not at all.
	Restamped bool `json:"restamped"`

	records []*kgo.Record
}

// PlanAdoption returns what has to be done, or nil if processors can work with the
// topics as they are. It fails if an adoption is needed but processors are still running.
func (f *Fleet) PlanAdoption(ctx context.Context) (*Adoption, error) {
	owners, err := f.owners(ctx)
	if err != nil {
		return nil, err
	}
	listed, err := f.admin.ListTopics(ctx, f.names()...)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	changelog := listed[f.cfg.Topics.Changelog].ID
	positions, copied := make([]*window.Position, owners), false
	for q := range positions {
		if positions[q], err = f.lastPublished(ctx, int32(q)); err != nil {
			return nil, err
		}
		copied = copied || positions[q].To != window.TopicID(changelog)
	}
	if !copied {
		return nil, nil
	}
	if err := f.noProcessors(ctx); err != nil {
		return nil, err
	}
	return f.planAdoption(ctx, listed, positions)
}

// lastPublished returns the last position of a partition of the changelog. A copied changelog
// may end in the middle of a publication. In that case, lastPublished advances the position
// past the videos whose records were copied, so that these videos are treated as published.
func (f *Fleet) lastPublished(ctx context.Context, partition int32) (*window.Position, error) {
	pos, err := f.newestPosition(ctx, partition)
	if err != nil {
		return nil, err
	}
	topic := f.cfg.Topics.Changelog
	if pos == nil {
		return nil, fmt.Errorf("%s/%d has no position: was the whole topic copied?", topic, partition)
	}
	if pos.Incomplete() {
		return nil, errIncomplete
	}
	ends, err := f.admin.ListCommittedOffsets(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	r := reader.Range{Topic: topic, Partition: partition, To: ends[topic][partition].Offset}
	_, err = reader.Last(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) bool {
		if string(rec.Key) == positionKey {
			return true
		}
		if v, err := window.ParseVideo(rec.Value); err == nil && v.Newest >= pos.Unpublished(rec.Key) {
			pos.Published, pos.Cursor = v.Newest, string(rec.Key) // videos are written by pane, then by id
		}
		return false
	})
	return pos, err
}

// noProcessors returns an error if processors are running.
func (f *Fleet) noProcessors(ctx context.Context) error {
	groups, err := f.admin.DescribeGroups(ctx, f.cfg.Group, f.cfg.Group+"-count")
	if err != nil {
		return fmt.Errorf("describe groups: %w", err)
	}
	for _, g := range groups {
		if g.Err != nil && !errors.Is(g.Err, kerr.GroupIDNotFound) {
			return fmt.Errorf("describe group %s: %w", g.Group, g.Err)
		}
		if len(g.Members) > 0 {
			return fmt.Errorf("%d processors are running: stop them first", len(g.Members))
		}
	}
	return nil
}

func (f *Fleet) planAdoption(
	ctx context.Context, listed kadm.TopicDetails, positions []*window.Position,
) (*Adoption, error) {
	t := f.cfg.Topics
	if have, want := len(listed[t.Positions].Partitions), len(listed[t.Ingestion].Partitions); have < want {
		return nil, fmt.Errorf("topic %s has only %d partitions, but needs as many as topic %s, which has %d: start a processor, which adds what is missing, and try again", t.Positions, have, t.Ingestion, want)
	}
	first := slices.MinFunc(positions, func(a, b *window.Position) int { return cmp.Compare(a.Published, b.Published) })
	since := max(first.Published, 0).Start(first.Pane) // not f.cfg.Pane: processors may use another length
	offsets, err := f.admin.ListOffsetsAfterMilli(ctx, since.UnixMilli(), t.Ingestion)
	if err != nil {
		return nil, fmt.Errorf("find the likes since %v: %w", since, err)
	}
	ends, err := f.admin.ListEndOffsets(ctx, t.Ingestion, t.Repartition)
	if err != nil {
		return nil, fmt.Errorf("list offsets: %w", err)
	}
	configs, err := f.admin.DescribeTopicConfigs(ctx, t.Ingestion)
	if err != nil {
		return nil, fmt.Errorf("describe topic %s: %w", t.Ingestion, err)
	}
	plan := &Adoption{}
	if first.Published != likes.Never {
		plan.From = since
	}
	for _, c := range configs[0].Configs {
		plan.Restamped = plan.Restamped || c.Key == "message.timestamp.type" && c.MaybeValue() == "LogAppendTime"
	}
	// The new watermarks are earlier than all likes, so a like that is read again is not treated as late
	// and keeps its own pane. Processors need that pane to decide whether the like is already published.
	var at window.Progress
	for p := range int32(len(listed[t.Ingestion].Partitions)) {
		next := offsets[t.Ingestion][p].Offset
		plan.Likes += ends[t.Ingestion][p].Offset - next
		ingestion := window.IngestionPosition{
			Identity: window.Identity{
				Group: f.cfg.Group, Pane: first.Pane,
				From: window.TopicID(listed[t.Ingestion].ID), To: window.TopicID(listed[t.Repartition].ID),
			},
			// Base makes the chain of batches begin again at 1, not at 0. A chain that begins at 0 would mean
			// that there are no earlier likes, but the copied totals include earlier likes.
			Next: next, Base: 1 - next, Epoch: window.NoEpoch, Known: true,
			// Keys reaches back to offset 0, because a like that is read again may be a duplicate of any earlier like.
			Newest: since.UnixMilli() - 1, Keys: next,
		}
		progress := window.IngestionProgress{Known: true, Next: ingestion.Chain(), Origin: ingestion.Origin()}
		at.Ingestion = append(at.Ingestion, progress)
		plan.records = append(plan.records, &kgo.Record{
			Topic: t.Positions, Partition: p, Key: []byte(window.PositionKey), Value: ingestion.Append(nil),
		})
	}
	for q, pos := range positions {
		pos.Identity = window.Identity{
			Group: f.cfg.Group, Pane: pos.Pane, From: window.TopicID(listed[t.Repartition].ID),
			To: window.TopicID(listed[t.Changelog].ID),
		}
		pos.Replay, pos.At, pos.Running = ends[t.Repartition][int32(q)].Offset, at, window.TopicID{}
		plan.records = append(plan.records, &kgo.Record{
			Topic: t.Changelog, Partition: int32(q), Key: []byte(positionKey), Value: pos.Append(nil),
		})
	}
	return plan, nil
}

// Adopt carries out a plan, in one transaction.
func (f *Fleet) Adopt(ctx context.Context, plan *Adoption) error {
	return f.takeOver(ctx, 0, func() ([]*kgo.Record, error) { return plan.records, f.noProcessors(ctx) })
}
