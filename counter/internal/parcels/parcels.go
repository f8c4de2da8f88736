// Package parcels changes totals outside of windows: it sends parcels to COUNT, and waits for their receipts.
//
// Parcels have the totals in the order of their videos. When COUNT reaches one, it stops adding up sums, commits the
// changed videos, their running counts and its position together, and then goes on.
//
// The position has a receipt for each import: the hash of its content, the number of partitions, and the last id that
// was applied. Say a file has ant, cat and dog, and the command is killed after cat. The second run has the same hash,
// so COUNT skips everything up to cat, and adds only dog. A resize gives every partition the receipts of all
// partitions. An erasure adds its videos to those of each unfinished import, which then leaves them out.
//
// A parcel without videos leaves only a receipt, a tag. Tags hold the journal of restores, and the names of a fleet.
//
// Totals cannot travel as specially flagged likes: idempotency keys expire too soon to recognize a second run. Their
// running counts ignore COUNTER_LIVE_BUDGET, or gateways would show old totals long after the command has ended.
package parcels

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Bounds of an import.
const (
	// roundTotals is how many totals are sent before they must be applied. Later likes wait behind them.
	roundTotals = 30_000
	parcelBytes = 256 << 10
	// resendAfter is how long a partition may apply nothing before its parcels are sent again.
	resendAfter = 15 * time.Second
)

// Plan is the plan of an import.
type Plan struct {
	ID window.ImportID
	// Begun and Finished report whether some, or all, of the same content was imported before.
	Begun, Finished bool
	// Follows reports that other totals were imported before.
	Follows bool
	// Queued reports that no processor runs, so the totals will wait in Kafka until one starts.
	Queued bool

	through []string // by partition, the last video that is applied
	base    []uint64 // by partition, for a correction
}

// Prepare finds out how much of some content is imported already. It changes nothing.
func Prepare(ctx context.Context, c *cluster.Cluster, id window.ImportID) (*Plan, error) {
	positions, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	plan := &Plan{ID: id, Finished: window.ImportFinished(positions, id), through: make([]string, len(positions))}
	plan.Begun = plan.Finished || slices.Contains(window.UnfinishedImports(positions), id)
	for p, pos := range positions {
		switch {
		case pos == nil:
		case pos.Incomplete():
			return nil, fmt.Errorf("%s/%d: %w", c.Topics.Changelog, p, cluster.ErrIncomplete)
		default:
			if plan.through[p] = pos.Imports.Through(id, p, len(positions)); plan.Finished {
				plan.through[p] = window.AllVideos // even if this partition has forgotten the import
			}
			plan.Follows = plan.Follows || slices.ContainsFunc(pos.Imports.Receipts, func(r window.Receipt) bool {
				return r.Import != id && importid.Parse(r.Import).Kind == importid.Totals
			})
		}
	}
	g, err := c.DescribeGroup(ctx, c.CountGroup())
	plan.Queued = len(g.Members) == 0
	return plan, err
}

// Running returns [cluster.ErrStopped] if no processor runs that could apply a parcel.
func Running(ctx context.Context, c *cluster.Cluster) error {
	g, err := c.DescribeGroup(ctx, c.CountGroup())
	if err == nil && len(g.Members) == 0 {
		return cluster.ErrStopped
	}
	return err
}

// Each yields changes of totals, in ascending order of their ids.
type Each = func(see func(window.ImportedTotal) error) error

// Totals turns a function that yields ids and totals into an [Each].
func Totals(each func(func(video []byte, total int64) error) error) Each {
	return func(see func(window.ImportedTotal) error) error {
		return each(func(video []byte, total int64) error {
			return see(window.ImportedTotal{ID: string(video), Total: total})
		})
	}
}

// Seal finishes an import without adding anything more to it. That is all that a tag needs.
func Seal(ctx context.Context, c *cluster.Cluster, id window.ImportID) error {
	plan, err := Prepare(ctx, c, id)
	if err != nil {
		return err
	}
	return Send(ctx, c, plan, func(func(window.ImportedTotal) error) error { return nil }, func(int64) {})
}

// ErrOvertaken is the error of [Correct] if something else has changed totals outside of windows.
var ErrOvertaken = errors.New("another import, repair or erasure has come between")

// Correct applies changes that were worked out while the partitions had the given steps. Each partition applies them
// once or, from some video on, not at all.
func Correct(ctx context.Context, c *cluster.Cluster, steps []uint64, each Each, progress func(int64)) error {
	id := importid.ID{Kind: importid.Correction}
	_, _ = rand.Read(id.Opaque[:]) // it never fails
	plan := &Plan{ID: id.Encode(), through: make([]string, len(steps)), base: steps}
	return Send(ctx, c, plan, each, progress)
}

// Send sends totals to the processors and, unless the plan is queued, waits until they are applied. The function
// progress gets the number of those that are done. Send can be repeated after any failure, and beside any other import.
func Send(ctx context.Context, c *cluster.Cluster, plan *Plan, each Each, progress func(int64)) error {
	return ship(ctx, c, len(plan.through), func(s *shipment) error { return s.run(ctx, plan, each, progress) })
}

