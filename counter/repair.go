package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/internal/terminal"
)

func repairCommand(c *console) *cobra.Command {
	var flags changeFlags
	var options repair.Options
	cmd := &cobra.Command{
		Use:   "repair",
		Short: "Make each video's total agree with the viewers who like it",
		Long: `A video's total consists of the viewers' share and the other likes: anonymous ones,
and imported totals. This command makes the viewers' share equal to the number of
viewers who like the video, and keeps the other likes. Counting goes on, and no window
changes.

With --only-viewers, it also removes all other likes, so that only viewers' likes count.

If viewer_likes lacks many of the viewers' likes in the totals, its records look lost,
and the command refuses. Bring them back with "counter restore --only-pairs", or give them
up with --force. It counts those likes in the whole fleet, and refuses in three cases:
they are 1,000 or more; they are more than half of all viewers' likes; or they are both
10 or more and at least a tenth.

If "counter status" says that the totals do not record which likes belong to viewers,
the repair records that, and changes no total.

If the command is interrupted, run it again. It shows its plan and asks for a
confirmation first, unless --yes is given.

With --output json, it prints "videos", "added", "removed", the "first" few changes, and
a "result" of corrected, unchanged or planned. docs/reference/import.md#repair has an example.`,
		Example: "  counter repair --dry-run\n  counter repair",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.withFleet("repair", func(f *cluster.Cluster) error {
				return c.correct(cmd.Context(), flags, "the viewers' share of every video equals the viewers who like it",
					func(confirm func(*repair.Plan) error) (*repair.Plan, error) {
						return repair.Run(cmd.Context(), f, options, confirm)
					})
			})
		},
	}
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().BoolVar(&flags.dryRun, "dry-run", false, "show the plan, but change nothing")
	cmd.Flags().BoolVar(&options.Force, "force", false, "go on even if viewers' likes look lost, and remove them")
	cmd.Flags().BoolVar(&options.OnlyViewers, "only-viewers", false, "also remove all likes that belong to no viewer")
	return cmd
}

// corrected is the result of "counter repair" and "counter import --set".
type corrected struct {
	*repair.Plan
	Result string `json:"result"` // corrected, unchanged or planned
}

// correct runs a correction of totals, and prints its result. The text right says why there may be nothing to do.
func (c *console) correct(
	ctx context.Context, flags changeFlags, right string,
	run func(confirm func(*repair.Plan) error) (*repair.Plan, error),
) error {
	began := false
	plan, err := run(func(p *repair.Plan) error {
		err := c.approve(ctx, describeCorrection(p), flags)
		began = err == nil
		return err
	})
	switch {
	case errors.Is(err, errDryRun):
		return c.printLine(corrected{plan, "planned"}, err.Error())
	case err != nil && began:
		return fmt.Errorf("%w; some totals may be corrected: run the command again for the rest", err)
	case err != nil:
		return err
	case !began:
		return c.printLine(corrected{plan, "unchanged"}, right+", so nothing was changed")
	case plan.Videos == 0:
		c.done("shares recorded")
		return c.printLine(corrected{plan, "corrected"}, "recorded which likes belong to viewers")
	}
	c.done("totals corrected", "videos", plan.Videos, "added", plan.Added, "removed", plan.Removed)
	return c.printLine(corrected{plan, "corrected"}, "corrected "+terminal.Count(plan.Videos, "video[s]"))
}

func describeCorrection(p *repair.Plan) string {
	var lines []string
	if p.Records {
		lines = append(lines, "This records which likes of each total belong to viewers. That alone changes no total.")
	}
	if p.Videos > 0 {
		lines = append(lines, fmt.Sprintf("This corrects %s: it adds %s to totals, and removes %s. No window changes.",
			terminal.Count(p.Videos, "video[s]"), bigCount(p.Added, "like[s]"), bigThousands(p.Removed)))
	}
	for _, v := range p.First {
		lines = append(lines, fmt.Sprintf("  %s: from %s to %s", terminal.Visible(v.Video), thousands(v.From), thousands(v.To)))
	}
	if more := p.Videos - int64(len(p.First)); more > 0 {
		lines = append(lines, "  and "+thousands(more)+" more")
	}
	if p.Removed.Sign() > 0 {
		lines = append(lines, "To be able to undo this, "+repair.SaveFirst+".")
	}
	return strings.Join(lines, "\n")
}

func bigCount(n *big.Int, phrase string) string {
	if n.IsInt64() {
		return terminal.Count(n.Int64(), phrase)
	}
	return n.String() + " " + terminal.Agree(0, phrase)
}

func bigThousands(n *big.Int) string {
	if n.IsInt64() {
		return thousands(n.Int64())
	}
	return n.String()
}
