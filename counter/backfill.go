package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/historycopy"
	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
)

// This file is the verb backfill. The history belongs to a gateway and not to Kafka, so the command cannot change it.
// It checks the user's table (package pairfile), writes the likes as one file into the gateway's folder, and follows
// the gateway's reports (backfill_report.go). The gateway's side is gateway/internal/past.

type backfillFlags struct {
	pairfile.DatedOptions
	backfill.Header
	changeFlags
	strict, cumulative bool
}

func backfillCommand(c *console) *cobra.Command {
	var flags backfillFlags
	cmd := &cobra.Command{
		Use:   "backfill FILE [FOLDER | OUT.gz]",
		Short: "Add dated likes to a gateway's history, without changing any total",
		Long: `Adds old likes to the sums, charts and rankings of a running gateway. Import their
totals first. The file is that of "counter import --pairs", or has the columns video,
time and perhaps count; "-" is standard input. It is checked before anything is written.
If its columns could mean two things, the command stops, and names the option.
Counts are added up; pass --cumulative if each is the video's total so far. A date may
also be written as 20240331, in the file and after --before.

The command writes backfill.gz into the gateway's FOLDER, by default that of the settings,
and waits for the result. A repetition adds nothing. The gateway compares the file with the
totals, and refuses one that would double the history. It also refuses a file in whose
period the history has other likes of the same videos, unless you pass --add. So it does after
an earlier backfill, if the file's times name no zone, and the history has about as many
likes within 14 hours of them.

With OUT.gz, the command only writes that file. It never replaces a file of another kind,
and one with more than twice the likes only with --strict=false.

With --output json, it prints a "result" of backfilled, queued, written or planned,
the file's "likes", and how many are "added", "known", "open" or have "no_total".
"history" is how many likes of these videos the history then has, beside their "totals".
It exits with 1 if no video has a total. docs/reference/import.md#backfill has the rules.`,
		Example: "  counter backfill --dry-run likes.csv\n  counter backfill likes.csv",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			flags.DatedOptions = flags.options(cmd.Flags())
			if err := c.backfill(cmd.Context(), args, flags); err != nil {
				return fmt.Errorf("backfill: %w", err)
			}
			return nil
		},
	}
	flags.define(cmd.Flags())
	defineStrict(cmd, &flags.strict)
	return cmd
}

// options returns how the file is read, once the flags are parsed.
func (flags *backfillFlags) options(f *pflag.FlagSet) pairfile.DatedOptions {
	o := flags.DatedOptions
	o.WithoutTotals = flags.IgnoreTotals
	// Leaving the flag out differs from --cumulative=false: only then may the command ask what the counts mean.
	if f.Changed("cumulative") {
		o.Cumulative = new(flags.cumulative)
	}
	return o
}

func (flags *backfillFlags) define(f *pflag.FlagSet) {
	flags.Flags(f)
	f.StringVar(&flags.VideoColumn, "video-column", "", "the column of video ids: its name, or its number from 1")
	f.StringVar(&flags.TimeColumn, "time-column", "", "the column of times")
	f.StringVar(&flags.ViewerColumn, "viewer-column", "", "the column of viewers, or none")
	f.StringVar(&flags.CountColumn, "count-column", "", "the column of counts, or none")
	f.BoolVar(&flags.cumulative, "cumulative", false, "each count is the video's total so far; =false if it has only new likes")
	f.StringVar(&flags.TimeZone, "time-zone", "UTC", "the zone of times that name none")
	f.StringVar(&flags.DateOrder, "date-order", "", "dmy if 01/02/2024 is in February, mdy if it is in January")
	f.StringVar(&flags.DecimalMark, "decimal-mark", "", "point if 1,000 is a thousand, comma if 1.000 is")
	f.StringVar(&flags.Before, "before", "", "take only the likes before this time")
	f.BoolVar(&flags.IgnoreTotals, "ignore-totals", false, "also add likes that the totals lack")
	f.BoolVar(&flags.Add, "add", false, "the file has other likes than the history has in its period: add them")
	f.BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	f.BoolVar(&flags.dryRun, "dry-run", false, "check the file and show the plan, but change nothing")
}

// backfilled is the result of "counter backfill". History and Totals are nil unless the gateway has compared the two.
type backfilled struct {
	backfill.Outcome
	Result  string `json:"result"`
	History *int64 `json:"history,omitempty"`
	Totals  *int64 `json:"totals,omitempty"`
}

// backfills describes the files that the command writes.
var backfills = outfile.Kind{Name: `a file of "counter backfill"`, Measure: measureBackfill}

