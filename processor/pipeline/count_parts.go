package pipeline

import "github.com/twmb/franz-go/pkg/kgo"

// subscribe starts to read the repartition partition.
func (c *countRun) subscribe(from kgo.Offset) {
	c.batches = c.w.reader.subscribe(c.w.cfg.Topics.Repartition, c.partition, from)
}

// limitVideos gives the counter its share of the memory for videos with
// unpublished likes. All active COUNT tasks of this process get the same share.
// limitVideos also records the counter's memory use, which a metric reports.
func (c *countRun) limitVideos() {
	c.useMemory(c.counter.Memory())
	c.counter.Limit(c.w.cfg.Memory.Videos / max(int(c.w.counting.Load()), 1))
}

// nextPart replaces a counter that is full, or that has published its part of the
// videos: see [window.Counter.Successor]. It must not be called while a transaction is
// under way.
func (c *countRun) nextPart() {
	next := c.counter.Successor()
	if next == nil {
		return
	}
	if !c.inParts {
		c.log.Info("the videos of the open panes do not fit into memory: counting them in several parts, while running counts wait", "remedy", remedyMemory)
	}
	c.inParts = true
	c.stall.memoryIsFull(true)
	c.w.metrics.parts.Inc()
	c.runningFrom = max(c.runningFrom, c.folded)
	c.batches.close()
	c.counter, c.folded, c.rest = next, 0, fetched{}
	c.subscribe(kgo.NewOffset().At(next.Next()))
}

// advance notes that the records from the given offset up to c.folded have been folded.
func (c *countRun) advance(first int64) {
	c.leaveParts()
	if !c.inParts {
		c.stall.advance(c.folded)
	}
	if c.inParts || first < c.runningFrom {
		c.stall.read(c.w.cfg.Topics.Repartition, first, c.folded, max(c.folded, c.runningFrom))
	}
}

// leaveParts ends the counting in parts once the counter holds all videos again,
// and has folded at least as far as the counters of all earlier parts.
func (c *countRun) leaveParts() {
	if c.inParts && !c.counter.Partial() && c.folded >= c.runningFrom {
		c.inParts = false
		c.stall.memoryIsFull(false)
	}
}