// ship calls do with a shipment to n partitions.
func ship(ctx context.Context, c *cluster.Cluster, n int, do func(*shipment) error) error {
	cl, err := kclient.New(c.Options(
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchMaxBytes(2*parcelBytes))...)
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer cl.Close()
	defer context.AfterFunc(ctx, cl.Close)() // a context alone does not end the wait for a record in flight
	return do(&shipment{c: c, cl: cl, lanes: make([]lane, n)})
}

func (s *shipment) run(ctx context.Context, plan *Plan, each Each, progress func(int64)) error {
	for p := range s.lanes {
		s.lanes[p].open = window.Parcel{After: plan.through[p],
			Import: plan.ID, Partitions: len(s.lanes), Partition: p}
		if plan.base != nil {
			s.lanes[p].open.Base = plan.base[p]
		}
	}
	pacer := cluster.Pacer{Cluster: s.c}
	var done int64
	round := func(through string) error {
		if plan.Queued {
			return s.round(ctx, plan, through)
		}
		return pacer.Round(ctx, func() error { return s.round(ctx, plan, through) })
	}
	err := each(func(t window.ImportedTotal) error {
		s.lanes[likes.Partition([]byte(t.ID), len(s.lanes))].add(t)
		if done++; done%roundTotals != 0 {
			return nil
		}
		defer progress(done)
		return round(t.ID)
	})
	if err != nil {
		return err
	}
	return round(window.AllVideos)
}

// shipment is an import under way.
type shipment struct {
	c     *cluster.Cluster
	cl    *kgo.Client
	lanes []lane // by partition
}

// lane holds the parcels of one partition in one round.
type lane struct {
	sealed [][]byte
	open   window.Parcel
	size   int // an upper bound on the bytes of the open parcel's totals
}

func (l *lane) add(t window.ImportedTotal) {
	if t.Total|t.Share == 0 || t.ID <= l.open.After {
		return
	}
	const overhead = 22 // the id's length, the total and the share
	l.open.Totals = append(l.open.Totals, t)
	if l.size += len(t.ID) + overhead; l.size >= parcelBytes {
		l.seal(t.ID)
	}
}

// seal ends the open parcel at a video, unless that is sent already.
func (l *lane) seal(through string) {
	if through <= l.open.After {
		return
	}
	l.open.Through = through
	l.sealed = append(l.sealed, l.open.Append(nil))
	l.open.After, l.open.Totals, l.size = through, l.open.Totals[:0], 0
}

// round sends all totals up to a video, and waits for them.
func (s *shipment) round(ctx context.Context, plan *Plan, through string) error {
	for p := range s.lanes {
		s.lanes[p].seal(through)
		if err := s.send(ctx, p); err != nil {
			return err
		}
	}
	for p := range s.lanes {
		if !plan.Queued && len(s.lanes[p].sealed) > 0 {
			if err := s.await(ctx, p, plan.ID, through); err != nil {
				return err
			}
		}
		s.lanes[p].sealed = nil
	}
	return ctx.Err()
}

func (s *shipment) send(ctx context.Context, p int) error {
	ctx, cancel := context.WithTimeout(ctx, cluster.Patience)
	defer cancel()
	topic, sent := s.c.Topics.Repartition, make(chan error, len(s.lanes[p].sealed))
	for _, parcel := range s.lanes[p].sealed {
		rec := &kgo.Record{Topic: topic, Partition: int32(p), Key: []byte(window.ParcelKey), Value: parcel}
		s.cl.Produce(ctx, rec, func(_ *kgo.Record, err error) { sent <- err })
	}
	for range cap(sent) {
		var err error
		select {
		case err = <-sent:
		case <-ctx.Done():
			err = ctx.Err()
		}
		if err != nil {
			return fmt.Errorf("write to %s/%d: %w", topic, p, err)
		}
	}
	return nil
}

// await waits until a partition has applied all totals of an import up to a video.
func (s *shipment) await(ctx context.Context, p int, id window.ImportID, through string) error {
	applied, moved, sent := "", time.Now(), time.Now()
	for pause := 10 * time.Millisecond; wait.Sleep(ctx, pause); pause = min(pause*3/2, time.Second) {
		pos, err := s.c.Position(ctx, int32(p))
		if err != nil {
			return err
		}
		if pos != nil {
			if now := pos.Imports.Through(id, p, len(s.lanes)); now != applied {
				applied, moved, sent = now, time.Now(), time.Now()
			}
		}
		switch {
		case applied >= through:
			return nil
		case pos != nil && s.lanes[p].open.Overtaken(&pos.Imports):
			return ErrOvertaken
		case time.Since(moved) > cluster.Patience:
			return fmt.Errorf("no processor has applied the totals of partition %d for %v: "+
				`"counter status" shows the reason`, p, cluster.Patience)
		case time.Since(sent) > resendAfter:
			if sent, err = time.Now(), s.send(ctx, p); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
