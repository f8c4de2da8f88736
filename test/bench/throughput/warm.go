package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// mostWarmUps bounds the warm-up on a machine whose speed keeps changing.
const mostWarmUps = 15

// warmUp runs our processor until the broker is steady, and discards the results. A new broker's JVM spends more
// CPU time on compiling than on a run, which would slow down whichever contestant comes first.
func warmUp(ctx context.Context, o options) error {
	if o.warm <= 0 {
		return nil
	}
	o.likes, o.long, o.audit, o.profile = min(o.likes, 2_000_000), false, "", ""
	w, err := newWorkload(strings.Split(o.work, ",")[0], o)
	if err != nil {
		return err
	}
	var costs []time.Duration
	for !steady(costs, o.warm) {
		if len(costs) >= max(mostWarmUps, o.warm) {
			fmt.Println("warm-up: the broker is still getting cheaper, so the first results may be too low")
			break
		}
		r, err := measure(ctx, o, w, "ours", fmt.Sprintf("bench-warm-%d-%d", os.Getpid(), len(costs)))
		if err != nil {
			return fmt.Errorf("warm up: %w", err)
		}
		fmt.Printf("warm-up, left out of the results: %.0f likes/s, %.2f CPU s of the broker\n",
			r.rate(), r.brokerCPU.Seconds())
		costs = append(costs, r.brokerCPU)
	}
	return nil
}

// steady reports whether none of the last n runs cost the broker a tenth less than the cheapest run before them.
// If the broker's CPU time is unknown, n runs are enough.
func steady(costs []time.Duration, n int) bool {
	if len(costs) <= n {
		return len(costs) == n && slices.Max(costs) == 0
	}
	before, last := costs[:len(costs)-n], costs[len(costs)-n:]
	return slices.Min(last) >= slices.Min(before)*9/10
}
