package pipeline

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/transaction"
	"distributed-counter/processor/window"
)

// addChunk adds the records of a chunk to a transaction: first the final counts, then the changelog
// records, the running counts, and the position. It returns the position's record.
func (c *countRun) addChunk(records *transaction.Records, chunk *window.Chunk) *kgo.Record {
	topics := &c.w.cfg.Topics
	for i := range chunk.Panes {
		c.addFinals(records, &chunk.Panes[i])
	}
	changelog := records.To(topics.Changelog, c.partition)
	for i := range chunk.Panes {
		c.w.compress(changelog, (chunk.Panes[i].Pane + 1).Start(c.w.cfg.Pane))
		for j := range chunk.Panes[i].Values {
			v := &chunk.Panes[i].Values[j]
			c.value = v.Video.Append(c.value[:0])
			changelog.Add(v.ID, c.value)
		}
	}
	c.addRunning(records, chunk.Running)
	position := &kgo.Record{Topic: topics.Changelog, Partition: c.partition, Key: positionKey,
		Value: chunk.Position.Append(nil)}
	changelog.AddRecord(position)
	return position
}

// addFinals adds the final counts of a pane to a transaction.
func (c *countRun) addFinals(records *transaction.Records, p *window.ChunkPane) {
	cfg := c.w.cfg
	var e likes.Encoder
	var spans [len(likes.Windows)]likes.Final // what the final counts of all videos have in common
	var to [len(likes.Windows)][]*transaction.Partition
	for i, w := range likes.Windows {
		spans[i] = likes.Final{Type: w.Name, Start: w.First(p.Pane).Start(cfg.Pane), End: (p.Pane + 1).Start(cfg.Pane)}
		for n := range max(cfg.OutputPartitions[i], 1) {
			to[i] = append(to[i], records.To(cfg.Topics.Aggregations[i], int32(n)))
		}
	}
	for i := range p.Finals {
		f := &p.Finals[i]
		out := &spans[f.Window]
		out.Video, out.Total = likes.VideoID(f.ID), f.Total
		out.Count, out.Late, out.Unlikes = f.Count.Likes, f.Count.Late, f.Count.Unlikes
		partition := 0
		if n := len(to[f.Window]); n > 1 {
			partition = likes.Partition([]byte(f.ID), n)
		}
		c.value = e.Final(c.value[:0], out)
		c.w.addCount(to[f.Window][partition], cfg.Topics.Aggregations[f.Window], f.ID, c.value, nil)
	}
}

// addRunning adds running counts to a transaction.
func (c *countRun) addRunning(records *transaction.Records, running []window.RunningCounts) {
	cfg := c.w.cfg
	to := records.To(cfg.Topics.Live, c.partition)
	var e likes.Encoder
	out, pane := likes.RunningCounts{AsOf: time.Now()}, likes.Never
	for i := range running {
		r := &running[i]
		if r.Pane != pane {
			pane = r.Pane
			for j, w := range likes.Windows {
				first := w.First(pane)
				out.Windows[j].Start = first.Start(cfg.Pane)
				out.Windows[j].End = (first + likes.Pane(w.Panes)).Start(cfg.Pane)
			}
		}
		out.Video, out.Total = likes.VideoID(r.ID), r.Total
		for j, n := range r.Counts {
			w := &out.Windows[j]
			w.Count, w.Late, w.Unlikes = n.Likes, n.Late, n.Unlikes
		}
		c.value = e.RunningCounts(c.value[:0], &out)
		c.w.addCount(to, cfg.Topics.Live, r.ID, c.value, c.traced.writeRunning(r.ID))
	}
	c.w.metrics.running.Add(float64(len(running)))
}
