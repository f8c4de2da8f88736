package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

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

// Import is the plan of an import.
type Import struct {
	ID window.ImportID
	// Begun and Finished report whether some, or all, of the same content was imported before.
	Begun, Finished bool
	// Queued reports that no processor runs, so the totals will wait in Kafka until one starts.
	Queued bool

	through []string // by partition, the last video that is applied
}

// CheckTopics returns an error unless Kafka answers, and has all topics.
func (f *Fleet) CheckTopics(ctx context.Context) error {
	_, err := f.owners(ctx)
	return err
}

// PlanImport finds out how much of some content is imported already. It changes nothing.
func (f *Fleet) PlanImport(ctx context.Context, id window.ImportID) (*Import, error) {
	positions, err := f.positions(ctx)
	if err != nil {
		return nil, err
	}
	plan := &Import{ID: id, Finished: window.ImportFinished(positions, id), through: make([]string, len(positions))}
	plan.Begun = plan.Finished || slices.Contains(window.UnfinishedImports(positions), id)
	for p, pos := range positions {
		switch {
		case pos == nil:
		case pos.Incomplete():
			return nil, errIncomplete
		case !pos.Imports.Admits(id):
			return nil, fmt.Errorf("a fleet takes at most %d imports: export the totals into a new fleet",
				window.MaxImports)
		default:
			plan.through[p] = pos.Imports.Through(id, p, len(positions))
		}
	}
	for began := time.Now(); ; {
		plan.Queued, err = f.checkImporters(ctx)
		if !errors.Is(err, errRebalancing) || time.Since(began) > importPatience || !wait.Sleep(ctx, time.Second) {
			return plan, err
		}
	}
}

var errRebalancing = errors.New(`the processors do not finish dividing their partitions: see "counter status"`)

// checkImporters reports whether no processor runs. It refuses processors that would stop at imported totals.
func (f *Fleet) checkImporters(ctx context.Context) (none bool, err error) {
	name := f.cfg.Group + "-count"
	groups, err := f.admin.DescribeGroups(ctx, name)
	if err == nil {
		err = groups.Error()
	}
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return false, fmt.Errorf("describe group %s: %w", name, err)
	}
	for _, m := range groups[name].Members {
		joined, ok := m.Join.AsConsumer()
		if !ok || len(joined.Topics) == 0 {
			return false, errRebalancing // brokers leave out the members' data meanwhile
		}
		if !group.ReadsImports(joined.UserData) {
			return false, fmt.Errorf("the processor %s on %s cannot read imported totals: upgrade all processors first",
				m.ClientID, strings.TrimPrefix(m.ClientHost, "/"))
		}
	}
	return len(groups[name].Members) == 0, nil
}

// positions returns the newest position of each repartition partition, or nil where there is none.
func (f *Fleet) positions(ctx context.Context) ([]*window.Position, error) {
	owners, err := f.owners(ctx)
	if err != nil {
		return nil, err
	}
	positions := make([]*window.Position, owners)
	for p := range positions {
		if positions[p], err = f.newestPosition(ctx, int32(p)); err != nil {
			return nil, err
		}
	}
	return positions, nil
}

// Import sends totals to the processors and, unless the plan is queued, waits until they are applied. The function
// each must yield the totals in ascending order of their ids, and progress gets the number of those that are done.
// Import can be repeated after any failure, and beside any other import.
func (f *Fleet) Import(
	ctx context.Context, plan *Import, each func(func(video []byte, total int64) error) error, progress func(int64),
) error {
	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(f.cfg.Brokers...), kgo.ClientID("distributed-counter-operator"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchMaxBytes(2 * parcelBytes),
	}, f.cfg.Kafka...)...)
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer cl.Close()
	defer context.AfterFunc(ctx, cl.Close)() // a context alone does not end the wait for a record in flight
	s := &shipment{f: f, cl: cl, plan: plan, lanes: make([]lane, len(plan.through))}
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
	f     *Fleet
	cl    *kgo.Client
	plan  *Import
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
	topic, sent := s.f.cfg.Topics.Repartition, make(chan error, len(s.lanes[p].sealed))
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
		pos, err := s.f.newestPosition(ctx, int32(p))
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

// maxSpared bounds the erased videos that a position lists for unfinished imports.
const maxSpared = 2000

// spare returns a position that keeps unfinished imports from reviving erased videos, if there are such imports.
func (f *Fleet) spare(p int32, pos window.Position, imports []window.ImportID, videos []string) ([]*kgo.Record, error) {
	var spared []window.Receipt
	for _, id := range imports {
		for _, v := range videos {
			spared = append(spared, window.Receipt{Import: id, Through: v})
		}
	}
	if len(spared) == 0 {
		return nil, nil
	}
	pos.Imports, spared = pos.Imports.With(spared...), nil
	for _, r := range pos.Imports.Receipts {
		if r.Partitions == 0 && slices.Contains(imports, r.Import) {
			spared = append(spared, r)
		}
	}
	if len(spared) > maxSpared {
		return nil, fmt.Errorf("at most %d videos of a partition can be erased while an import is unfinished: "+
			"run counter import again first", maxSpared)
	}
	return []*kgo.Record{
		{Topic: f.cfg.Topics.Changelog, Partition: p, Key: []byte(window.PositionKey), Value: pos.Append(nil)},
	}, nil
}

// importWarnings names the imports that are begun, but not finished.
func (s *sight) importWarnings(warn func(remedy, what string, args ...any)) {
	t := &s.cfg.Topics
	positions := make([]*window.Position, min(len(s.stable[t.Repartition]), len(s.stable[t.Changelog])))
	for p := range positions {
		positions[p] = s.positions[int32(p)]
	}
	for _, id := range window.UnfinishedImports(positions) {
		warn("if counter import is no longer running, run it again with the same file",
			"import %x has added only a part of its totals", id)
	}
}
