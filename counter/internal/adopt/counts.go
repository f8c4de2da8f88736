package adopt

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// lookBack is how many records before the point of adoption are read in each partition of counts. It bounds
// the time of a failover, however long the topics are.
const lookBack = 200_000

// clocksAgree is how far the clocks of the processors and of this program may differ.
const clocksAgree = 10 * time.Minute

// place is where a count comes in the order of publication: by pane, then by video.
type place struct {
	pane  likes.Pane
	video string
}

var nowhere = place{pane: likes.Never}

func (a place) before(b place) bool { return a.pane < b.pane || a.pane == b.pane && a.video < b.video }

func placeOf(pos *window.Position) place { return place{pos.Published, pos.Cursor} }

// copiedOwner holds what the copies have of one COUNT task.
type copiedOwner struct {
	pos       window.Position // where the task will go on
	committed place           // the changelog's last position
	// beyond holds the furthest state of each video that has a record beyond the last position.
	beyond map[string]copiedVideo
	// finals holds the task's last final count, by window and partition of its topic.
	finals [len(likes.Windows)][]place
	// ahead is the number of likes and unlikes that are in final counts, but not in the changelog.
	ahead int64
	// holes is true if the changelog lacks a count although it has later ones.
	holes bool
}

type copiedVideo struct {
	pane     likes.Pane
	value    []byte
	replaced bool // an older state follows it in the changelog
}

// inTotals reports whether the changelog has the count at a place.
func (o *copiedOwner) inTotals(at place) bool { return !placeOf(&o.pos).before(at) }

// skips reports whether the task will leave out the final count at a place.
func (o *copiedOwner) skips(win int, at place) bool {
	last := o.pos.Written[win]
	return o.inTotals(at) || last.Video != "" && !(place{last.Pane, last.Video}).before(at)
}

func (c *copies) ownerOf(video []byte) *copiedOwner {
	return c.owners[likes.Partition(video, len(c.owners))]
}

// readChangelog finds out how far the totals of each partition reach.
func (c *copies) readChangelog(ctx context.Context) error {
	first := likes.Pane(math.MaxInt64)
	for q, o := range c.owners {
		if err := c.readTotals(ctx, int32(q), o); err != nil {
			return err
		}
		first = min(first, o.pos.Published)
	}
	if c.since = max(first, 0).Start(c.pane); first != likes.Never {
		c.plan.From = c.since
	}
	return nil
}

// readTotals moves a position past all counts that its changelog partition has. A copy has no transactions, so
// it may end in the middle of a publication. It may also have a publication that was aborted, or copied twice,
// and end before the repetition has come as far. Either way the furthest counts are right, because every
// attempt publishes the same counts in the same order.
func (c *copies) readTotals(ctx context.Context, q int32, o *copiedOwner) error {
	topic := c.Topics.Changelog
	r := reader.Range{Topic: topic, Partition: q, From: c.starts[topic][q].Offset, To: c.plan.ends[topic][q].Offset}
	last, err := c.Last(ctx, r, func(rec *kgo.Record) bool {
		pos, err := window.ParsePosition(rec.Value)
		if err != nil || string(rec.Key) != window.PositionKey || pos.Incomplete() {
			return false
		}
		o.pos = pos
		return true
	})
	if err != nil {
		return err
	}
	if last == nil {
		return c.notCopied(q)
	}
	o.committed, o.beyond = placeOf(&o.pos), make(map[string]copiedVideo)
	furthest, adopted := o.committed, false
	err = c.read(ctx, topic, q, last.Offset-lookBack, func(rec *kgo.Record) {
		id := string(rec.Key)
		if pos, err := window.ParsePosition(rec.Value); err == nil && id == window.PositionKey {
			adopted = adopted || pos.To == c.id(topic) && pos.Published != likes.Never
			return
		}
		if rec.Value == nil {
			delete(o.beyond, id) // erased
		}
		v, err := window.ParseVideo(rec.Value)
		if err != nil || likes.CheckVideoID(rec.Key) != nil || v.Last() == likes.Never {
			return
		}
		at := place{v.Last(), id}
		if had, ok := o.beyond[id]; ok && at.pane < had.pane {
			o.beyond[id] = copiedVideo{had.pane, had.value, true}
		} else if o.committed.before(at) {
			o.beyond[id] = copiedVideo{at.pane, slices.Clone(rec.Value), false}
		}
		if furthest.before(at) {
			furthest = at
		}
	})
	if adopted && o.pos.To != c.id(topic) {
		c.plan.riskf("%s/%d was in use here when more records were copied to it, so it may mix the totals of two fleets: stop the copying, and keep the processors' folders and the original topics", topic, q)
	}
	o.pos.Published, o.pos.Cursor = furthest.pane, furthest.video
	for _, id := range slices.Sorted(maps.Keys(o.beyond)) {
		if v := o.beyond[id]; v.replaced {
			c.write(topic, q, id, v.value)
		}
	}
	return err
}

