// Package adopt lets processors go on counting in copies of the topics.
//
// A mirror copies records, but not transactions, so each position is moved past all counts that its changelog has. The
// search goes only 200,000 records back in each partition of counts, so that a failover stays short. The final counts
// that the copy lacks are named, but not rebuilt, since the changelog keeps only ten panes of a video.
//
// If the changelog's copy ends before that of the final counts, likes are counted again, and no final count is
// written twice. If the likes' copy ends before the changelog's, the totals keep them, and the audit reports them as
// never sent. Adoption is refused while records arrive, if a partition of the changelog is empty, or if the intents
// were copied. A mirror that is idle goes unnoticed.
package adopt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Adoption is a plan to continue counting in copies of the topics, for example in a mirrored
// cluster. A plan is needed because the copied likes do not keep their original offsets.
type Adoption struct {
	// From is the time from which counting continues. Processors reread the likes from that time on,
	// but skip any like that is already in the totals. From is zero if nothing was ever published.
	From time.Time `json:"from,omitzero"`
	// Likes is how many records of the ingestion topic are read again.
	Likes int64 `json:"likes"`
	// Restamped is true if the timestamp of each copied like is the time of copying, not the original
	// time. In that case, likes that came at about [Adoption.From] may be counted twice, or not at all.
	Restamped bool `json:"restamped"`
	// Risks says why totals may be wrong afterwards, each with its remedy. [Run] accepts them.
	Risks []string `json:"risks,omitempty"`
	// Missing lists the final counts that were not copied, and will not be written again.
	Missing []MissingFinals `json:"missing,omitempty"`
	// Repeated is how many of the newest final counts are in their topics twice.
	Repeated int64 `json:"repeated,omitempty"`
	// WithoutPairs is true if the fleet has viewers, but their pairs were not copied.
	WithoutPairs bool `json:"without_pairs,omitempty"`
	// Pairs is how many copied pairs are adopted. They need not agree with the totals until a repair.
	Pairs *int64 `json:"pairs,omitempty"`
	// OnlyPairs is true if the changelog is no copy.
	OnlyPairs bool `json:"only_pairs,omitempty"`

	records []*kgo.Record
	topics  []string           // that the plan may read
	closed  []string           // those of them that must get no more records
	ends    kadm.ListedOffsets // how far the plan has read the topics
	began   time.Time          // when ends was listed
	counted time.Time          // no like from this time on is in the copied totals
}

// MissingFinals names the windows of one topic that lack final counts. The first and the last
// of them lack at least one.
type MissingFinals struct {
	Topic string    `json:"topic"`
	From  time.Time `json:"from"`  // the start of the first window
	Until time.Time `json:"until"` // the end of the last window
}

func (a *Adoption) riskf(format string, args ...any) {
	a.Risks = append(a.Risks, fmt.Sprintf(format, args...))
}

// quiet is how long the copies must stay unchanged before they are adopted.
const quiet = 3 * time.Second

// copies holds what Plan learns about the topics. Each partition of each topic may have
// been copied up to another moment.
type copies struct {
	*cluster.Cluster
	plan    *Adoption
	listed  kadm.TopicDetails
	starts  kadm.ListedOffsets
	owners  []*copiedOwner   // by partition of the changelog
	origins []window.Receipt // the names of the fleet that was copied
	pairs   *copiedPairs     // nil unless the topic of viewers' likes is a copy
	pane    time.Duration    // not cfg.Pane: processors may use another length
	since   time.Time        // every like before this time is in the copied totals

	// judged is, by window and partition of its topic, the first pane of which all final counts were read.
	judged  [len(likes.Windows)][]likes.Pane
	missing [len(likes.Windows)]MissingFinals
}

// Plan returns what has to be done, or nil if processors can work with the
// topics as they are. It fails if an adoption is needed but processors are still running.
func Plan(ctx context.Context, cl *cluster.Cluster) (*Adoption, error) {
	owners, err := cl.Owners(ctx)
	if err != nil {
		return nil, err
	}
	c := &copies{Cluster: cl, plan: &Adoption{topics: cl.Names()}}
	if c.listed, err = cl.List.Topics(ctx, cl.Names()...); err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	copied, err := c.copied(ctx, owners)
	if err != nil {
		return nil, err
	}
	if err := c.findPairs(ctx); err != nil || !copied && c.pairs == nil {
		return nil, err
	}
	if err := noProcessors(ctx, cl); err != nil {
		return nil, err
	}
	t := cl.Topics
	if have, want := c.partitions(t.Positions), c.partitions(t.Ingestion); have < want {
		return nil, fmt.Errorf("topic %s has only %d partitions, but needs as many as topic %s, which has %d: start a processor, which adds what is missing, and try again", t.Positions, have, t.Ingestion, want)
	}
	if c.starts, err = kclient.CheckedOffsets(cl.List.Start(ctx, c.plan.topics...)); err != nil {
		return nil, err
	}
	if c.plan.ends, err = cl.Books().AwaitTransactions(ctx, c.plan.topics...); err != nil {
		return nil, err
	}
	c.plan.began = time.Now()
	if err := c.planPairs(ctx); err != nil {
		return nil, err
	}
	if c.plan.OnlyPairs = !copied; c.plan.OnlyPairs {
		return c.plan, nil
	}
	c.plan.closed = slices.Concat(c.plan.closed, t.Aggregations[:], []string{t.Changelog, t.Positions, t.Ingestion})
	for _, step := range []func(context.Context) error{c.readChangelog, c.readFinals, c.findMissing, c.planLikes} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	for _, m := range c.missing {
		if m.Topic != "" {
			c.plan.Missing = append(c.plan.Missing, m)
		}
	}
	for q, o := range c.owners {
		o.pos.Group, o.pos.To, o.pos.Running = cl.Group, c.id(t.Changelog), window.TopicID{}
		o.pos.Imports = o.pos.Imports.With(c.origins...)
		c.write(t.Changelog, int32(q), window.PositionKey, o.pos.Append(nil))
	}
	return c.plan, nil
}

