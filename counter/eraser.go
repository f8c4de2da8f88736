package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/eraser"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/process"
)

func eraserCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "eraser",
		Short: "Carry out the requests of POST /erasures, until stopped",
		Long: `Erases the videos that your servers name in POST /erasures, as "counter erase" would.
It runs until it is stopped, and outlasts outages of Kafka. It creates the topic of
those requests, so the API answers them with 503 until an eraser has run once.

It erases the waiting videos in rounds, and then pauses for COUNTER_ERASER_INTERVAL.
It waits while no processor runs, and while an import, a restore or a merge is
unfinished. "counter status" shows what waits.

Several erasers may run, of which one works. Each serves /livez, /readyz and /metrics
at COUNTER_ADMIN_ADDR. standalone has an eraser of its own.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := process.Start(c.settings, c.settings.Logger(os.Stderr, nil))
			if err != nil {
				return err
			}
			return p.Run(cmd.Context(), func(ctx context.Context) error { return c.runEraser(ctx, p) })
		},
	}
}

func (c *console) runEraser(ctx context.Context, p *process.Process) error {
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	f.Say = func(line string) { p.Log.Info("the eraser is waiting", "step", line) }
	f.Links.OnMiss(func(b reach.Broker) { p.Log.Warn("a broker does not answer", "broker", b.Addr) })
	health := p.Health.Check("eraser")
	p.Opened()
	eraser.Run(ctx, f, eraser.Config{Log: p.Log, Health: health, Metrics: p.Registry})
	return nil
}

// healthcheckCommand returns the command by which a container checks its eraser, as it does the other programs.
func healthcheckCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:    "healthcheck",
		Short:  "Ask the eraser at COUNTER_ADMIN_ADDR whether it is ready",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := process.Healthcheck(cmd.Context(), c.environ, c.out); err != nil {
				c.say("counter: " + err.Error())
				return errFinding // Docker reserves the status 2
			}
			return nil
		},
	}
}
