// Package fleet offers the verbs of the command counter to Go programs. Pass the result of [ConfigFromEnv] to [Open].
// A method refuses what its verb refuses, but asks for no confirmation. docs/reference/go.md says how to import the
// package, and docs/reference/verbs.md describes each verb.
//
// Only Abort, Fence, Erase, Republish, Adopt, Merge, Unlike, and the methods that import, repair or restore change
// anything in Kafka.
package fleet

import (
	"context"
	"fmt"
	"strings"
	"time"

	"distributed-counter/counter/internal/adopt"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/status"
	"distributed-counter/counter/internal/transactions"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/counter/internal/wiring"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/window"
)

// The arguments and results of the verbs.
type (
	Config        = cluster.Config
	Status        = status.Status
	Viewers       = status.Viewers
	Problem       = status.Problem
	Processor     = status.Processor
	Ready         = status.Ready
	Task          = status.Task
	Transaction   = transactions.Transaction
	Partition     = transactions.Partition
	Adoption      = adopt.Adoption
	MissingFinals = adopt.MissingFinals
	Erasure       = erase.Erasure
	Import        = parcels.Plan
)

// The values of [Ready], and the names of the stages.
const (
	IsReady        = status.IsReady
	NotReady       = status.NotReady
	Gone           = status.Gone
	Unknown        = status.Unknown
	StagePartition = status.StagePartition
	StageCount     = status.StageCount
	StageViewer    = status.StageViewer
)

// Fleet is a fleet in Kafka. It is safe for concurrent use.
type Fleet struct {
	c     *cluster.Cluster
	force bool
}

// ConfigFromEnv returns the configuration that the command counter has in an environment, such as that of
// [os.Environ]. Give it the processors' settings.
func ConfigFromEnv(environ []string) (Config, error) {
	s, kafka, err := wiring.Load(environ)
	if err != nil {
		return Config{}, err
	}
	return wiring.Cluster(s, kafka), nil
}

// Open returns a Fleet. It does not wait for Kafka.
func Open(cfg Config) (*Fleet, error) {
	c, err := cluster.Open(cfg)
	if err != nil {
		return nil, err
	}
	return &Fleet{c: c}, nil
}

// Force returns a Fleet whose Backup, Repair and Adopt go on although likes may be lost, and which counts every row of
// a file in spite of doubts. It shares the connections of f, so close only one of the two.
func (f *Fleet) Force() *Fleet { return &Fleet{c: f.c, force: true} }

// Strict undoes [Fleet.Force]. Its result shares the connections of f too.
func (f *Fleet) Strict() *Fleet { return &Fleet{c: f.c} }

// Close closes the connections to Kafka.
func (f *Fleet) Close() { f.c.Close() }

// Narrate sets the function that gets a line for people while a method waits, and each warning. Without one, warnings
// go to the default logger of log/slog. Call it before any other method.
func (f *Fleet) Narrate(say func(line string)) { f.c.Say = say }

// Look returns the status of the whole fleet.
func (f *Fleet) Look(ctx context.Context) (*Status, error) { return status.Look(ctx, f.c) }

// Misfits returns where the topics differ from those that the settings describe.
func (f *Fleet) Misfits(ctx context.Context, want *schema.Config) ([]Problem, error) {
	return status.Misfits(ctx, f.c, want)
}

// CheckTopics returns an error unless Kafka answers, and has all topics.
func (f *Fleet) CheckTopics(ctx context.Context) error {
	_, err := f.c.Owners(ctx)
	return err
}

// IngestionPartitions returns the number of partitions of the ingestion topic.
func (f *Fleet) IngestionPartitions(ctx context.Context) (int, error) {
	return f.c.IngestionPartitions(ctx)
}

// ViewerTopics returns the topics of viewers, or nil if the fleet has none.
func (f *Fleet) ViewerTopics(ctx context.Context) (*viewers.Topics, error) {
	return viewers.Find(ctx, f.c)
}

