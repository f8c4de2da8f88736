package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/terminal"
	"distributed-counter/processor/window"
)

// pairFlags are the flags of "counter import" that only concern pairs.
type pairFlags struct {
	on, keepTotals, abandon            bool
	viewerColumn, timeColumn, timeZone string
}

func (p *pairFlags) define(f *pflag.FlagSet) {
	f.BoolVar(&p.on, "pairs", false, "the file says which viewer likes which video")
	f.StringVar(&p.viewerColumn, "viewer-column", "", "with --pairs: the column of viewers: its name, or its number from 1")
	f.StringVar(&p.timeColumn, "time-column", "", "with --pairs: the column of times: its name, its number from 1, or none")
	f.StringVar(&p.timeZone, "time-zone", "UTC", "with --pairs: the zone of times that name none, such as Europe/Berlin")
	f.BoolVar(&p.keepTotals, "keep-totals", false, "with --pairs: add no likes, because the totals include them already")
	f.BoolVar(&p.abandon, "abandon", false, "with --pairs and no file: end an interrupted import whose file is lost")
}

// check refuses flags that would be ignored.
func (p *pairFlags) check(f *pflag.FlagSet) error {
	ignored := []string{"viewer-column", "time-column", "time-zone", "keep-totals", "abandon"}
	why := "needs --pairs"
	if p.on {
		ignored = []string{"total-column", "decimal-mark", "duplicates"}
		why = "is for a file of totals, not for --pairs"
	}
	for _, name := range ignored {
		if f.Changed(name) {
			return fmt.Errorf("--%s %s", name, why)
		}
	}
	return nil
}

// withViewers calls do with a fleet that has viewers.
func (c *console) withViewers(ctx context.Context, do func(*cluster.Cluster, *viewers.Topics) error) error {
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	t, err := viewers.Need(ctx, f)
	if err != nil {
		return err
	}
	return do(f, t)
}

func (c *console) importPairs(ctx context.Context, path string, flags importFlags) error {
	return c.withViewers(ctx, func(f *cluster.Cluster, t *viewers.Topics) error {
		if err := t.Running(ctx); err != nil && !flags.dryRun { // before the file, whose check may take long
			return err
		}
		report := c.everyFewSeconds()
		file, err := pairfile.Read(ctx, path, c.in, pairfile.Options{
			Options: flags.Options.Options, ExactIDs: flags.ExactIDs, VideoColumn: flags.VideoColumn,
			ViewerColumn: flags.pairs.viewerColumn, TimeColumn: flags.pairs.timeColumn, TimeZone: flags.pairs.timeZone,
			Progress: func(rows int64) { report("checked " + thousands(rows) + " rows") },
		})
		if err != nil {
			return err
		}
		defer file.Close()
		return (&pairImport{c: c, fleet: f, topics: t, file: file, flags: flags}).run(ctx)
	})
}

// pairImport is an import of a checked file of pairs.
type pairImport struct {
	c      *console
	fleet  *cluster.Cluster
	topics *viewers.Topics
	file   *pairfile.File
	flags  importFlags

	plan   *imports.PairsPlan
	totals *imports.TotalsPlan // nil if the totals are kept
}

func (i *pairImport) run(ctx context.Context) (err error) {
	c, file := i.c, i.file
	if i.plan, err = imports.PlanPairs(ctx, i.topics, file.Digest, i.flags.pairs.keepTotals); err != nil {
		return err
	}
	result := imported{ID: i.plan.ID.String(), Videos: file.Videos, Pairs: &file.Pairs, Sum: new(big.Int)}
	if !i.flags.pairs.keepTotals {
		result.Sum.SetInt64(file.Pairs)
		// The id comes from the pairs, since other pairs can have the same totals.
		if i.totals, err = imports.PlanTotals(ctx, i.fleet, window.ImportID(i.plan.ID)); err != nil {
			return err
		}
	}
	switch {
	case i.plan.Finished:
		return c.printImport(result, "repeated", "these pairs were imported before, so nothing was changed")
	case file.Pairs == 0:
		return c.printImport(result, "imported", "the file has no pairs, so nothing was changed")
	case i.flags.dryRun:
		c.say(i.describe())
		return c.printImport(result, "planned", "this was a dry run, so nothing was changed")
	}
	if err := c.confirm(ctx, i.describe(), i.flags.yes); err != nil {
		return err
	}
	if err := i.send(ctx); err != nil {
		return fmt.Errorf("%w; some totals and pairs may be added: run the command again to add the rest", err)
	}
	c.done("pairs imported", "id", result.ID, "pairs", file.Pairs, "keep_totals", i.flags.pairs.keepTotals)
	return c.printImport(result, "imported", "imported "+thousands(file.Pairs)+" pairs")
}

func (i *pairImport) send(ctx context.Context) error {
	show, end := i.c.progressOrLines("sent", "pairs")
	defer end()
	addTotals := func() error {
		if i.totals == nil || i.totals.Finished {
			return nil
		}
		i.totals.Queued = false // no pair may be there before its like
		return i.c.sendTotals(ctx, i.fleet, i.totals, i.file.EachTotal, i.file.Videos)
	}
	return imports.Pairs(ctx, i.topics, i.plan.ID, addTotals, i.file.Each, func(done int64) { show(done, i.file.Pairs) })
}

func (i *pairImport) describe() string {
	f := i.file
	lines := append([]string(nil), f.Notes...)
	totals := "Each adds one like to its video's total. No window changes."
	if i.totals == nil {
		totals = "The totals must include their likes already: none is added."
	} else if i.totals.Finished {
		totals = "An earlier run has added their likes to the totals."
	}
	lines = append(lines, fmt.Sprintf("This adds %s pairs of %s viewers and %s videos. %s",
		thousands(f.Pairs), thousands(f.Viewers), thousands(f.Videos), totals))
	if i.plan.Begun {
		lines = append(lines, "An earlier run has added a part of these pairs. Only the rest is added.")
	} else if i.plan.Existing > 0 {
		lines = append(lines, fmt.Sprintf("Warning: the fleet has %s pairs already. A pair of the file that is among them counts as liked twice, so one like is taken from its total, and shows as an unlike in the current window.",
			thousands(i.plan.Existing)))
	}
	return strings.Join(lines, "\n")
}

func (c *console) abandonImports(ctx context.Context, flags importFlags) error {
	return c.withViewers(ctx, func(_ *cluster.Cluster, t *viewers.Topics) error {
		state, err := t.State(ctx)
		if err != nil {
			return err
		}
		ids := state.Unfinished()
		if len(ids) == 0 {
			return errors.New("no import of pairs is unfinished")
		}
		plan := fmt.Sprintf("This ends import %s for good. The totals keep the likes of its missing pairs.",
			strings.Join(ids, " and "))
		if flags.dryRun {
			c.say(plan)
			return nil
		}
		if err := c.confirm(ctx, plan, flags.yes); err != nil {
			return err
		}
		if err := imports.Abandon(ctx, t, ids); err != nil {
			return err
		}
		c.done("imports abandoned", "ids", strings.Join(ids, " "))
		return c.print(map[string][]string{"abandoned": ids}, func(terminal.Screen) []string {
			return []string{"no import of pairs is unfinished any more"}
		})
	})
}
