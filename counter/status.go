package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/terminal"
	"distributed-counter/internal/wait"
)

func statusCommand(c *console) *cobra.Command {
	var watch bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show what is wrong, what to do, and how far counting has come",
		Long: `Shows what is wrong and what to do about it. It also shows the time up to which
counts are final, which processor works on which partitions, and how many records
still wait to be counted. It changes nothing.

It asks Kafka, and requests /readyz from each processor that it can reach. Within
15 seconds, it reports what it has learned, and shows a ? for the rest.
The exit status is 0 if all is well, 1 if something is wrong, and 2 if no broker
answers. A warning, such as one about a past loss, does not change it.`,
		Example: "  counter status --watch\n  counter status --output json | jq .problems",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, err := c.fleet()
			if err != nil {
				return err
			}
			defer f.Close()
			f.Links.OnMiss(nil) // the status names them
			if watch {
				return c.watchStatus(cmd.Context(), f)
			}
			s, err := status.Look(cmd.Context(), f)
			if err != nil {
				return err
			}
			if err := c.print(s, func(screen terminal.Screen) []string { return statusLines(s, screen) }); err != nil {
				return err
			}
			if len(s.Problems) > 0 {
				return errFinding
			}
			return nil
		},
	}
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "show the status again every second, until Ctrl-C")
	return cmd
}

// fleet returns the fleet that the settings name. From now on, the command names the brokers that it misses.
// Further clients must use the fleet's options, so that it watches their connections too.
func (c *console) fleet() (*cluster.Cluster, error) {
	f, err := cluster.Open(cluster.ConfigFrom(c.settings, c.kafka))
	if err != nil {
		return nil, err
	}
	f.Say, c.opened = c.say, f
	f.Place.OneServer = c.getenv("LIKES_RUNNER") != "" // the command "likes" passes the server's settings on
	f.Links.OnMiss(func(b reach.Broker) { f.Sayf("%v does not answer", b) })
	return f, nil
}

// statusEvery is the time between two updates with --watch.
const statusEvery = time.Second

// watchStatus shows the status until ctx ends. It keeps running while Kafka cannot be reached.
func (c *console) watchStatus(ctx context.Context, f *cluster.Cluster) error {
	show := c.print
	if c.output != outputJSON {
		page := terminal.NewPage(c.out, c.getenv)
		defer page.Close()
		show = func(_ any, lines func(terminal.Screen) []string) error { return page.Show(lines) }
	}
	for {
		s, err := status.Look(ctx, f)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			away := struct {
				Error string `json:"error"`
			}{err.Error()}
			err = show(away, func(screen terminal.Screen) []string { return awayLines(err, screen) })
		} else {
			err = show(s, func(screen terminal.Screen) []string { return statusLines(s, screen) })
		}
		if err != nil {
			return err
		}
		if !wait.Sleep(ctx, statusEvery) {
			return nil
		}
	}
}

func awayLines(err error, s terminal.Screen) []string {
	lines := []string{s.Paint(terminal.Red, "UNKNOWN") + "  " + time.Now().Format(time.TimeOnly), ""}
	return append(lines, s.Wrap(err.Error(), 0)...)
}

// statusLines lays out a status: what is wrong comes first.
func statusLines(st *status.Status, s terminal.Screen) []string {
	lines := append([]string{headline(st, s)}, problemLines(st.Problems, s)...)
	if len(st.Warnings) > 0 {
		lines = append(append(lines, "", s.Paint(terminal.Yellow, "WARNINGS")), problemLines(st.Warnings, s)...)
	}
	if len(st.Processors) > 0 {
		lines = append(append(lines, ""), processorGrid(st).Lines(s)...)
	}
	if len(st.Tasks) > 0 {
		lines = append(append(lines, ""), taskGrid(st).Lines(s)...)
	}
	if st.Viewers != nil {
		lines = append(lines, "", "viewers' likes: "+thousands(st.Viewers.Pairs))
		if n := st.Viewers.Erasing; n > 0 {
			lines = append(lines, "viewers whose erasure is under way: "+thousands(int64(n)))
		}
		if d := st.Viewers.Dropped; d != nil {
			lines = append(lines, "likes dropped at the hourly limit: "+thousands(d.Hourly),
				"likes dropped at the limit of one viewer's likes: "+thousands(d.Total))
		}
	}
	if e := st.Erasures; e != nil && e.Videos > 0 {
		waiting := thousands(int64(e.Videos)) + ", since " + timeAndAge(e.Since, st.At)
		lines = append(lines, "", "videos that wait for erasure: "+waiting)
	}
	return lines
}

// problemLines lays out problems with their remedies, each after an empty line.
func problemLines(problems []status.Problem, s terminal.Screen) (lines []string) {
	for i, p := range problems {
		number := fmt.Sprintf("%d. ", i+1)
		what := s.Wrap(p.What, len(number))
		remedy := s.Wrap("→ "+p.Remedy, len(number)+2)
		lines = append(lines, "", number+what[0])
		lines = append(lines, what[1:]...)
		for n, line := range remedy {
			if n == 0 {
				line = "   " + line
			}
			lines = append(lines, s.Paint(terminal.Bold, line))
		}
	}
	return lines
}

func headline(st *status.Status, s terminal.Screen) string {
	state := s.Paint(terminal.Green, "OK")
	switch n := len(st.Problems); {
	case n == 1:
		state = s.Paint(terminal.Red, "1 PROBLEM")
	case n > 1:
		state = s.Paint(terminal.Red, fmt.Sprintf("%d PROBLEMS", n))
	}
	switch n := len(st.Warnings); {
	case n == 1:
		state += ", " + s.Paint(terminal.Yellow, "1 warning")
	case n > 1:
		state += ", " + s.Paint(terminal.Yellow, fmt.Sprintf("%d warnings", n))
	}
	final := "no count is final yet"
	if st.Incomplete {
		final = "this status is incomplete"
	}
	if !st.FinalUntil.IsZero() {
		final = "counts are final up to " + timeAndAge(st.FinalUntil, st.At)
	}
	return fmt.Sprintf("%s  %s  %s", state, st.At.Local().Format(time.TimeOnly), final)
}