// NeedViewers is like [Fleet.ViewerTopics], but fails if there are none.
func (f *Fleet) NeedViewers(ctx context.Context) (*viewers.Topics, error) {
	return viewers.Need(ctx, f.c)
}

// Transactions returns the open transactions, the oldest first.
func (f *Fleet) Transactions(ctx context.Context) ([]Transaction, error) {
	return transactions.List(ctx, f.c)
}

// TooLong reports whether a transaction has been open for longer than that of a processor can be.
func (f *Fleet) TooLong(t *Transaction) bool {
	return transactions.TooLong(t, f.c.TransactionTimeout, time.Now())
}

// Abort ends an open transaction.
func (f *Fleet) Abort(ctx context.Context, t *Transaction) error {
	return transactions.Abort(ctx, f.c, t)
}

// Fence takes over a transactional id, and waits until its open transaction has ended.
func (f *Fleet) Fence(ctx context.Context, id string) error { return f.c.Fence(ctx, id) }

// Republish asks the processors to write the running counts of every video again.
func (f *Fleet) Republish(ctx context.Context) (partitions int, err error) {
	return cluster.Republish(ctx, f.c)
}

// Erase removes the pairs and the counts of videos, and calls done after each partition.
func (f *Fleet) Erase(ctx context.Context, videos []string, done func(Erasure)) error {
	return erase.Videos(ctx, f.c, videos, done)
}

// AwaitFinal waits until all likes so far are in final counts.
func (f *Fleet) AwaitFinal(ctx context.Context) error { return export.AwaitFinal(ctx, f.c) }

// PlanImport finds out how much of some content is imported already.
func (f *Fleet) PlanImport(ctx context.Context, id window.ImportID) (*Import, error) {
	return parcels.Prepare(ctx, f.c, id)
}

// Import adds the totals that each yields in ascending order of their ids.
func (f *Fleet) Import(
	ctx context.Context, plan *Import, each func(func(video []byte, total int64) error) error, progress func(int64),
) error {
	return parcels.Send(ctx, f.c, plan, parcels.Totals(each), progress)
}

// PlanAdoption returns how counting can go on in copies of the topics, or nil if the topics are no copies.
func (f *Fleet) PlanAdoption(ctx context.Context) (*Adoption, error) { return adopt.Plan(ctx, f.c) }

// Adopt carries out a plan. It refuses one with risks, unless the Fleet is from [Fleet.Force].
func (f *Fleet) Adopt(ctx context.Context, plan *Adoption) error {
	if len(plan.Risks) > 0 && !f.force {
		return fmt.Errorf("totals may come out wrong, so nothing was changed: %s: "+
			"if there is no better copy, use Fleet.Force", strings.Join(plan.Risks, "; "))
	}
	return adopt.Run(ctx, f.c, plan)
}

// ImportPairs adds those pairs that are new, and returns their number. The function each yields them in the order of
// viewers and videos, with their times in Unix milliseconds.
func (f *Fleet) ImportPairs(
	ctx context.Context, keepTotals bool, each func(func(viewer, video string, at int64) error) error,
) (int64, error) {
	return imports.Pairs(ctx, f.c, keepTotals, func(see func(pairs.Row) error) error {
		return each(func(viewer, video string, at int64) error {
			return see(pairs.Row{Viewer: viewer, Video: video, At: at})
		})
	}, func(int64) {})
}

// RecordShares moves the likes of an earlier release's pairs to the viewers' shares, unless that is done. It changes
// no total.
func (f *Fleet) RecordShares(ctx context.Context) error { return repair.Record(ctx, f.c) }

// Repair makes the viewers' share of each total equal to the pairs. If many pairs look lost, it changes nothing, and
// fails. With [Fleet.Force], it removes their likes, as "counter repair --force" does.
func (f *Fleet) Repair(ctx context.Context) error {
	_, err := repair.Run(ctx, f.c, repair.Options{Force: f.force}, nil)
	return err
}
