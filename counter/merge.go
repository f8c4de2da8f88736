package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/merge"
	"distributed-counter/internal/terminal"
)

func mergeCommand(c *console) *cobra.Command {
	var flags changeFlags
	cmd := &cobra.Command{
		Use:   "merge OLD NEW",
		Short: "Move all likes of a video to another id, as after a rename",
		Long: `Moves the pairs and the other likes of the video OLD to the video NEW, while counting
goes on. A viewer who likes both counts once. The history stays with OLD, and later
likes of OLD are not forwarded: run the command again to move them.

If the command is interrupted, run it again. It shows its plan and asks for a
confirmation first, unless --yes is given.`,
		Example: "  counter merge --dry-run /helo/ /hello/\n  counter merge /helo/ /hello/",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, ids []string) error {
			return c.withFleet("merge", func(f *cluster.Cluster) error {
				return c.merge(cmd.Context(), f, ids[0], ids[1], flags)
			})
		},
	}
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().BoolVar(&flags.dryRun, "dry-run", false, "show the plan, but change nothing")
	return cmd
}

// merged is the result of "counter merge".
type merged struct {
	merge.Plan
	Result string `json:"result"` // merged, unchanged or planned
}

func (c *console) merge(ctx context.Context, f *cluster.Cluster, from, to string, flags changeFlags) error {
	if err := cmp.Or(checkVideo(from), checkVideo(to)); err != nil {
		return err
	}
	if from == to {
		return errors.New("the old and the new id are the same")
	}
	shownFrom, shownTo, began := terminal.Quote(from), terminal.Quote(to), false
	plan, err := merge.Run(ctx, f, from, to, func(p merge.Plan) error {
		err := c.approve(ctx, describeMerge(p, shownFrom, shownTo), flags)
		began = err == nil
		return err
	})
	if plan.Staying > 0 {
		c.say("Warning: likes that stay, since their viewers are at the limit of pairs: " + thousands(plan.Staying))
	}
	switch {
	case errors.Is(err, errDryRun):
		return c.printLine(merged{plan, "planned"}, err.Error())
	case err != nil && began:
		return fmt.Errorf("%w; the likes may be half moved: run the command again", err)
	case err != nil:
		return err
	case !began:
		return c.printLine(merged{plan, "unchanged"}, shownFrom+" has no likes to move, so nothing was changed")
	}
	c.done("videos merged", "old", from, "new", to, "pairs", plan.Pairs, "other", plan.Other)
	return c.printLine(merged{plan, "merged"}, "moved the likes of "+shownFrom+" to "+shownTo)
}

func describeMerge(p merge.Plan, from, to string) string {
	if p.Resumes {
		return fmt.Sprintf("This finishes an interrupted merge of %s into %s.", from, to)
	}
	text := fmt.Sprintf("This moves %s likes of viewers and %s other likes from %s to %s.\n",
		thousands(p.Pairs), thousands(p.Other), from, to)
	if p.Both > 0 {
		text += "Viewers who like both, and count once: " + thousands(p.Both) + ".\n"
	}
	return text + fmt.Sprintf("The total of %s goes from %s to %s. The likes cannot be told apart afterwards.",
		to, thousands(p.Had), thousands(p.Had+p.Pairs-p.Both+p.Other))
}
