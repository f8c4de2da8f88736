package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/terminal"
	"distributed-counter/processor/window"
)

type importFlags struct {
	totals.Options
	yes, dryRun bool
	pairs       pairFlags
}

func importCommand(c *console) *cobra.Command {
	var flags importFlags
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Add totals or viewers' likes from a file, without changing any window",
		Long: `Adds the totals in a CSV file to the totals of its videos, while counting goes on.
No window, history or trending list of a period changes. The file has the columns
video and total; "-" is standard input. It is checked before anything is written.

The same totals imported twice are added once. If the command is interrupted, run
it again. If no processor is running, the totals wait in Kafka until one starts.
Upgrade all processors first: earlier versions cannot read imported totals.

With --pairs, the file says who likes what, in the columns viewer, video and, if it has
one, time. Each pair is added, and adds one like to its video's total. Processors must
be running.

The command asks for a confirmation first, unless --yes is given.`,
		Example: "  counter import --dry-run totals.csv\n  counter import totals.csv\n  counter import --pairs likes.csv",
		Args: func(cmd *cobra.Command, args []string) error {
			if flags.pairs.abandon {
				return cobra.ExactArgs(0)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			err := flags.pairs.check(cmd.Flags())
			switch {
			case err != nil:
			case flags.pairs.abandon:
				err = c.abandonImports(cmd.Context(), flags)
			case args[0] == "-" && !flags.yes && !flags.dryRun:
				err = errors.New("standard input cannot hold both the file and a confirmation: add --yes or --dry-run")
			case flags.pairs.on:
				err = c.importPairs(cmd.Context(), args[0], flags)
			default:
				err = c.importFile(cmd.Context(), args[0], flags)
			}
			if err != nil {
				return fmt.Errorf("import: %w", err)
			}
			return nil
		},
	}
	flags.Flags(cmd.Flags())
	flags.pairs.define(cmd.Flags())
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().BoolVar(&flags.dryRun, "dry-run", false, "check the file and show the plan, but change nothing")
	return cmd
}

// imported is the result of "counter import".
type imported struct {
	ID     string   `json:"id"`
	Videos int64    `json:"videos"`
	Sum    *big.Int `json:"sum"`
	Pairs  *int64   `json:"pairs,omitempty"`
	Result string   `json:"result"` // imported, queued, repeated or planned
}

func (c *console) importFile(ctx context.Context, path string, flags importFlags) error {
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Owners(ctx); err != nil { // before the file, whose check may take long
		return err
	}
	report := c.everyFewSeconds()
	flags.Progress = func(rows, _ int64) { report("checked " + thousands(rows) + " rows") }
	file, err := totals.Read(ctx, path, c.in, flags.Options)
	if err != nil {
		return err
	}
	defer file.Close()
	plan, err := imports.PlanTotals(ctx, f, window.ImportID(file.Digest[:]))
	if err != nil {
		return err
	}
	result := imported{ID: fmt.Sprintf("%x", plan.ID), Videos: file.Videos, Sum: file.Sum}
	switch {
	case plan.Finished:
		return c.printImport(result, "repeated", "these totals were imported before, so nothing was changed")
	case flags.dryRun:
		fmt.Fprintln(c.err, describeImport(file, plan))
		return c.printImport(result, "planned", "this was a dry run, so nothing was changed")
	}
	if err := c.confirm(ctx, describeImport(file, plan), flags.yes); err != nil {
		return err
	}
	if err := c.sendTotals(ctx, f, plan, file.Each, file.Videos); err != nil {
		return fmt.Errorf("%w; some totals may be added: run the command again to add the rest", err)
	}
	c.done("totals imported", "id", result.ID, "videos", file.Videos, "sum", file.Sum, "queued", plan.Queued)
	if plan.Queued {
		return c.printImport(result, "queued", "the totals wait in Kafka: start the processors, "+
			"and run the command again to see that all are added")
	}
	return c.printImport(result, "imported", "imported the totals of "+thousands(file.Videos)+" videos")
}

func (c *console) sendTotals(
	ctx context.Context, f *cluster.Cluster, plan *imports.TotalsPlan, each func(func([]byte, int64) error) error, videos int64,
) error {
	show, end := c.progressOrLines("sent", "totals")
	defer end()
	return imports.Totals(ctx, f, plan, each, func(done int64) { show(done, videos) })
}

// everyFewSeconds returns a function that prints a line of progress, unless it has just done so.
func (c *console) everyFewSeconds() func(line string) {
	last := time.Now()
	return func(line string) {
		if time.Since(last) >= 3*time.Second {
			last = time.Now()
			fmt.Fprintln(c.err, line)
		}
	}
}

func (c *console) printImport(i imported, result, line string) error {
	i.Result = result
	return c.print(i, func(s terminal.Screen) []string { return s.Wrap(line, 0) })
}

func describeImport(file *totals.File, plan *imports.TotalsPlan) string {
	sum := file.Sum.String()
	if file.Sum.IsInt64() {
		sum = thousands(file.Sum.Int64())
	}
	lines := append([]string(nil), file.Notes...)
	lines = append(lines,
		fmt.Sprintf("This adds %s likes to the totals of %s videos. No window changes.", sum, thousands(file.Videos)),
		"Afterwards, processors of versions without this command cannot count here.")
	if plan.Begun {
		lines = append(lines, "An earlier run has added a part of these totals. Only the rest is added.")
	}
	if plan.Queued {
		lines = append(lines, "No processor is running, so the totals wait in Kafka until one starts.")
	}
	return strings.Join(lines, "\n")
}