// readFinals makes each task skip the final counts that are in their topics already.
func (c *copies) readFinals(ctx context.Context) error {
	for win, topic := range c.Topics.Aggregations {
		offsets, err := c.after(ctx, topic, c.since)
		if err != nil {
			return err
		}
		for p := range c.partitions(topic) {
			from := max(offsets[p].Offset-lookBack, c.starts[topic][p].Offset)
			if err := c.readFinalsOf(ctx, win, p, from); err != nil {
				return err
			}
		}
	}
	if slices.ContainsFunc(c.owners, func(o *copiedOwner) bool { return o.holes }) {
		c.plan.riskf("topic %s lacks totals that final counts prove, because the original was compacted ahead of the copying: copy the rest of it, or restore another backup", c.Topics.Changelog)
	}
	return nil
}

// readFinalsOf reads one partition of a window's topic, from an offset on.
func (c *copies) readFinalsOf(ctx context.Context, win int, p int32, from int64) error {
	for _, o := range c.owners {
		o.finals[win] = append(o.finals[win], nowhere)
	}
	w, first, newest := likes.Windows[win], likes.Never, make(map[string]likes.Pane)
	err := c.read(ctx, c.Topics.Aggregations[win], p, from, func(rec *kgo.Record) {
		f, err := likes.ParseFinal(rec.Value)
		if err != nil || f.Type != w.Name || string(f.Video) != string(rec.Key) ||
			f.End.Sub(f.Start) != time.Duration(w.Panes)*c.pane || time.Until(f.End) > clocksAgree {
			return // not from a processor
		}
		at := place{likes.PaneOf(f.End.UnixMilli(), c.pane) - 1, string(f.Video)}
		if pane, ok := newest[at.video]; ok && at.pane <= pane {
			c.plan.Repeated++
			return
		}
		if newest[at.video] = at.pane; first == likes.Never {
			first = at.pane
		}
		c.ownerOf(rec.Key).seeFinal(win, p, at, int64(f.Count+f.Unlikes))
	})
	judged := first + 1
	if from == 0 {
		judged = likes.Never
	} else if first == likes.Never {
		judged = likes.PaneOf(c.since.UnixMilli(), c.pane) // older final counts have expired
	}
	c.judged[win] = append(c.judged[win], judged)
	return err
}

// seeFinal notes a final count of n likes and unlikes in partition p of a window's topic.
func (o *copiedOwner) seeFinal(win int, p int32, at place, n int64) {
	if o.finals[win][p].before(at) {
		o.finals[win][p] = at
	}
	o.pos.SkipFinals(win, at.pane, at.video)
	switch v, ok := o.beyond[at.video]; {
	case win > 0: // the shortest windows have every like
	case !o.inTotals(at):
		o.ahead += n
	case o.committed.before(at) && (!ok || v.pane < at.pane):
		o.holes = true
	}
}

// findMissing looks in the changelog for counts whose final counts were not copied.
func (c *copies) findMissing(ctx context.Context) error {
	topic := c.Topics.Changelog
	for q, o := range c.owners {
		first := o.pos.Published
		for win := range o.finals {
			for p, last := range o.finals[win] {
				first = min(first, max(last.pane, c.judged[win][p]))
			}
		}
		offsets, err := c.after(ctx, topic, (max(first, 0) - likes.LongestWindow).Start(c.pane))
		if err != nil {
			return err
		}
		err = c.read(ctx, topic, int32(q), offsets[int32(q)].Offset, func(rec *kgo.Record) {
			v, err := window.ParseVideo(rec.Value)
			if err != nil || likes.CheckVideoID(rec.Key) != nil || !v.Liked() {
				return
			}
			for pane := v.Newest - likes.LongestWindow + 1; pane <= v.Newest; pane++ {
				if v.At(pane) != (window.Count{}) {
					c.expectFinals(o, rec.Key, pane)
				}
			}
		})
		if err != nil {
			return fmt.Errorf("look for missing final counts: %w", err)
		}
	}
	return nil
}

// expectFinals notes which final counts of a video's likes in a pane are neither copied nor still to be written.
func (c *copies) expectFinals(o *copiedOwner, video []byte, pane likes.Pane) {
	for win, w := range likes.Windows {
		at := place{w.First(pane) + likes.Pane(w.Panes) - 1, string(video)}
		p := likes.Partition(video, len(o.finals[win]))
		if !o.skips(win, at) || !o.finals[win][p].before(at) || at.pane < c.judged[win][p] {
			continue
		}
		m, from, until := &c.missing[win], w.First(pane).Start(c.pane), (at.pane + 1).Start(c.pane)
		if m.Topic == "" || from.Before(m.From) {
			m.Topic, m.From = c.Topics.Aggregations[win], from
		}
		if until.After(m.Until) {
			m.Until = until
		}
	}
}
