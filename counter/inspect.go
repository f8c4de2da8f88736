package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/audit"
	"distributed-counter/internal/terminal"
)

func inspectCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "inspect VIDEO",
		Short: "Show a video's counts in each stage, and whether the stages agree",
		Long: `Shows several counts of a video: the total that viewers see, the likes that are
published, the likes in windows that are still open, and the newest final counts.
Each count is read from its own topic. The exit status is 1 if the counts disagree.

The command searches the topics backwards from their ends, so it can be slow for
a video that has no recent likes.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var cfg audit.Config
			c.auditable(&cfg)
			i, err := audit.Inspect(cmd.Context(), cfg, args[0])
			if err != nil {
				return fmt.Errorf("inspect %s: %w", args[0], err)
			}
			if err := c.print(i, func(s terminal.Screen) []string { return inspectLines(i, s) }); err != nil {
				return err
			}
			if len(i.Disagreements) > 0 {
				return errFinding
			}
			return nil
		},
	}
}

func inspectLines(i *audit.Inspection, s terminal.Screen) []string {
	state := s.Paint(terminal.Green, "OK")
	if len(i.Disagreements) > 0 {
		state = s.Paint(terminal.Red, "DISAGREE")
	}
	lines := []string{fmt.Sprintf("%s  %s, in repartition partition %d", state, terminal.Plain(i.Video), i.Partition)}
	for _, d := range i.Disagreements {
		lines = append(lines, s.Wrap(d, 0)...)
	}
	running, until := "none yet", ""
	if i.Running != nil {
		running = thousands(*i.Running)
	}
	if !i.Until.IsZero() {
		until = "up to " + i.Until.Local().Format(time.DateTime)
	}
	grid := terminal.Grid{Columns: []terminal.Column{{Name: "WHAT"}, {Name: "LIKES", Right: true}, {Name: "WHEN"}}}
	grid.Add("running total", running, "")
	grid.Add("published", thousands(i.Published), until)
	grid.Add("open", thousands(i.Open), "")
	for _, f := range i.Finals {
		grid.Add("last "+f.Type, thousands(int64(f.Count)-int64(f.Unlikes)), fmt.Sprintf("%s to %s, total %s",
			f.Start.Local().Format(time.DateTime), f.End.Local().Format(time.TimeOnly), thousands(f.Total)))
	}
	return append(append(lines, ""), grid.Lines(s, 0)...)
}
