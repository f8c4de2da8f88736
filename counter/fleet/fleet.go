// Package fleet offers the verbs of the command counter to Go programs. Pass the result of [ConfigFromEnv] to [Open].
// A method refuses what its verb refuses, but asks for no confirmation. docs/reference/http.md#the-go-api says how
// to import the package, and "counter help" describes each command.
//
// Look, Backup, AwaitFinal and PlanAdoption change nothing in Kafka.
package fleet

import (
	"context"
	"fmt"
	"strings"

	"distributed-counter/counter/internal/adopt"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/counter/internal/status"
)

// The arguments and results of the verbs.
type (
	Config   = cluster.Config
	Status   = status.Status
	Adoption = adopt.Adoption
	Erasure  = erase.Erasure
)

// Fleet is a fleet in Kafka. It is safe for concurrent use.
type Fleet struct {
	c     *cluster.Cluster
	force bool
}

// ConfigFromEnv returns the configuration that the command counter has in an environment, such as that of
// [os.Environ]. Give it the processors' settings.
func ConfigFromEnv(environ []string) (Config, error) {
	s, kafka, err := cluster.LoadSettings(environ)
	if err != nil {
		return Config{}, err
	}
	return cluster.ConfigFrom(s, kafka), nil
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
// a file in spite of doubts, as the flags --accept, --add and --bring-back do. It shares the connections of f, so
// close only one of the two.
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

// Erase removes the pairs and the counts of videos, and calls done after each partition.
func (f *Fleet) Erase(ctx context.Context, videos []string, done func(Erasure)) error {
	return erase.Videos(ctx, f.c, videos, done)
}

// Resize changes the number of repartition partitions, while all processors are stopped. If it is interrupted, call it
// again.
func (f *Fleet) Resize(ctx context.Context, partitions int) error {
	r, err := resize.Open(resize.Config{
		Brokers: f.c.Brokers, Kafka: f.c.Kafka, Topics: f.c.Topics, Group: f.c.Group, Fence: f.c.Fence,
	})
	if err != nil {
		return err
	}
	defer r.Close()
	plan, err := r.Plan(ctx, partitions)
	if err != nil {
		return err
	}
	return r.Run(ctx, plan)
}

// AwaitFinal waits until all likes so far are in final counts.
func (f *Fleet) AwaitFinal(ctx context.Context) error { return export.AwaitFinal(ctx, f.c) }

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

// RecordShares moves the likes of the pairs to the viewers' shares, if the totals have none yet. It changes no total.
func (f *Fleet) RecordShares(ctx context.Context) error { return repair.Record(ctx, f.c) }

// Repair makes the viewers' share of each total equal to the pairs. If many pairs look lost, it changes nothing, and
// fails. With [Fleet.Force], it removes their likes, as "counter repair --force" does.
func (f *Fleet) Repair(ctx context.Context) error {
	_, err := repair.Run(ctx, f.c, repair.Options{Force: f.force}, nil)
	return err
}
