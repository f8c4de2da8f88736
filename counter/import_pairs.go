package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/terminal"
)

// pairFlags are the flags of "counter import" that concern pairs.
type pairFlags struct {
	on, keepTotals, abandon            bool
	viewerColumn, timeColumn, timeZone string
	dateOrder                          string
}

func (p *pairFlags) define(f *pflag.FlagSet) {
	f.BoolVar(&p.on, "pairs", false, "the file says which viewer likes which video")
	f.StringVar(&p.viewerColumn, "viewer-column", "", "with --pairs: the column of viewers: its name, or its number from 1")
	f.StringVar(&p.timeColumn, "time-column", "", "with --pairs: the column of times: its name, its number from 1, or none")
	f.StringVar(&p.timeZone, "time-zone", "UTC", "with --pairs: the zone of times that name none, such as Europe/Berlin or +05:30")
	f.StringVar(&p.dateOrder, "date-order", "", "with --pairs: dmy if 01/02/2024 is in February, mdy if it is in January")
	f.BoolVar(&p.keepTotals, "keep-totals", false, "with --pairs: add no likes, because the totals include them already")
	f.BoolVar(&p.abandon, "abandon", false, "without a file: end interrupted imports and restores")
}

// check refuses flags that would be ignored.
func (p *pairFlags) check(f *pflag.FlagSet) error {
	ignored := []string{"viewer-column", "time-column", "time-zone", "date-order", "keep-totals"}
	why := "needs --pairs"
	if p.on {
		ignored = []string{"total-column", "decimal-mark", "duplicates", "set"}
		why = "is for a file of totals, not for --pairs"
	}
	for _, name := range ignored {
		if f.Changed(name) {
			return fmt.Errorf("--%s %s", name, why)
		}
	}
	return nil
}

func (f *importFlags) pairOptions() pairfile.Options {
	return pairfile.Options{
		Options: f.Options.Options, VideoColumn: f.VideoColumn, ViewerColumn: f.pairs.viewerColumn,
		TimeColumn: f.pairs.timeColumn, TimeZone: f.pairs.timeZone, DateOrder: f.pairs.dateOrder,
	}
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

func (c *console) importPairs(ctx context.Context, f *cluster.Cluster, path string, flags importFlags) error {
	t, err := viewers.Need(ctx, f)
	if err != nil {
		return err
	}
	if err := t.Running(ctx); err != nil && !flags.dryRun { // before the file, whose check may take long
		return err
	}
	report := c.everyFewSeconds()
	options := flags.pairOptions()
	options.Progress = func(rows int64) { report("checked " + thousands(rows) + " rows") }
	file, err := pairfile.Read(ctx, path, c.in, options)
	if err != nil {
		return err
	}
	defer file.Close()
	return c.addPairs(ctx, t, file, flags)
}

func (c *console) addPairs(ctx context.Context, t *viewers.Topics, file *pairfile.File, flags importFlags) error {
	state, err := t.State(ctx)
	if err != nil {
		return err
	}
	repeated, err := imports.ImportedEarlier(state, file)
	if err != nil {
		return err
	}
	keepTotals := flags.pairs.keepTotals
	id := imports.PairsID(file, keepTotals)
	result := imported{ID: id.String(), Videos: file.Videos, Pairs: &file.Pairs, Sum: new(big.Int)}
	if !keepTotals {
		result.Sum.SetInt64(file.Pairs)
	}
	switch {
	case repeated:
		return c.printImport(result, "repeated", "these likes were imported before, so nothing was changed")
	case file.Pairs == 0:
		return c.printImport(result, "imported", "the file has no likes, so nothing was changed")
	}
	notes, err := imports.CheckPairs(ctx, t, file, flags.answers())
	if err != nil {
		return err
	}
	plan := strings.Join(append([]string{describePairs(file, keepTotals)}, notes...), "\n")
	if err := c.approve(ctx, plan, flags.changeFlags); errors.Is(err, errDryRun) {
		return c.printImport(result, "planned", err.Error())
	} else if err != nil {
		return err
	}
	if err := parcels.ClaimPairs(ctx, t.Cluster, file.Fleet, file.Digest); err != nil {
		return err
	}
	show, end := c.progressOrLines("sent", "likes")
	added, err := imports.Pairs(ctx, t.Cluster, keepTotals, file.Each, func(done int64) { show(done, file.Pairs) })
	if end(); err != nil {
		return fmt.Errorf("%w; some likes may be added: run the command again to add the rest", err)
	}
	c.done("pairs imported", "id", result.ID, "pairs", file.Pairs, "added", added, "keep_totals", keepTotals)
	line, rest := "imported "+terminal.Count(added, "like[s]"), ""
	if result.Added = &added; added < file.Pairs {
		rest = "; " + terminal.Count(file.Pairs-added,
			"other[s] [was|were] known, taken back by [its viewer|their viewers], or beyond a viewer's limit")
	}
	if added == 0 {
		return c.printImport(result, "repeated", "these likes were imported before, or taken back, so nothing was changed")
	}
	return c.printImport(result, "imported", line+rest)
}

func describePairs(f *pairfile.File, keepTotals bool) string {
	effect := "Each new one adds a like to its video's total. No history changes."
	switch {
	case keepTotals:
		effect = "The totals must include their likes already: none is added."
	case f.Windowed > 0:
		effect = "Each new one adds a like to its video's total. The history gets up to " +
			terminal.Count(f.Windowed, "like[s]") + " at the present time, to make up for the unlikes."
	}
	plan := fmt.Sprintf("The file has %s, of %s and %s. This adds those that are missing. %s",
		terminal.Count(f.Pairs, "like[s]"), terminal.Count(f.Viewers, "viewer[s]"),
		terminal.Count(f.Videos, "video[s]"), effect)
	if f.Dated && !f.Saved {
		plan += "\nImported likes are in no period, although the file has their times. To put them into sums, charts " +
			"and rankings, run \"counter backfill\" with the same file afterwards."
	}
	return strings.Join(append(slices.Clone(f.Notes), plan), "\n")
}