// copied reports whether a partition of the changelog ends with a position of another topic.
func (c *copies) copied(ctx context.Context, owners int) (bool, error) {
	topic, copied := c.Topics.Changelog, false
	for q := range int32(owners) {
		pos, err := c.Position(ctx, q)
		switch {
		case err != nil:
			return false, err
		case pos == nil:
			return false, c.notCopied(q)
		case pos.Incomplete():
			return false, fmt.Errorf("%s/%d: %w; if the topic is a copy, let the copying catch up, or restore another backup", topic, q, cluster.ErrIncomplete)
		}
		c.owners = append(c.owners, &copiedOwner{pos: *pos})
		c.origins = append(c.origins, parcels.AdoptedReceipt(pos.To))
		for _, at := range pos.At.Ingestion {
			if at.Origin.Topic != (window.TopicID{}) {
				c.origins = append(c.origins, parcels.AdoptedReceipt(at.Origin.Topic))
			}
		}
		c.pane, copied = pos.Pane, copied || pos.To != c.id(topic)
	}
	for q, o := range c.owners {
		if copied && o.pos.To == c.id(topic) && o.pos.Published == likes.Never {
			return false, c.notCopied(int32(q)) // a processor has found the partition empty, and begun at 0
		}
	}
	return copied, nil
}

func (c *copies) notCopied(q int32) error {
	return fmt.Errorf("%s/%d has no checkpoint from the original, so its totals are missing: copy the whole topic, and keep the original and the processors' folders until then", c.Topics.Changelog, q)
}

func (c *copies) id(topic string) window.TopicID { return window.TopicID(c.listed[topic].ID) }
func (c *copies) partitions(topic string) int32  { return int32(len(c.listed[topic].Partitions)) }

// write adds a record to the plan.
func (c *copies) write(topic string, partition int32, key string, value []byte) {
	c.plan.records = append(c.plan.records,
		&kgo.Record{Topic: topic, Partition: partition, Key: []byte(key), Value: value})
}

// read passes the records of a partition to see, from an offset up to the end that the plan knows.
func (c *copies) read(ctx context.Context, topic string, partition int32, from int64, see func(*kgo.Record)) error {
	r := reader.Range{
		Topic: topic, Partition: partition,
		From: max(from, c.starts[topic][partition].Offset), To: c.plan.ends[topic][partition].Offset,
	}
	return c.Read(ctx, r, func(rec *kgo.Record) error { see(rec); return nil })
}

// after returns, for each partition of a topic, the offset of the first record at or after a time.
func (c *copies) after(ctx context.Context, topic string, at time.Time) (map[int32]kadm.ListedOffset, error) {
	listed, err := kclient.CheckedOffsets(c.List.Since(ctx, max(at.UnixMilli(), 0), topic))
	return listed[topic], err
}

// noProcessors returns an error if processors are running.
func noProcessors(ctx context.Context, cl *cluster.Cluster) error {
	for _, group := range []string{cl.Group, cl.CountGroup()} {
		members, err := cl.Members(ctx, group)
		if err != nil {
			return err
		}
		if len(members) > 0 {
			return errors.New("processors are running: stop them first")
		}
	}
	return nil
}

// noCopying returns an error if records that the plan depends on have arrived since it was made. New likes
// may arrive, but not those that can be in the totals already.
func noCopying(ctx context.Context, cl *cluster.Cluster, plan *Adoption) error {
	t := cl.Topics
	ends, err := cl.Books().AwaitTransactions(ctx, plan.topics...)
	if err != nil {
		return err
	}
	for _, topic := range plan.closed {
		if topic == t.Ingestion && plan.counted.IsZero() {
			continue
		}
		for p, end := range ends[topic] {
			r := reader.Range{Topic: topic, Partition: p, From: plan.ends[topic][p].Offset, To: end.Offset}
			err := cl.Read(ctx, r, func(rec *kgo.Record) error {
				if string(rec.Key) == window.BarrierKey || topic == t.Ingestion && !rec.Timestamp.Before(plan.counted) {
					return nil
				}
				return fmt.Errorf("records are still being copied to topic %s: stop the copying, and try again", topic)
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// Run carries out a plan, in one transaction. It fails if the copies have changed since the plan was made.
func Run(ctx context.Context, cl *cluster.Cluster, plan *Adoption) error {
	if !wait.Sleep(ctx, quiet-time.Since(plan.began)) {
		return ctx.Err()
	}
	if err := noCopying(ctx, cl, plan); err != nil {
		return err
	}
	return cl.TakeOver(ctx, 0, func() ([]*kgo.Record, error) { return plan.records, noProcessors(ctx, cl) })
}
