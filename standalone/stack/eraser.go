package stack

import (
	"context"

	"distributed-counter/counter/fleet"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/process"
)

// openFleet returns the fleet that this process is.
func openFleet(p *process.Process) (*fleet.Fleet, error) {
	s := &p.Settings
	return fleet.Open(fleet.Config{
		Brokers: s.Brokers, Kafka: p.Kafka, Topics: s.Topics, Group: s.Group, Viewers: s.Pairs(),
		Pane: s.Pane, Grace: s.Grace, IdleAfter: s.IdleAfter, EraserInterval: s.EraserInterval,
	})
}

// runEraser carries out the requests of POST /erasures until ctx ends.
func runEraser(ctx context.Context, p *process.Process, health *admin.Check) error {
	f, err := openFleet(p)
	if err != nil {
		return err
	}
	defer f.Close()
	f.Narrate(func(line string) { p.Log.Info("the eraser is waiting", "step", line) })
	f.RunEraser(ctx, fleet.EraserConfig{Log: p.Log, Health: health, Metrics: p.Registry})
	return nil
}