func measureBackfill(_ string, text io.Reader) (c outfile.Contents, ours bool) {
	_, err := backfill.ReadText(text, func(r backfill.Row) error {
		c.Likes += float64(r.Count)
		return nil
	})
	return c, !errors.Is(err, backfill.ErrForeign)
}

// backfillTarget returns the file to write, and whether it is in a gateway's folder.
func (c *console) backfillTarget(args []string) (path string, inFolder bool, err error) {
	if path, err = c.gatewayFolder(args); err != nil {
		return "", false, err
	}
	if historycopy.HasDatabase(path) {
		return filepath.Join(path, backfill.FileName), true, nil
	}
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
		if _, err := backfills.Read(path); err != nil { // before the table, whose check may take long
			return "", false, err
		}
	}
	if !strings.HasSuffix(path, ".gz") {
		return "", false, fmt.Errorf("%s is no folder that a gateway has used: start the gateway first, or name its folder "+
			"after the file. For a gateway elsewhere, name %s there, and copy that file into its folder", path, backfill.FileName)
	}
	return path, false, nil
}

func (c *console) backfill(ctx context.Context, args []string, flags backfillFlags) error {
	if err := flags.checkInput(args[0]); err != nil {
		return err
	}
	// A dry run writes nothing, so it checks the file even if there is no place to write to.
	path, inFolder, err := c.backfillTarget(args)
	if err != nil && !flags.dryRun {
		return err
	}
	report := c.everyFewSeconds()
	flags.Progress = func(rows int64) { report("checked " + thousands(rows) + " rows") }
	file, err := pairfile.ReadDated(ctx, args[0], c.in, flags.DatedOptions)
	if err != nil {
		return err
	}
	defer file.Close()
	c.say(strings.Join(file.Notes, "\n"))
	if file.Likes == 0 {
		return errors.New("the file has no dated likes to add")
	}
	if !flags.dryRun && (inFolder || isTaken(path)) {
		if err := c.awaitEarlierBackfill(ctx, path); err != nil {
			return err
		}
	}
	planned := backfill.Outcome{Likes: file.Likes}
	if err := c.approve(ctx, describeBackfill(file), flags.changeFlags); errors.Is(err, errDryRun) {
		return c.printLine(backfilled{Outcome: planned, Result: "planned"}, err.Error())
	} else if err != nil {
		return err
	}
	// The gateway judges that by the totals, which --ignore-totals rules out.
	flags.MayBeCumulative = file.MayBeCumulative && !flags.IgnoreTotals
	flags.Unread, flags.Local = file.Unread, file.Local
	modified, err := c.writeBackfill(ctx, path, file, flags)
	if err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	if !inFolder {
		return c.printLine(backfilled{Outcome: planned, Result: "written"},
			"wrote "+path+": copy it into the folder of each gateway, as "+backfill.FileName)
	}
	c.done("backfill handed to the gateway", "file", path, "likes", file.Likes)
	r, err := c.followBackfill(ctx, path, modified)
	// This is no failure: the file stays in the folder, and a gateway takes it when it starts.
	if errors.Is(err, errNoGateway) {
		return c.printLine(backfilled{Outcome: planned, Result: "queued"},
			"the likes wait in "+path+", because "+err.Error())
	} else if err != nil {
		return err
	}
	return c.printBackfill(r, path, file.AddsCounts)
}

func describeBackfill(f *pairfile.Dated) string {
	day := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
	return fmt.Sprintf("This adds %s of %s to the history, from %s to %s. No total changes.\n"+
		"A row is left out if the history has a count of its video in the same %s.", terminal.Count(f.Likes, "like[s]"),
		terminal.Count(f.Videos, "video[s]"), day(f.Oldest), day(f.Newest), cmp.Or(f.Grain(), "ten minutes"))
}

// writeBackfill writes the likes to path, where they appear only as a whole file. It returns the file's modification
// time, which the gateway repeats in its reports to say which file they are about.
func (c *console) writeBackfill(
	ctx context.Context, path string, file *pairfile.Dated, flags backfillFlags,
) (modified time.Time, err error) {
	out, err := backfills.CreateForService(path, outfile.Strict(flags.strict))
	if err != nil {
		return modified, err
	}
	defer out.Discard()
	w := backfill.NewWriter(out, flags.Header)
	report := c.everyFewSeconds()
	var rows int64
	err = file.Each(func(r backfill.Row) error {
		rows++
		if rows%10_000 == 0 {
			report("wrote " + thousands(rows) + " rows")
		}
		return cmp.Or(w.Write(r), ctx.Err())
	})
	if err := cmp.Or(err, w.Close()); err != nil {
		return modified, err
	}
	info, err := out.Stat()
	if err != nil {
		return modified, err
	}
	return info.ModTime(), out.Commit()
}
