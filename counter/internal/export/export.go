// Package export reads all pairs, and all totals as of one instant, while counting goes on. It writes nothing
// to Kafka.
//
// The instant is chosen after reading: it is the end of the newest pane that all partitions have published. A video's
// record holds its last ten panes, so the panes after the instant can be subtracted. Choosing the instant first
// would limit the reading to ten panes, since compaction removes the older records meanwhile.
package export

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/spool"
)

// Totals holds all totals at an instant, in a temporary file if there are many. It must be closed.
type Totals struct {
	AsOf time.Time
	Pane time.Duration // the length of the processors' panes
	// PartialImport is set if an import is running or was interrupted, so that only some totals include it.
	PartialImport bool

	snapshot *snapshot
	cut      cut
	sorter   spool.Sorter
}

// Each calls see for every video whose total is not 0, in the order of the ids. The id is valid during the call.
func (t *Totals) Each(see func(video []byte, total int64) error) error {
	return t.snapshot.each(t.cut, see)
}

// Close releases the temporary file.
func (t *Totals) Close() { t.sorter.Close() }

// Read reads the changelog. It fails if the totals cannot be known exactly.
func Read(ctx context.Context, c *cluster.Cluster, progress func(done, all int64)) (_ *Totals, err error) {
	t, r := new(Totals), source{Cluster: c}
	if r.layout, err = r.look(ctx); err != nil {
		return nil, err
	}
	t.snapshot = newSnapshot(c.Topics.Changelog, r.layout.id, r.layout.owners, r.layout.partitions, &t.sorter)
	if err = r.readWhole(ctx, t.snapshot, progress); err == nil {
		t.cut, err = t.snapshot.cut()
	}
	if err != nil {
		t.Close()
		return nil, err
	}
	t.AsOf, t.Pane, t.PartialImport = t.cut.instant().UTC(), t.cut.pane, t.snapshot.importing()
	return t, nil
}

// source is the changelog in Kafka.
type source struct {
	*cluster.Cluster
	layout layout
}

// layout is what must not change while the changelog is read.
type layout struct {
	id                 [16]byte
	owners, partitions int
}

// look returns the layout, or an error if a command is changing the totals.
func (r *source) look(ctx context.Context) (layout, error) {
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	t := r.Topics
	listed, err := r.List.Topics(ctx, t.Changelog, t.Repartition, t.Resize)
	if err != nil {
		return layout{}, fmt.Errorf("list the topics at %v: %w", r.Brokers, err)
	}
	changelog := listed[t.Changelog]
	switch {
	case listed[t.Resize].Err == nil:
		return layout{}, errors.New("the counts are being moved to another number of partitions: finish counter resize first")
	case errors.Is(changelog.Err, kerr.UnknownTopicOrPartition):
		return layout{}, fmt.Errorf("there is no topic %s at %v: check KAFKA_BROKERS and the names of the topics", t.Changelog, r.Brokers)
	case changelog.Err != nil:
		return layout{}, fmt.Errorf("list topic %s: %w", t.Changelog, changelog.Err)
	}
	l := layout{id: changelog.ID, owners: len(changelog.Partitions), partitions: len(changelog.Partitions)}
	if n := len(listed[t.Repartition].Partitions); n > 0 {
		l.owners = min(l.owners, n)
	}
	return l, nil
}

func (r *source) unchanged(ctx context.Context) error {
	now, err := r.look(ctx)
	if err == nil && now != r.layout {
		err = fmt.Errorf("topic %s was replaced or got more partitions while it was read: try again", r.Topics.Changelog)
	}
	return err
}

// readWhole reads all partitions together, so that their ends are those of one moment.
func (r *source) readWhole(ctx context.Context, s *snapshot, progress func(done, all int64)) error {
	topic := r.Topics.Changelog
	ranges, err := r.RangesCutShort(ctx, topic, r.layout.partitions)
	if err == nil {
		from := r.Books()
		from.Intact, from.Meter = true, books.NewMeter(ranges, progress)
		err = books.CatchUp(ctx, from, topic, books.Bookmarks(len(ranges)), s.add)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if changed := r.unchanged(ctx); changed != nil { // it explains a failure, too
		return changed
	}
	return books.WithRemedy(err)
}
