package stack

import (
	"context"

	"distributed-counter/internal/process"
)

// recordShares records the viewers' shares in a folder that lacks them, as the first "counter repair" would.
// A fleet leaves it to its operator, who knows when all processors are upgraded.
func recordShares(ctx context.Context, p *process.Process, ready <-chan struct{}) {
	select {
	case <-ready:
	case <-ctx.Done():
		return
	}
	if !p.Settings.Pairs().On {
		return
	}
	f, err := openFleet(p)
	if err == nil {
		defer f.Close()
		f.Narrate(func(line string) { p.Log.Info("upgrading the data of an earlier release", "step", line) })
		err = f.RecordShares(ctx)
	}
	if err != nil && ctx.Err() == nil {
		p.Log.Warn("cannot record which likes belong to viewers: counting goes on, and the next start tries again", "err", err)
	}
}
