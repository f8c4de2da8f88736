package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/terminal"
)

type importFlags struct {
	totals.Options
	changeFlags
	set, onlyRaise bool
	add, bringBack bool
	pairs          pairFlags
}

func (f *importFlags) define(set *pflag.FlagSet) {
	f.Flags(set)
	f.pairs.define(set)
	set.BoolVar(&f.yes, "yes", false, "do not ask for a confirmation")
	set.BoolVar(&f.dryRun, "dry-run", false, "check the file and show the plan, but change nothing")
	set.BoolVar(&f.set, "set", false, "make the listed totals equal to the file's, instead of adding to them")
	set.BoolVar(&f.onlyRaise, "only-raise", false, "with --set: keep the totals that are above the file's")
	set.BoolVar(&f.add, "add", false, "the file has other likes than the fleet: add them")
	set.BoolVar(&f.bringBack, "bring-back", false, "go on although erased likes may return")
}

func (f *importFlags) answers() imports.Answers {
	return imports.Answers{Add: f.add, KeepTotals: f.pairs.keepTotals, BringBack: f.bringBack,
		FewerLikes: slices.Contains(f.Accept, string(doubt.PairsBeyondTotals))}
}

func importCommand(c *console) *cobra.Command {
	var flags importFlags
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Add totals or viewers' likes from a file, without changing any window",
		Long: `Adds the totals in a CSV file to the totals of its videos, while counting goes on.
No window, history or trending list of a period changes. The file has the columns
video and total; "-" is standard input. It is checked before anything is written.
For a log with one anonymous like in each row, pass --total-column none.

The same totals imported twice are added once. If the command is interrupted, run
it again. If no processor is running, the totals wait in Kafka until one starts,
and "counter resize" refuses meanwhile. The topics must exist. Run the
import again later to confirm that all totals are added.

Totals may be negative. The plan notes that, since some tables write -1 for an unknown
number. Adding a total of 0 stores nothing. Two imports may run at once, and each is
added once. If a video is erased meanwhile, the rest of the import leaves it out. While
an import of totals is unfinished, at most 2,000 videos of each partition can be erased,
because the fleet must remember them.

With --set, each listed total becomes the file's. Use it to correct an import.

With --pairs, the file says who likes what, in the columns viewer, video and, if it has
one, time. Each like that the fleet lacks is added, unless its viewer has
taken it back since. So the same, a longer or a corrected file adds no like twice.
A file that "counter unlike" has saved also makes up for its unlikes in the history.

With --set or --pairs, the processors must be running.

The command stops if the file could mean two things, if likes may count twice, or if
erased ones may return. It then names the option that settles that question, which --yes
does not do. Otherwise it shows its plan, and asks for a confirmation, unless --yes is given.

With --output json, it prints "id", "videos", "sum", and a "result" of imported, queued,
repeated or planned. --pairs adds "pairs", and "added" for the number of new likes; its
result is never queued. --set prints what "counter repair" does.

docs/reference/import.md has the recipes and the formats.`,
		Example: "  counter import --dry-run totals.csv\n  counter import totals.csv\n" +
			"  counter import --set totals.csv\n  counter import --pairs likes.csv",
		Args: func(cmd *cobra.Command, args []string) error {
			if flags.pairs.abandon {
				return cobra.ExactArgs(0)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.withFleet("import", func(f *cluster.Cluster) error {
				if err := flags.pairs.check(cmd.Flags()); err != nil {
					return err
				}
				if flags.onlyRaise && !flags.set {
					return errors.New("--only-raise needs --set")
				}
				if flags.add && (flags.set || flags.pairs.keepTotals) {
					return errors.New("--add goes with neither --set nor --keep-totals")
				}
				flags.add = flags.add || cmd.Flags().Changed("keep-totals") && !flags.pairs.keepTotals
				if flags.pairs.abandon {
					return c.abandonImports(cmd.Context(), f, flags)
				}
				if err := flags.checkInput(args[0]); err != nil {
					return err
				}
				if flags.pairs.on {
					return c.importPairs(cmd.Context(), f, args[0], flags)
				}
				return c.importTotals(cmd.Context(), f, args[0], flags)
			})
		},
	}
	flags.define(cmd.Flags())
	return cmd
}

// imported is the result of "counter import".
type imported struct {
	ID     string   `json:"id"`
	Videos int64    `json:"videos"`
	Sum    *big.Int `json:"sum"`
	Pairs  *int64   `json:"pairs,omitempty"`
	Added  *int64   `json:"added,omitempty"` // those of the pairs that were new
	Result string   `json:"result"`          // imported, queued, repeated or planned
}

