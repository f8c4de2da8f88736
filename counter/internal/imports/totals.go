// Package imports adds totals and pairs to a running fleet.
package imports

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/group"
	"distributed-counter/processor/window"
)

// Bounds of an import.
const (
	// roundTotals is how many totals are sent before they must be applied. Later likes wait behind them.
	roundTotals = 30_000
	parcelBytes = 256 << 10
	// resendAfter is how long a partition may apply nothing before its parcels are sent again.
	resendAfter    = 15 * time.Second
	importPatience = 2 * time.Minute
)

// TotalsPlan is the plan of an import.
type TotalsPlan struct {
	ID window.ImportID
	// Begun and Finished report whether some, or all, of the same content was imported before.
	Begun, Finished bool
	// Queued reports that no processor runs, so the totals will wait in Kafka until one starts.
	Queued bool

	through []string // by partition, the last video that is applied
}

// PlanTotals finds out how much of some content is imported already. It changes nothing.
func PlanTotals(ctx context.Context, c *cluster.Cluster, id window.ImportID) (*TotalsPlan, error) {
	positions, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	plan := &TotalsPlan{ID: id, Finished: window.ImportFinished(positions, id), through: make([]string, len(positions))}
	plan.Begun = plan.Finished || slices.Contains(window.UnfinishedImports(positions), id)
	for p, pos := range positions {
		switch {
		case pos == nil:
		case pos.Incomplete():
			return nil, cluster.ErrIncomplete
		case !pos.Imports.Admits(id):
			return nil, fmt.Errorf("a fleet takes at most %d imports: export the totals into a new fleet",
				window.MaxImports)
		default:
			plan.through[p] = pos.Imports.Through(id, p, len(positions))
		}
	}
	for began := time.Now(); ; {
		plan.Queued, err = checkImporters(ctx, c)
		if !errors.Is(err, errRebalancing) || time.Since(began) > importPatience || !wait.Sleep(ctx, time.Second) {
			return plan, err
		}
	}
}

var errRebalancing = errors.New(`the processors do not finish dividing their partitions: see "counter status"`)

// checkImporters reports whether no processor runs. It refuses processors that would stop at imported totals.
func checkImporters(ctx context.Context, c *cluster.Cluster) (none bool, err error) {
	members, err := c.Members(ctx, c.CountGroup())
	if err != nil {
		return false, err
	}
	for _, m := range members {
		joined, ok := m.Join.AsConsumer()
		if !ok || len(joined.Topics) == 0 {
			return false, errRebalancing // brokers leave out the members' data meanwhile
		}
		if !group.ReadsImports(joined.UserData) {
			return false, fmt.Errorf("the processor %s on %s cannot read imported totals: upgrade all processors first",
				m.ClientID, strings.TrimPrefix(m.ClientHost, "/"))
		}
	}
	return len(members) == 0, nil
}

// Totals sends totals to the processors and, unless the plan is queued, waits until they are applied. The function
// each must yield the totals in ascending order of their ids, and progress gets the number of those that are done.
// It can be repeated after any failure, and beside any other import.
func Totals(
	ctx context.Context, c *cluster.Cluster, plan *TotalsPlan, each func(func(video []byte, total int64) error) error, progress func(int64),
) error {
	cl, err := kgo.NewClient(c.Options(
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchMaxBytes(2*parcelBytes))...)
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer cl.Close()
	defer context.AfterFunc(ctx, cl.Close)() // a context alone does not end the wait for a record in flight
	s := &shipment{c: c, cl: cl, plan: plan, lanes: make([]lane, len(plan.through))}
	for p := range s.lanes {
		s.lanes[p].open = window.Parcel{After: plan.through[p],
			Receipt: window.Receipt{Import: plan.ID, Partitions: len(s.lanes), Partition: p}}
	}
	var done int64
	err = each(func(video []byte, total int64) error {
		s.lanes[likes.Partition(video, len(s.lanes))].add(string(video), total)
		if done++; done%roundTotals != 0 {
			return nil
		}
		defer progress(done)
		return s.round(ctx, string(video))
	})
	if err != nil {
		return err
	}
	return s.round(ctx, window.AllVideos)
}

// shipment is an import under way.
type shipment struct {
	c     *cluster.Cluster
	cl    *kgo.Client
	plan  *TotalsPlan
	lanes []lane // by partition
}

// lane holds the parcels of one partition in one round.
type lane struct {
	sealed [][]byte
	open   window.Parcel
	size   int // an upper bound on the bytes of the open parcel's totals
}

func (l *lane) add(video string, total int64) {
	if total == 0 || video <= l.open.After {
		return
	}
	const overhead = 10 // the id's length and the total
	l.open.Totals = append(l.open.Totals, window.ImportedTotal{ID: video, Total: total})
	if l.size += len(video) + overhead; l.size >= parcelBytes {
		l.seal(video)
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
func (s *shipment) round(ctx context.Context, through string) error {
	for p := range s.lanes {
		s.lanes[p].seal(through)
		if err := s.send(ctx, p); err != nil {
			return err
		}
	}
	for p := range s.lanes {
		if !s.plan.Queued && len(s.lanes[p].sealed) > 0 {
			if err := s.await(ctx, p, through); err != nil {
				return err
			}
		}
		s.lanes[p].sealed = nil
	}
	return ctx.Err()
}

func (s *shipment) send(ctx context.Context, p int) error {
	ctx, cancel := context.WithTimeout(ctx, importPatience)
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

// await waits until a partition has applied all totals up to a video.
func (s *shipment) await(ctx context.Context, p int, through string) error {
	applied, moved, sent := "", time.Now(), time.Now()
	for pause := 10 * time.Millisecond; wait.Sleep(ctx, pause); pause = min(pause*3/2, time.Second) {
		pos, err := s.c.Position(ctx, int32(p))
		if err != nil {
			return err
		}
		if pos != nil {
			if now := pos.Imports.Through(s.plan.ID, p, len(s.lanes)); now != applied {
				applied, moved, sent = now, time.Now(), time.Now()
			}
		}
		switch {
		case applied >= through:
			return nil
		case time.Since(moved) > importPatience:
			return fmt.Errorf("no processor has applied the totals of partition %d for %v: "+
				`"counter status" shows the reason`, p, importPatience)
		case time.Since(sent) > resendAfter:
			if sent, err = time.Now(), s.send(ctx, p); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
