package adopt

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
)

// copiedPairs is a copy of the topic of viewers' likes.
type copiedPairs struct {
	*viewers.Topics
	positions []*pairs.Position // nil where nothing of the original is
	first     pairs.Position    // one that is there
}

// findPairs finds out whether the pairs are a copy.
func (c *copies) findPairs(ctx context.Context) error {
	t, err := viewers.Find(ctx, c.Cluster)
	if c.plan.WithoutPairs = t != nil || c.Viewers.On; t == nil || len(t.Pairs.Partitions) == 0 {
		return err
	}
	positions, err := t.Positions(ctx)
	if err != nil {
		return err
	}
	own := hex.EncodeToString(t.Pairs.ID[:])
	for p, pos := range positions {
		// A position without Likes names only the topic of intents.
		if pos != nil && pos.PairsID != own && (pos.PairsID != "" || pos.Topic != t.IntentsID()) {
			c.pairs = &copiedPairs{t, positions, *pos}
		} else if pos != nil && pos.Pairs == 0 {
			positions[p] = nil // a processor has found the partition empty
		}
		c.plan.WithoutPairs = c.plan.WithoutPairs && positions[p] == nil
	}
	if c.pairs == nil {
		return nil
	}
	c.plan.topics, c.plan.closed = append(c.plan.topics, t.Config.Pairs), []string{t.Config.Pairs}
	if err := t.BothExist(); err != nil {
		return fmt.Errorf("there is no topic %s: start a processor with COUNTER_VIEWERS=on, which creates it, and try again", t.Config.Intents)
	}
	return c.checkIntents(ctx)
}

// checkIntents refuses a copy of the intents, which VIEWER would apply again. A copy keeps the times of its
// records, while the topic that processors create stamps them.
func (c *copies) checkIntents(ctx context.Context) error {
	t := c.pairs.Topics
	if c.pairs.first.Topic == t.IntentsID() {
		return nil
	}
	ranges, err := c.Ranges(ctx, t.Config.Intents, len(t.Intents.Partitions))
	if err != nil {
		return err
	}
	for _, r := range ranges {
		first := reader.Open(c.Kafka, c.Brokers, r)
		records, err := first.Next(ctx)
		if first.Close(); errors.Is(err, io.EOF) {
			continue
		} else if err != nil {
			return err
		}
		if records[0].Attrs.TimestampType() != logAppendTime {
			return fmt.Errorf("topic %s is a copy too, and its clicks would be applied again: save it with kcat -C -e -J if you want to send its last clicks again through the API, delete it, start a processor, which creates it, and try again", r.Topic)
		}
	}
	return nil
}

// planPairs takes the copied pairs as they are. A copy may end within a transaction, so it counts them again.
func (c *copies) planPairs(ctx context.Context) error {
	if c.pairs == nil {
		return nil
	}
	t := c.pairs.Topics
	c.plan.Pairs = new(int64)
	for i, copied := range c.pairs.positions {
		p, pos := int32(i), c.pairs.first
		if copied != nil {
			pos = *copied
		} else {
			c.plan.riskf("%s/%d has no checkpoint from the original, so viewers' likes may be missing, and a repair would remove them from the totals: copy the whole topic", t.Config.Pairs, p)
		}
		if copied == nil || pos.Topic != t.IntentsID() {
			pos.Mark = pairs.Mark{Topic: t.IntentsID(), Partition: p, Epoch: -1}
		}
		var err error
		if pos.Pairs, err = c.recount(ctx, p); err != nil {
			return err
		}
		*c.plan.Pairs += pos.Pairs
		pos.Group, pos.PairsID = t.Config.Group, hex.EncodeToString(t.Pairs.ID[:])
		c.write(t.Config.Pairs, p, pairs.PositionKey, pos.Encode())
	}
	return nil
}

// recount returns the number of pairs in a partition, and corrects the tallies that differ from them.
func (c *copies) recount(ctx context.Context, p int32) (all int64, err error) {
	topic := c.Viewers.Pairs
	var rows viewers.Rows
	defer rows.Close()
	r := reader.Range{Topic: topic, Partition: p, From: c.starts[topic][p].Offset, To: c.plan.ends[topic][p].Offset}
	meter := books.NewMeter([]reader.Range{r}, func(done, all int64) {
		c.Progress("read", done, all, "records of a partition")
	})
	err = c.pairs.Read(ctx, r, meter, func(rec *kgo.Record) error {
		return rows.Take(rec, func(pairs.Row) bool { return true })
	})
	if err != nil {
		return 0, err
	}
	var tally pairs.Row // a viewer's comes before the pairs
	var counted int32
	settle := func() {
		if tally.Exists && tally.Pairs != counted {
			tally.Pairs, tally.Exists = counted, counted > 0 || tally.Used > 0
			c.write(topic, p, string(tally.AppendKey(nil)), tally.AppendValue(nil))
		}
	}
	err = rows.Live(func(row pairs.Row) error {
		if row.Viewer != tally.Viewer {
			settle()
			tally, counted = pairs.Row{Viewer: row.Viewer}, 0
		}
		if row.IsTally() {
			tally = row
		} else {
			all, counted = all+1, counted+1
		}
		return nil
	})
	settle()
	return all, err
}