func (c *console) importTotals(ctx context.Context, f *cluster.Cluster, path string, flags importFlags) error {
	if _, err := f.Owners(ctx); err != nil { // before the file, whose check may take long
		return err
	}
	report := c.everyFewSeconds()
	flags.Progress = func(rows int64) { report("checked " + thousands(rows) + " rows") }
	file, err := totals.Read(ctx, path, c.in, flags.Options)
	if err != nil {
		return err
	}
	defer file.Close()
	if !flags.set {
		return c.addTotals(ctx, f, file, flags)
	}
	notes, err := imports.CheckSet(ctx, f, file.Each, flags.answers())
	if err != nil {
		return err
	}
	for _, note := range slices.Concat(file.Notes, notes) {
		c.say(note)
	}
	return c.correct(ctx, flags.changeFlags, "the totals equal those of the file",
		func(confirm func(*repair.Plan) error) (*repair.Plan, error) {
			return imports.Set(ctx, f, file.Each, flags.onlyRaise, confirm)
		})
}

func (c *console) addTotals(ctx context.Context, f *cluster.Cluster, file *totals.File, flags importFlags) error {
	plan, err := parcels.Prepare(ctx, f, importid.OfFile(file.Digest))
	if err != nil {
		return err
	}
	result := imported{ID: fmt.Sprintf("%x", plan.ID), Videos: file.Videos, Sum: file.Sum}
	if plan.Finished {
		return c.printImport(result, "repeated", "these totals were imported before, so nothing was changed")
	}
	var source []parcels.FleetName
	if file.Manifest != nil {
		source = file.Manifest.Fleet
	}
	if err := parcels.CheckLineage(ctx, f, source, file.Digest); errors.Is(err, parcels.ErrKnownLikes) {
		return fmt.Errorf("%w; to make the totals equal to the file's, add --set", err)
	} else if err != nil {
		return err
	}
	notes, err := imports.CheckTotals(ctx, f, file.Each, plan, flags.answers())
	if err != nil {
		return err
	}
	if err := c.approve(ctx, describeImport(file, plan, notes), flags.changeFlags); errors.Is(err, errDryRun) {
		return c.printImport(result, "planned", err.Error())
	} else if err != nil {
		return err
	}
	show, end := c.progressOrLines("sent", "totals")
	if err = parcels.ClaimLineage(ctx, f, source, file.Digest); err == nil {
		err = parcels.Send(ctx, f, plan, parcels.Totals(file.Each), func(done int64) { show(done, file.Videos) })
	}
	if end(); err != nil {
		return fmt.Errorf("%w; some totals may be added: run the command again to add the rest", err)
	}
	c.done("totals imported", "id", result.ID, "videos", file.Videos, "sum", file.Sum, "queued", plan.Queued)
	if plan.Queued {
		return c.printImport(result, "queued", "the totals wait in Kafka: start the processors, "+
			"and run the command again to see that all are added")
	}
	return c.printImport(result, "imported", "imported "+terminal.Agree(file.Videos, "the total[s] of ")+
		terminal.Count(file.Videos, "video[s]"))
}

func (c *console) printImport(i imported, result, line string) error {
	i.Result = result
	return c.printLine(i, line)
}

func describeImport(file *totals.File, plan *parcels.Plan, notes []string) string {
	lines := append(slices.Clone(file.Notes), fmt.Sprintf("This adds %s %s to %s of %s. No history changes.",
		bigThousands(file.Sum), terminal.Agree(file.Sum.Int64(), "like[s]"),
		terminal.Agree(file.Videos, "the total[s]"), terminal.Count(file.Videos, "video[s]")))
	if plan.Begun {
		lines = append(lines, "An earlier run has added a part of these totals. Only the rest is added.")
	}
	if plan.Queued {
		lines = append(lines, "No processor is running, so the totals wait in Kafka until one starts.")
	}
	return strings.Join(append(lines, notes...), "\n")
}

func (c *console) abandonImports(ctx context.Context, f *cluster.Cluster, flags importFlags) error {
	unfinished, err := imports.FindUnfinished(ctx, f)
	if err != nil {
		return err
	}
	ids := unfinished.IDs()
	c.warnOfMerges(ctx, f) // ending one would lose or double likes
	if len(ids) == 0 {
		return errors.New("no import is unfinished")
	}
	plan := fmt.Sprintf("This ends import %s for good. What it has added stays; counter import --set corrects totals.",
		strings.Join(ids, " and "))
	if err := c.approve(ctx, plan, flags.changeFlags); errors.Is(err, errDryRun) {
		return nil
	} else if err != nil {
		return err
	}
	if err := unfinished.Abandon(ctx, f); err != nil {
		return err
	}
	c.done("imports abandoned", "ids", strings.Join(ids, " "))
	return c.printLine(map[string][]string{"abandoned": ids}, "no import is unfinished any more")
}
