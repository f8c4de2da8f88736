package adopt

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// planLikes decides where processors go on in the ingestion topic, and checks that it has the likes
// that the changelog lacks.
func (c *copies) planLikes(ctx context.Context) error {
	topic := c.Topics.Ingestion
	offsets, err := c.after(ctx, topic, c.since)
	if err != nil {
		return err
	}
	next := make([]int64, c.partitions(topic))
	var found likesFound
	for p := range int32(len(next)) {
		end := c.plan.ends[topic][p].Offset
		next[p] = min(offsets[p].Offset, end)
		c.plan.Likes += end - next[p]
		if err := c.readLikes(ctx, p, next[p], &found); err != nil {
			return err
		}
	}
	if c.hasOriginalLikes() {
		// The offsets in the positions are valid, so processors go on as after any loss of the changelog's end.
		if c.originalsExpired() {
			c.riskExpired()
			c.checkAhead()
		}
		return nil
	}
	if c.plan.Restamped = found.restamped && !c.plan.From.IsZero(); c.plan.Restamped {
		c.plan.riskf("the likes in %s are stamped with the time of copying, so some may be counted twice, or not at all: copy them again, to a topic with message.timestamp.type=CreateTime", topic)
	}
	if found.disordered > 0 {
		c.plan.riskf("%s out of order in %s, because records came late or were copied twice, and each may be counted twice, or not at all: if the original is left, copy it again with the shipped configuration",
			terminal.Count(found.disordered, "record[s] [is|are]"), topic)
	}
	c.checkAhead()
	c.restart(next)
	return c.checkExpired(ctx, next)
}

// logAppendTime is the type of a timestamp that the broker has set.
const logAppendTime = 1

// likesFound is what is wrong with the likes that are read again.
type likesFound struct {
	restamped  bool
	disordered int64
}

// readLikes reads the likes that processors will read again, and subtracts those that are in final counts from
// [copiedOwner.ahead].
func (c *copies) readLikes(ctx context.Context, p int32, next int64, found *likesFound) error {
	var newest time.Time
	// Begin one record earlier, which is a copy even if all later ones are new likes.
	return c.read(ctx, c.Topics.Ingestion, p, next-1, func(rec *kgo.Record) {
		found.restamped = found.restamped || newest.IsZero() && rec.Attrs.TimestampType() == logAppendTime
		if rec.Timestamp.After(newest) {
			newest = rec.Timestamp
		}
		n, clicked := amount(rec)
		if rec.Offset < next || n == 0 {
			return
		}
		pane := likes.PaneOf(clicked, c.pane)
		if max(newest.Sub(rec.Timestamp), newest.Sub((pane+1).Start(c.pane))) > c.Grace {
			found.disordered++
		}
		o, at := c.ownerOf(rec.Value), place{pane, string(rec.Value)}
		if o.inTotals(at) {
			return
		}
		c.expectFinals(o, rec.Value, at.pane)
		if last := o.finals[0]; !last[likes.Partition(rec.Value, len(last))].before(at) {
			o.ahead -= n
		}
	})
}

// amount returns how many likes or unlikes a record stands for, or 0 if it is malformed or counts in no
// window, and the time that chooses their pane.
func amount(rec *kgo.Record) (n, at int64) {
	var h likes.Headers
	for _, header := range rec.Headers {
		if h.Add(header.Key, header.Value) != nil {
			return 0, 0
		}
	}
	if likes.CheckVideoID(rec.Value) != nil || !h.Kind.InWindows() {
		return 0, 0
	}
	return max(h.Likes(), -h.Likes()), h.Time(rec.Timestamp.UnixMilli())
}

// checkAhead reports likes that only the final counts have. A like that was sent twice hides one of them.
func (c *copies) checkAhead() {
	lost := int64(0)
	for _, o := range c.owners {
		lost += max(o.ahead, 0)
	}
	if t := c.Topics; lost > 0 {
		c.plan.riskf("at least %s in final counts, but neither in %s nor in %s, so totals will fall below those that were published: copy the rest of either topic, or restore a newer backup",
			terminal.Count(lost, "like[s] [is|are]"), t.Changelog, t.Ingestion)
	}
}

