package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/adopt"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/terminal"
)

func adoptCommand(c *console) *cobra.Command {
	var yes, inexact bool
	cmd := &cobra.Command{
		Use:   "adopt",
		Short: "Go on counting in a copy of the topics",
		Long: `Prepares topics that were copied, to a mirrored cluster or from a backup, so that
processors can go on counting there. The offsets in a copy differ from those in
the original. So processors use the timestamps of likes to find where to resume,
and skip the likes that are in the totals and the final counts that exist already.

Copy the changelog, the topics of final counts, the ingestion topic and, if there
are viewers, viewer_likes. Copy only committed records, each once, and keep their
timestamps. deploy/kafka/mirror-maker.properties configures MirrorMaker 2 that way.

Stop copying, and start a processor. It creates the remaining topics, and then
ends with an error, because the copies are not adopted yet. Then run this command,
start all processors and, if there are viewers, run counter repair.
docs/reference/failover.md has the details.

If totals may come out wrong, the command says why and changes nothing, unless
--accept-inexact is given. It also names final counts that are missing or repeated.

A topic that was deleted and created again need not be adopted: processors notice
the change by themselves, and this command prints that there is nothing to adopt.

The command asks for a confirmation first, unless --yes is given.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, err := c.fleet()
			if err != nil {
				return err
			}
			defer f.Close()
			plan, err := adopt.Plan(cmd.Context(), f)
			if err != nil {
				return fmt.Errorf("adopt: %w", err)
			}
			if plan == nil {
				return c.print(plan, func(terminal.Screen) []string {
					return []string{"nothing to adopt: processors work with these topics as they are"}
				})
			}
			if len(plan.Risks) > 0 && !inexact {
				return doubt.InexactCopy.Errorf("adopt: totals may come out wrong, so nothing was changed:\n- "+
					"%s\nIf there is no better copy, add --accept-inexact", strings.Join(plan.Risks, "\n- "))
			}
			if err := c.confirm(cmd.Context(), adoptionText(plan), yes); err != nil {
				return err
			}
			if err := adopt.Run(cmd.Context(), f, plan); err != nil {
				return fmt.Errorf("adopt: %w", err)
			}
			c.done("topics adopted", "from", plan.From, "likes", plan.Likes, "risks", len(plan.Risks))
			return c.print(plan, func(terminal.Screen) []string {
				if plan.Pairs != nil {
					return []string{"adopted: start the processors, and then run counter repair"}
				}
				return []string{"adopted: start the processors"}
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().BoolVar(&inexact, "accept-inexact", false, "go on even if totals may come out wrong")
	return cmd
}

// adoptionText says what an adoption will do, and what it cannot put right.
func adoptionText(plan *adopt.Adoption) string {
	local := func(t time.Time) string { return t.Local().Format(time.DateTime) }
	from := "the first like"
	if !plan.From.IsZero() {
		from = local(plan.From)
	}
	lines := []string{fmt.Sprintf("The changelog is a copy. Processors will go on from %s, and read %s again.",
		from, terminal.Count(plan.Likes, "like[s]"))}
	if plan.OnlyPairs {
		lines = nil
	}
	if plan.Pairs != nil {
		lines = append(lines, fmt.Sprintf("The copy has %s. Totals may differ from them until you run counter repair.",
			terminal.Count(*plan.Pairs, "like[s] of [a viewer|viewers]")))
	}
	for _, m := range plan.Missing {
		lines = append(lines, fmt.Sprintf("%s lacks final counts of the windows from %s to %s. They will not be written again, but their likes are in the totals.", m.Topic, local(m.From), local(m.Until)))
	}
	if plan.Repeated > 0 {
		lines = append(lines, fmt.Sprintf("At least %s twice: the topics were copied twice, or without isolation.level=read_committed. Readers that add up final counts must skip the repeats.",
			terminal.Count(plan.Repeated, "final count[s] [is|are] there")))
	}
	if plan.WithoutPairs {
		lines = append(lines, "Viewers' likes stay in the totals, but who likes what was not copied. Before viewers return, and before any repair, run counter restore --only-pairs with the newest backup: see docs/reference/failover.md.")
	}
	for _, risk := range plan.Risks {
		lines = append(lines, "Totals may come out wrong: "+risk+".")
	}
	return strings.Join(lines, "\n")
}
