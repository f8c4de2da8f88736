package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/merge"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/terminal"
)

func mergeCommand(c *console) *cobra.Command {
	var flags changeFlags
	cmd := &cobra.Command{
		Use:   "merge OLD NEW",
		Short: "Move all likes of a video to another id, as after a rename",
		Long: `Moves the viewers' likes and all other likes of the video OLD to NEW, while counting
goes on. A viewer who likes both counts once. No history changes, and later likes of
OLD are not forwarded: run the command again to move them.

If the command is interrupted, run it again. One merge runs at a time: a merge of other
videos refuses while one is running or interrupted. Starting the same merge twice does no
harm. The command shows its plan and asks for a confirmation first, unless --yes is given.

With --output json, it prints the planned "pairs" and "other" likes, the viewers of "both"
videos, those who have "withdrawn" their like, and a "result" of merged, unchanged or
planned.

docs/reference/maintenance.md#merge-a-renamed-page has an example.`,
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
	shownFrom, shownTo, began := terminal.Quote(from), terminal.Quote(to), false
	if !c.settings.VideoRule().Allows([]byte(to)) {
		c.say("Warning: COUNTER_VIDEO_IDS does not allow the id " + shownTo + ", so nobody can like it. " +
			"Check its spelling, or change that setting.")
	}
	plan, err := merge.Run(ctx, f, from, to, func(p merge.Plan) error {
		err := c.approve(ctx, describeMerge(p, shownFrom, shownTo), flags)
		began = err == nil
		return err
	})
	switch {
	case errors.Is(err, errDryRun):
		return c.printLine(merged{plan, "planned"}, err.Error())
	case err != nil && began && !errors.Is(err, merge.ErrBusy):
		return fmt.Errorf("%w; the likes may be half moved: run %s to finish", err, f.Place.Command("merge", from, to))
	case err != nil:
		return err
	case !began:
		return c.printLine(merged{plan, "unchanged"}, shownFrom+" has no likes to move, so nothing was changed")
	}
	c.done("videos merged", "old", from, "new", to, "pairs", plan.Pairs, "other", plan.Other)
	return c.printLine(merged{plan, "merged"}, "moved the likes of "+shownFrom+" to "+shownTo)
}

func describeMerge(p merge.Plan, from, to string) string {
	lines := []string{fmt.Sprintf("This moves %s and %s from %s to %s.",
		terminal.Count(p.Pairs, "like[s] of [a viewer|viewers]"),
		terminal.Count(p.Other, "anonymous or imported like[s]"), from, to)}
	if p.Resumes {
		lines[0] = fmt.Sprintf("This finishes an interrupted merge of %s into %s.", from, to)
	}
	if p.Both > 0 {
		lines = append(lines, terminal.Count(p.Both, "viewer[s] like[s|] both, and count[s|] once."))
	}
	if p.Withdrawn > 0 {
		lines = append(lines, terminal.Count(p.Withdrawn,
			"viewer[s] [has|have] taken the like back under one of the ids, and will like neither."))
	}
	if !p.Resumes { // half a transfer would falsify the numbers
		lines = append(lines, fmt.Sprintf(
			"The total of %s goes from %s to %s. The likes cannot be told apart afterwards.",
			to, thousands(p.Had), thousands(p.Total())))
	}
	return strings.Join(lines, "\n")
}

// warnOfMerges names the unfinished merges. The caller's own work reports what is wrong with the topics.
func (c *console) warnOfMerges(ctx context.Context, f *cluster.Cluster) {
	positions, err := f.Positions(ctx)
	if kclient.IsAway(err) {
		f.Sayf("Warning: cannot check whether a merge is unfinished: %v.", err)
	}
	for _, half := range merge.Unfinished(positions, f.Place) {
		c.say("Warning: " + half.String() + ".")
	}
}
