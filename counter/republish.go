package main

import (
	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
)

func republishCommand(c *console) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "republish",
		Short: "Write the running counts of all videos again",
		Long: `Makes the processors write the running counts and the total of every video again.
Use this command if gateways or other readers have lost some running counts. No
count changes its value, so it is safe to repeat.
With many videos, republishing takes a while: it is limited
by each partition's COUNTER_LIVE_BUDGET, and videos with new likes come first.

If no processor is running, the counts are written when the next processor starts.
You do not need this command after the topic of running counts was deleted and
created again: in that case, processors republish by themselves.

The command asks for a confirmation first, unless --yes is given.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, err := c.fleet()
			if err != nil {
				return err
			}
			defer f.Close()
			topic := c.settings.Topics.Live
			question := "This writes the running counts of all videos to " + topic +
				" again. Counting pauses for less than a second."
			if err := c.confirm(cmd.Context(), question, yes); err != nil {
				return err
			}
			partitions, err := cluster.Republish(cmd.Context(), f)
			if partitions > 0 {
				c.done("running counts are being written again", "topic", topic, "partitions", partitions)
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for a confirmation")
	return cmd
}
