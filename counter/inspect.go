package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/inspect"
	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/terminal"
)

func inspectCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "inspect VIDEO",
		Short: "Show a video's counts in each stage, and whether the stages agree",
		Long: `Shows several counts of a video: the total that viewers see, the likes that are
published, the likes in windows that are still open, and the newest final counts.
Each count is read from its own topic. The exit status is 1 if the counts disagree,
if the video has no likes, or if a problem keeps likes from being counted.

The running total must equal the published likes plus the open ones, and the total in
the newest final counts must equal that in the changelog. Otherwise it says DISAGREE.

Likes may arrive while the command reads. The running total may then differ from
the published plus the open likes: it agrees if these have added up to it at any
moment since the command began. For example, a running total of 300 agrees with 250
published and 53 open likes if the last three have only just come. Running counts lag
a little, so the command tries three more times, a second apart, before it reports a
disagreement. On a busy video, an error that is smaller than the changes during the
command can therefore go unnoticed.

The command searches the topics backwards from their ends, so it can be slow for
a video that has no recent likes.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return c.inspect(cmd.Context(), args[0]) },
	}
}

// inspection is the result of "counter inspect".
type inspection struct {
	*inspect.Inspection
	// Problems keep likes from being counted. The stages may then agree on counts that are out of date.
	Problems []status.Problem `json:"problems,omitempty"`
}

func (c *console) inspect(ctx context.Context, video string) error {
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	st, err := status.LookPatiently(ctx, f)
	if err != nil {
		return fmt.Errorf("inspect %s: %w", video, err)
	}
	cfg := inspect.Config{Source: f.Books(), Live: f.Topics.Live, Finals: f.Topics.Aggregations[:]}
	i := inspection{Problems: st.Blocking}
	if i.Inspection, err = inspect.Video(ctx, cfg, video); err != nil {
		if len(i.Problems) > 0 {
			err = fmt.Errorf("%w; %s: %s", err, i.Problems[0].What, i.Problems[0].Remedy)
		}
		return fmt.Errorf("inspect %s: %w", video, err)
	}
	if err := c.print(i, func(s terminal.Screen) []string { return inspectLines(i, s) }); err != nil {
		return err
	}
	if i.finding() != "" {
		return errFinding
	}
	return nil
}

// finding returns the headline for what is wrong, or "" if all is well.
func (i inspection) finding() string {
	switch {
	case len(i.Problems) > 0:
		return "NOT COUNTING"
	case len(i.Disagreements) > 0:
		return "DISAGREE"
	case i.Unknown:
		return "UNKNOWN"
	}
	return ""
}

func unknownVideo(video string) string {
	return fmt.Sprintf("no likes of %s have been counted: check the id, which is compared byte by byte",
		terminal.Quote(video))
}

func inspectLines(i inspection, s terminal.Screen) []string {
	state := s.Paint(terminal.Green, "OK")
	if finding := i.finding(); finding != "" {
		state = s.Paint(terminal.Red, finding)
	}
	lines := []string{fmt.Sprintf("%s  %s, in repartition partition %d", state, terminal.Visible(i.Video), i.Partition)}
	for _, d := range i.Disagreements {
		lines = append(lines, s.Wrap(d, 0)...)
	}
	if i.Unknown {
		lines = append(lines, s.Wrap(unknownVideo(i.Video), 0)...)
	}
	lines = append(lines, problemLines(i.Problems, s)...)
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
	if i.Imported != 0 {
		grid.Add("of these imported", thousands(i.Imported), "")
	}
	grid.Add("open", thousands(i.Open), "")
	for _, f := range i.Finals {
		grid.Add("last "+f.Type, thousands(int64(f.Count)-int64(f.Unlikes)), fmt.Sprintf("%s to %s, total %s",
			f.Start.Local().Format(time.DateTime), f.End.Local().Format(time.TimeOnly), thousands(f.Total)))
	}
	return append(append(lines, ""), grid.Lines(s)...)
}
