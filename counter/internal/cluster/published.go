package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// LikesSoFar describes the likes that Kafka has at one moment.
type LikesSoFar struct {
	// Newest is the latest timestamp of any like, or the current time if the topic is empty. It is zero if the brokers
	// cannot tell.
	Newest time.Time
	topic  window.TopicID // the ingestion topic
	ends   kadm.ListedOffsets
}

// LikesSoFar asks Kafka for the time of the newest like, since the clock of this machine
// may be wrong.
func (c *Cluster) LikesSoFar(ctx context.Context) (*LikesSoFar, error) {
	topic := c.Topics.Ingestion
	listed, err := c.List.Topics(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	newest, err := c.newestTime(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("find the newest like: %w", err)
	}
	// Not the last stable offsets: acknowledged likes may lie behind an open transaction of VIEWER.
	ends, err := c.List.End(ctx, topic)
	if err == nil {
		err = ends.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	return &LikesSoFar{Newest: newest, topic: window.TopicID(listed[topic].ID), ends: ends}, nil
}

func (c *Cluster) newestTime(ctx context.Context, topic string) (time.Time, error) {
	if offered, err := c.Offer(ctx); err != nil || !offered.HasNewestTime() {
		return time.Time{}, err
	}
	times, err := kclient.CheckedOffsets(c.List.Newest(ctx, topic))
	if features.MayRefuse(err) {
		return time.Time{}, nil
	}
	newest := int64(-1) // the timestamp that Kafka reports for an empty partition
	times.Each(func(o kadm.ListedOffset) { newest = max(newest, o.Timestamp) })
	if newest < 0 {
		return time.Now(), err
	}
	return time.UnixMilli(newest), nil
}

// published reports whether a repartition partition has published final counts for all of
// its likes in l. The argument is the position of that partition.
func (l *LikesSoFar) published(pos *window.Position) bool {
	if !l.Newest.IsZero() && pos.Published > likes.PaneOf(l.Newest.UnixMilli(), pos.Pane) {
		return true
	}
	// If a producer's clock is wrong, the newest like may have a time in the future. Such
	// a like is counted in the pane in which it arrived, so compare offsets instead of times.
	// Offsets also serve if the time is not known.
	published := true
	l.ends.Each(func(end kadm.ListedOffset) {
		if int(end.Partition) >= len(pos.At.Ingestion) {
			published = false
			return
		}
		at := pos.At.Ingestion[end.Partition]
		published = published && at.Known && at.Origin.In(l.topic) && at.Next-at.Origin.Base >= end.Offset
	})
	return published
}

// OverdueAfter is how long a window's final counts may be delayed before that is a problem. It allows for the few
// seconds that a takeover needs after a crash.
const OverdueAfter = 15 * time.Second

// Errors of waiting for COUNT.
var (
	ErrOverdue    = errors.New(`the newest likes were not published in time: "counter status" shows the reason`)
	ErrIncomplete = errors.New("the changelog is being rebuilt: wait until a processor logs that it is complete")
)

// AwaitPublished waits until a repartition partition has published the likes that soFar describes,
// and returns the partition's position. It takes the length of a pane from that position, because
// the operator's COUNTER_PANE may differ from the value that the processors use.
func (c *Cluster) AwaitPublished(ctx context.Context, partition int32, soFar *LikesSoFar) (*window.Position, error) {
	began := time.Now()
	noted := sync.OnceValue(func() *Config { return c.Noted(ctx) }) // a short wait does not need it
	for {
		pane := c.Pane
		pos, err := c.Position(ctx, partition)
		if pos != nil {
			pane = pos.Pane
		}
		switch {
		case err != nil:
			return nil, err
		case pos != nil && pos.Incomplete():
			return nil, fmt.Errorf("%s/%d: %w", c.Topics.Changelog, partition, ErrIncomplete)
		case pos != nil && soFar.published(pos):
			return pos, nil
		// The timeout allows for two panes, because one commit can have likes of two panes. The offsets
		// in the position advance past such a commit only when both panes are published.
		case time.Since(began) > Patience && time.Since(began) > 2*pane+noted().Grace+noted().IdleAfter+OverdueAfter:
			return nil, ErrOverdue
		}
		if !wait.Sleep(ctx, min(pane/10, time.Second)) {
			return nil, ctx.Err()
		}
	}
}

// AwaitSums waits until the sums that VIEWER has committed are not hidden behind another task's transaction.
func (c *Cluster) AwaitSums(ctx context.Context) error {
	_, err := c.Books().AwaitTransactions(ctx, c.Topics.Ingestion)
	return err
}
