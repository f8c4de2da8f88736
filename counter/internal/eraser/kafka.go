package eraser

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/merge"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/erasures"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/window"
)

// Group returns the consumer group that elects the eraser.
func Group(c *cluster.Config) string { return c.Group + "-eraser" }

// Patience returns how long after [Queue.Stalled] a round must have ended, given the processors' settings. It allows
// for two rests, and two rounds of the size [erase.MostWithin], of which the first fails.
func Patience(c *cluster.Config) time.Duration { return 2 * (c.EraserInterval + 4*c.FinalWithin()) }

// ErrNoTopic is the error if the topic of erasures does not exist, or this user may not see it.
var ErrNoTopic = errors.New("there is no topic of erasures")

// Read returns the requests that wait.
func Read(ctx context.Context, c *cluster.Cluster) (*Queue, error) { return (&kafka{c: c}).read(ctx) }

// kafka is the [site] of a real fleet.
type kafka struct {
	c *cluster.Cluster

	// The last queue that was read, and from where.
	queue  *Queue
	id     kadm.TopicID
	ranges []reader.Range
}

// find describes the topic of erasures.
func find(ctx context.Context, c *cluster.Cluster) (kadm.TopicDetail, error) {
	name := c.Topics.Erasures
	listed, err := c.List.Topics(ctx, name)
	err = cmp.Or(err, listed[name].Err)
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.TopicAuthorizationFailed):
		return kadm.TopicDetail{}, fmt.Errorf("%w: %w", ErrNoTopic, err)
	case err != nil:
		return kadm.TopicDetail{}, fmt.Errorf("list topic %s: %w", name, err)
	}
	return listed[name], nil
}

// ensureTopic creates the topic of erasures, unless it exists. It gets as many copies as the ingestion topic.
func ensureTopic(ctx context.Context, c *cluster.Cluster, log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	if _, err := find(ctx, c.Hasty); !errors.Is(err, ErrNoTopic) {
		return err
	}
	ingestion := c.Topics.Ingestion
	listed, err := c.List.Topics(ctx, ingestion)
	if err := cmp.Or(err, listed.Error()); err != nil {
		return fmt.Errorf("list topic %s: %w: start a processor, which creates it", ingestion, err)
	}
	t := schema.Erasures(c.Topics, len(listed[ingestion].Partitions[0].Replicas))
	_, err = t.Create(ctx, c.Admin, log)
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return fmt.Errorf("%w: see docs/reference/permissions.md", err)
	}
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return err
	}
	_, err = find(ctx, c)
	return err
}

func (k *kafka) read(ctx context.Context) (*Queue, error) {
	topic, err := find(ctx, k.c)
	if err != nil {
		return nil, err
	}
	// The eraser reads again soon, and must not wait for what a stranger hides.
	ranges, err := k.c.RangesCutShort(ctx, topic.Topic, len(topic.Partitions))
	if err != nil {
		return nil, err
	}
	if k.queue != nil && topic.ID == k.id && reflect.DeepEqual(ranges, k.ranges) {
		return k.queue, nil
	}
	var starts []int64
	for _, r := range ranges {
		starts = append(starts, r.From)
	}
	q := newQueue(starts...)
	for _, r := range ranges {
		if err := k.c.ReadKept(ctx, r, q.add); err != nil {
			return nil, err
		}
	}
	k.queue, k.id, k.ranges = q, topic.ID, ranges
	return q, nil
}

func (k *kafka) layout(ctx context.Context) (string, error) {
	c := k.c
	listed, err := c.List.Topics(ctx, c.Topics.Changelog)
	if err != nil {
		return "", fmt.Errorf("list topic %s: %w", c.Topics.Changelog, err)
	}
	positions, err := c.Positions(ctx)
	if err != nil {
		return "", err
	}
	if err := cmp.Or(parcels.Running(ctx, c), Unfinished(positions, c.Place)); err != nil {
		return "", err
	}
	return listed[c.Topics.Changelog].ID.String(), checkViewers(ctx, c)
}

// Unfinished returns an error if COUNT's positions show a command whose rest could bring erased videos back.
func Unfinished(positions []*window.Position, at cluster.Place) error {
	merges := merge.Unfinished(positions, at)
	switch {
	case parcels.LastEntry(positions).Restoring():
		return errors.New(parcels.RestoreUnfinished + ": " + parcels.RestoreRemedy)
	case len(merges) > 0:
		return errors.New(merges[0].String())
	case len(parcels.Unfinished(positions)) > 0:
		return errors.New("an import or a restore has added only a part of its totals: " +
			"unless it is still running, run it again with the same file, or end it with counter import --abandon")
	}
	return nil
}

// checkViewers returns an error if an import of pairs is unfinished, or nobody can remove pairs.
func checkViewers(ctx context.Context, c *cluster.Cluster) error {
	t, err := viewers.FindInUse(ctx, c)
	if t == nil {
		return err
	}
	positions, err := t.Positions(ctx)
	if err != nil || slices.Contains(positions, nil) { // erase.Videos judges topics that VIEWER has never used
		return err
	}
	s := viewers.State(positions)
	if s.Pairs() > 0 || len(s.Closed()) > 0 {
		err = t.Running(ctx)
	}
	return cmp.Or(err, s.NoImport())
}

func (k *kafka) room(ctx context.Context) (int, error) { return erase.MostWithin(ctx, k.c) }

func (k *kafka) erase(ctx context.Context, videos []string) error {
	return erase.Videos(ctx, k.c, videos, func(erase.Erasure) {})
}

func (k *kafka) mark(ctx context.Context, through map[int32]string) error {
	topic := k.c.Topics.Erasures
	var records []*kgo.Record
	for p, request := range through {
		key, value := erasures.Mark(request)
		records = append(records, &kgo.Record{Topic: topic, Partition: p, Key: key, Value: value})
	}
	return k.c.Produce(ctx, topic, records)
}

func (k *kafka) delete(ctx context.Context, before map[int32]int64) error {
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	topic, err := find(ctx, k.c)
	if err != nil || topic.ID != k.id { // in a new topic, the offsets would name other requests
		return err
	}
	offsets := make(kadm.Offsets)
	for p, offset := range before {
		offsets.AddOffset(topic.Topic, p, offset, -1)
	}
	deleted, err := k.c.Admin.DeleteRecords(ctx, offsets)
	if err := cmp.Or(err, deleted.Error()); err != nil {
		return fmt.Errorf("delete records of %s: %w", topic.Topic, err)
	}
	return nil
}