// hasOriginalLikes reports whether the ingestion topic is the one that the positions were written for,
// as it is if only a backup of the changelog was restored.
func (c *copies) hasOriginalLikes() bool {
	known := false
	for _, o := range c.owners {
		for _, at := range o.pos.At.Ingestion {
			if !at.Known || at.Watermark == math.MaxInt64 { // the latter marks a partition that no longer exists
				continue
			}
			if known = true; at.Origin.Topic != c.id(c.Topics.Ingestion) {
				return false
			}
		}
	}
	return known
}

// originalsExpired reports whether a task needs likes that neither the repartition topic nor the original
// ingestion topic still has.
func (c *copies) originalsExpired() bool {
	t := c.Topics
	for q, o := range c.owners {
		if o.pos.From == c.id(t.Repartition) && o.pos.Replay >= c.starts[t.Repartition][int32(q)].Offset {
			continue
		}
		for p, start := range c.starts[t.Ingestion] {
			next := int64(0)
			if at := o.pos.At.Ingestion; int(p) < len(at) {
				next = at[p].Next - at[p].Origin.Base
			}
			if next < start.Offset {
				return true
			}
		}
	}
	return false
}

// checkExpired reports if the retention may have deleted likes of a copy that are not in the totals. That is
// ruled out for a partition that has an older like.
func (c *copies) checkExpired(ctx context.Context, next []int64) error {
	topic := c.Topics.Ingestion
	configs, err := c.Admin.DescribeTopicConfigs(ctx, topic)
	if err != nil {
		return fmt.Errorf("describe topic %s: %w", topic, err)
	}
	// A copy of a trimmed topic keeps all that it gets, but may have begun after the original was trimmed.
	have := retention.Of(configs, topic)
	keep, bounded := retention.Expires(have)
	if setting := cmp.Or(c.IngestionRetention, 24*time.Hour); !bounded {
		_, bounded = retention.Keeps(have, setting) // a longer age in the mark is the copy's, not the original's
		keep = setting
	}
	recent := have != "" && (!bounded || time.Since(c.since) < keep)
	for p, start := range c.starts[topic] {
		if !recent && next[p] == start.Offset && (start.Offset > 0 || !c.plan.From.IsZero()) {
			c.riskExpired()
			break
		}
	}
	return nil
}

func (c *copies) riskExpired() {
	c.plan.riskf("the totals in %s end at %s, and likes since then may have expired in %s, so totals would lack them: restore a newer backup", c.Topics.Changelog, c.since.UTC().Format(time.RFC3339), c.Topics.Ingestion)
}

// restart makes all tasks go on at the given offsets of a copied ingestion topic.
func (c *copies) restart(next []int64) {
	t := c.Topics
	// The new watermarks are earlier than all likes, so a like that is read again is not treated as late
	// and keeps its own pane. Processors need that pane to decide whether the like is already published.
	var at window.Progress
	id := window.Identity{Group: c.Group, Pane: c.pane, From: c.id(t.Ingestion), To: c.id(t.Repartition)}
	for p, next := range next {
		ingestion := window.IngestionPosition{
			Identity: id,
			// Base makes the chain of batches begin again at 1, not at 0. A chain that begins at 0 would mean
			// that there are no earlier likes, but the copied totals include earlier likes.
			Next: next, Base: 1 - next, Epoch: window.NoEpoch, Known: true,
			// Keys reaches back to offset 0, because a like that is read again may be a duplicate of any earlier like.
			Newest: c.since.UnixMilli() - 1, Keys: next,
		}
		progress := window.IngestionProgress{Known: true, Next: ingestion.Chain(), Origin: ingestion.Origin()}
		at.Ingestion = append(at.Ingestion, progress)
		c.write(t.Positions, int32(p), window.PositionKey, ingestion.Append(nil))
	}
	for q, o := range c.owners {
		o.pos.From, o.pos.Replay, o.pos.At = c.id(t.Repartition), c.plan.ends[t.Repartition][int32(q)].Offset, at
		end := max(o.pos.Published, 0)
		if o.pos.Cursor != "" {
			end++
		}
		if counted := end.Start(c.pane); counted.After(c.plan.counted) {
			c.plan.counted = counted
		}
	}
}
