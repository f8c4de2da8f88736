package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/resize"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

func resizeCommand(c *console) *cobra.Command {
	var partitions, viewers int
	var yes bool
	cmd := &cobra.Command{
		Use:   "resize --partitions N | --viewers N",
		Short: "Let more or fewer processors count: change the number of partitions",
		Long: `Moves the counts to another number of partitions of the repartition topic. That
number limits how many processors can count at the same time. Totals, open windows
and final counts stay as they are. The API still accepts likes during the resize.
These likes are counted when the processors run again, anonymous ones in their own
minutes.

Stop all processors first. During the resize, processors refuse to start.
After the resize, set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS to the new number
for every processor.

If this command is interrupted, run it again to finish, or run it with the old
number of partitions to go back. It asks for a confirmation first, unless --yes is
given.

--viewers raises the number of partitions over which viewers and their likes are
spread. It also needs stopped processors. There is no way back: if it is interrupted,
run it again.`,
		Example: "  counter resize --partitions 12",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch given := cmd.Flags().Changed; {
			case given("viewers") && given("partitions"):
				return errors.New("--partitions and --viewers are two resizes: run one after the other")
			case given("viewers"):
				return c.resizeViewers(cmd.Context(), viewers, yes)
			case !given("partitions"):
				return errors.New(`required flag(s) "partitions" not set: add --partitions N, or --viewers N`)
			}
			return c.resize(cmd.Context(), partitions, yes)
		},
	}
	cmd.Flags().IntVar(&partitions, "partitions", 0, "the new number of partitions")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().IntVar(&viewers, "viewers", 0, "the new number of partitions of the topics of viewers")
	return cmd
}

// resizeReport is the output of "counter resize".
type resizeReport struct {
	*resize.Plan
	Took    float64 `json:"took_seconds"`
	Setting string  `json:"setting"` // the setting that all processors need from now on
}

func (c *console) resize(ctx context.Context, partitions int, yes bool) error {
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	show, end := c.progress()
	defer end()
	r, err := resize.Open(resize.Config{
		Brokers: c.settings.Brokers, Kafka: f.Kafka, Topics: c.settings.Topics, Group: c.settings.Group,
		User: c.user(), Fence: f.Fence, Progress: show, Log: slog.New(slog.NewTextHandler(c.err, nil)),
	})
	if err != nil {
		return err
	}
	defer r.Close()
	plan, err := r.Plan(ctx, partitions)
	if err != nil {
		return fmt.Errorf("resize: %w", err)
	}
	report := resizeReport{Plan: plan, Setting: fmt.Sprintf("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=%d",
		partitions)}
	if len(plan.Steps) > 0 {
		if err := c.confirm(ctx, resizePlan(plan, c.settings.Topics), yes); err != nil {
			return err
		}
		began := time.Now()
		c.done("resize begins", "from", plan.From, "to", plan.To, "steps", plan.Steps)
		if err := r.Run(ctx, plan); err != nil {
			return fmt.Errorf("resize: %w", err)
		}
		end()
		report.Took = time.Since(began).Seconds()
		c.done("resize has finished", "from", plan.From, "to", plan.To, "took",
			time.Since(began).Round(time.Millisecond))
	}
	return c.print(report, func(s terminal.Screen) []string {
		return s.Wrap(fmt.Sprintf("Counts are kept in %s. Start the processors with %s.",
			terminal.Count(int64(partitions), "partition[s]"), report.Setting), 0)
	})
}

// resizePlan returns a text that explains to the operator what a resize will do.
func resizePlan(p *resize.Plan, t likes.Topics) string {
	text, to := "", terminal.Count(int64(p.To), "partition[s]")
	if i := p.Interrupted; i != nil {
		text = fmt.Sprintf("A change from %d to %d partitions was interrupted. It was begun at %s by %s.\n", i.From, i.To, i.At.Local().Format(time.DateTime), i.By)
	}
	if p.From == p.To {
		text += "This goes back to " + to + ":"
	} else {
		text += fmt.Sprintf("This moves all counts from %d to %s:", p.From, to)
	}
	for _, step := range p.Steps {
		text += "\n  " + map[resize.Step]string{
			resize.Drop:    "delete the temporary copy of the topics that an interrupted resize has left",
			resize.Copy:    "copy the repartition topic, its changelog and the running counts",
			resize.Replace: "delete the repartition topic, its changelog and the running counts, create them again, fill them from the copy, and delete the copy",
		}[step]
	}
	return text + fmt.Sprintf("\nThe topics are %s, %s and %s, and the copy is %s.",
		t.Repartition, t.Changelog, t.Live, t.Resize)
}
