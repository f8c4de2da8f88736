package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/internal/terminal"
)

func adoptCommand(c *console) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "adopt",
		Short: "Go on counting in a copy of the topics",
		Long: `Prepares topics that were copied, for example to a mirrored cluster, so that
processors can go on counting there. All totals are kept. The offsets in a copy
differ from those in the original. So processors use the timestamps of likes to
find where to resume, and skip the likes that are in final counts already.

Copy the changelog, the topics of final counts, and the ingestion topic. The likes
must keep their timestamps (message.timestamp.type=CreateTime). Stop copying, and
start a processor. It creates the remaining topics, and then ends with an error,
because the copies are not adopted yet. Then run this command, and start all
processors.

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
			plan, err := f.PlanAdoption(cmd.Context())
			if err != nil {
				return fmt.Errorf("adopt: %w", err)
			}
			if plan == nil {
				return c.print(plan, func(terminal.Screen) []string {
					return []string{"nothing to adopt: processors work with these topics as they are"}
				})
			}
			from := "the first like"
			if !plan.From.IsZero() {
				from = plan.From.Local().Format(time.DateTime)
			}
			text := fmt.Sprintf("These topics are copies. Processors will go on from %s, and read %s likes again.", from, thousands(plan.Likes))
			if plan.Restamped {
				text += "\nThe copied likes are stamped with the time of copying, not with their original time. " +
					"So likes close to the point at which processors resume may be counted twice, or not at all."
			}
			if err := c.confirm(cmd.Context(), text, yes); err != nil {
				return err
			}
			if err := f.Adopt(cmd.Context(), plan); err != nil {
				return fmt.Errorf("adopt: %w", err)
			}
			c.done("topics adopted", "from", plan.From, "likes", plan.Likes)
			return c.print(plan, func(terminal.Screen) []string { return []string{"adopted: start the processors"} })
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for a confirmation")
	return cmd
}
