package cluster

import (
	"context"
	"time"

	"distributed-counter/internal/wait"
)

// longestRest bounds a rest, since a round that has waited for a restart says nothing about the load.
const longestRest = 5 * time.Second

// A Pacer spaces the large rounds of a verb. A verb waits only for the stage that takes a round, but the later stages
// and the gateways have work with it too, and a backlog there would delay visitors' likes. So each round is followed by
// a rest in proportion to its time, which is longer on a busy machine.
type Pacer struct {
	Rest  float64       // as a multiple of a round's time
	Fixed time.Duration // the part of that time that is no work

	next time.Time
}

// Round waits until the rest after the last round is over, and runs another.
func (p *Pacer) Round(ctx context.Context, run func() error) error {
	if !wait.Sleep(ctx, time.Until(p.next)) {
		return ctx.Err()
	}
	began := time.Now()
	err := run()
	p.next = time.Now().Add(min(time.Duration(p.Rest*float64(time.Since(began)-p.Fixed)), longestRest))
	return err
}
