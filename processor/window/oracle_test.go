package window_test

import (
	"math"
	"slices"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// oracle recounts the repartition topic with slices and loops. It does not read the sums in batches. Instead, for each
// commit of PARTITION, it gets the individual likes with their event times. It uses types of the package under test,
// but none of that package's functions.
type oracle struct {
	paneMS int64
	counts []counted         // in the order of the repartition topic
	before []window.Progress // by offset: the progress before that record
	now    window.Progress   // the progress after all records
}

// partitionCommit is a commit of PARTITION as the oracle gets it.
type partitionCommit struct {
	ingestion, partitions int
	to                    int64 // place in the chain after the commit
	origin                window.Origin
	likes                 []kindOfLike
	watermark             int64 // the grace is already subtracted
}

// like is a record of an ingestion partition.
type like struct {
	at int64 // event time, ms
	id string
	n  int64 // how many likes it stands for; negative: unlikes
}

type kindOfLike struct {
	like
	kind likes.Kind
}

// counted is a like, together with the pane in which it is counted.
type counted struct {
	offset int64
	pane   likes.Pane
	id     string
	n      int64
	late   bool
	kind   likes.Kind
}

func (c *counted) inWindows() bool { return c.kind == likes.Other || c.kind == likes.Clicked }

// effect returns what the like adds to the total, and to the viewers' share.
func (c *counted) effect() (total, share int64) {
	switch c.kind {
	case likes.Other:
		return c.n, 0
	case likes.Moved:
		return 0, c.n
	}
	return c.n, c.n
}

func newOracle(paneMS int64) *oracle {
	return &oracle{paneMS: paneMS, now: window.Progress{Frontier: likes.Never}}
}

// add folds the repartition topic's next record. A nil commit stands for a control record or an aborted record.
func (o *oracle) add(c *partitionCommit) {
	offset := int64(len(o.before))
	o.before = append(o.before, window.Progress{Ingestion: slices.Clone(o.now.Ingestion), Frontier: o.now.Frontier})
	if c == nil {
		return
	}
	for _, l := range c.likes {
		own := o.paneOf(l.at)
		in := max(own, o.now.Frontier)
		o.counts = append(o.counts, counted{offset, in, l.id, l.n, in != own, l.kind})
	}
	for len(o.now.Ingestion) < c.partitions {
		o.now.Ingestion = append(o.now.Ingestion, window.IngestionProgress{})
	}
	for i := range o.now.Ingestion[:c.partitions] {
		if m := &o.now.Ingestion[i]; m.Watermark == math.MaxInt64 { // the partition is there again
			m.Watermark = int64(o.now.Frontier) * o.paneMS
			m.Origin = window.Origin{Topic: c.origin.Topic, Base: m.Next, Epoch: window.NoEpoch}
		}
	}
	m := &o.now.Ingestion[c.ingestion]
	if !m.Known || m.Watermark < c.watermark {
		m.Watermark = c.watermark
	}
	m.Known, m.Next, m.Origin = true, c.to, c.origin
	if o.recreated(c) {
		for i := c.partitions; i < len(o.now.Ingestion); i++ {
			o.now.Ingestion[i].Watermark = math.MaxInt64
		}
	}
	least := o.now.Ingestion[0].Watermark
	for _, m := range o.now.Ingestion {
		if !m.Known {
			return
		}
		if m.Watermark < least {
			least = m.Watermark
		}
	}
	if f := o.paneOf(least); f > o.now.Frontier {
		o.now.Frontier = f
	}
}

// recreated reports whether a commit shows that the ingestion topic was created
// again with fewer partitions. That is the case if each partition that still exists has the new
// topic as its origin, and every other partition has an older topic as its origin.
func (o *oracle) recreated(c *partitionCommit) bool {
	old, present := 0, 0
	for i, m := range o.now.Ingestion {
		if i < c.partitions && m.Known && m.Origin.Topic == c.origin.Topic {
			present++
		}
		if i >= c.partitions && m.Known && m.Origin.Topic != c.origin.Topic {
			old++
		}
	}
	return present == c.partitions && present+old == len(o.now.Ingestion)
}

// gone returns how many ingestion partitions no longer decide the frontier.
func (o *oracle) gone() (n int) {
	for _, m := range o.now.Ingestion {
		if m.Watermark == math.MaxInt64 {
			n++
		}
	}
	return n
}

func (o *oracle) paneOf(ms int64) likes.Pane {
	n := ms / o.paneMS
	for n*o.paneMS > ms {
		n--
	}
	return likes.Pane(n)
}

// progress returns the progress before the record at an offset.
func (o *oracle) progress(offset int64) window.Progress {
	if offset < int64(len(o.before)) {
		return o.before[offset]
	}
	return o.now
}

// first returns the first pane of the window of n panes that contains p.
func (o *oracle) first(p likes.Pane, n int) likes.Pane {
	for int64(p)%int64(n) != 0 {
		p--
	}
	return p
}

// final returns the final count of a video in the window of n panes that
// ends with pane p, and the total as of the window's last pane with a count.
func (o *oracle) final(id string, p likes.Pane, n int) (sum window.Count, total int64) {
	last := likes.Never
	for _, c := range o.counts {
		if c.id == id && c.pane <= p && c.pane > p-likes.Pane(n) && c.inWindows() {
			c.addTo(&sum)
			last = max(last, c.pane)
		}
	}
	total, _ = o.account(id, last)
	return sum, total
}

// account returns the total and the viewers' share of a video at the end of pane p.
func (o *oracle) account(id string, p likes.Pane) (total, share int64) {
	for _, c := range o.counts {
		if c.id == id && c.pane <= p {
			t, s := c.effect()
			total, share = total+t, share+s
		}
	}
	return total, share
}

func (c *counted) addTo(sum *window.Count) {
	if !c.inWindows() {
		return
	}
	if c.n < 0 {
		sum.Unlikes += uint64(-c.n)
		return
	}
	sum.Likes += uint64(c.n)
	if c.late {
		sum.Late += uint64(c.n)
	}
}

// running returns the running counts of a video for a counter that has folded the repartition topic
// up to an offset.
func (o *oracle) running(id string, next int64) window.RunningCounts {
	r := window.RunningCounts{ID: id, Pane: likes.Never}
	for _, c := range o.counts {
		if c.offset < next && c.pane > r.Pane {
			r.Pane = c.pane
		}
	}
	for _, c := range o.counts {
		if c.id != id || c.offset >= next {
			continue
		}
		total, _ := c.effect()
		r.Total += total
		for i, n := range [...]int{1, 5, 10} {
			if o.first(c.pane, n) == o.first(r.Pane, n) {
				c.addTo(&r.Counts[i])
			}
		}
	}
	return r
}

// replay returns the offset of the first record with a like that is not covered by
// a position, or the end offset of the repartition topic if the position covers all likes.
func (o *oracle) replay(published likes.Pane, cursor string) int64 {
	for _, c := range o.counts {
		if c.pane > published || c.pane == published && c.id > cursor {
			return c.offset
		}
	}
	return int64(len(o.before))
}
