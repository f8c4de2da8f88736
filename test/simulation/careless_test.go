package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/race"
)

// TestCarelessOperator runs worlds in which an operator makes slips, and corrects them.
func TestCarelessOperator(t *testing.T) {
	race.SkipSlow(t)
	var sum counters
	first, last := *firstSeed, *firstSeed+uint64(cmp.Or(*seeds, 2*len(slips)))-1
	if *onlySeed > 0 {
		first, last = *onlySeed, *onlySeed
	}
	t.Run("seeds", func(t *testing.T) {
		for seed := first; seed <= last; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { runCareless(t, seed, &sum) })
			})
		}
	})
	want := slices.Clone(carelessStates)
	for _, s := range slips {
		want = append(want, "slips: "+s.name)
	}
	wantStates(t, &sum, len(slips), want)
}

func runCareless(t *testing.T, seed uint64, sum *counters) {
	rng := (&world{plan: plan{seed: seed}}).rand("careless", 0)
	// The last slip goes round, so that few seeds cover all.
	drawn, likers := []slip{pick(rng, slips), slips[seed%uint64(len(slips))]}, 3
	if drawn[0].name == laggingCopy || drawn[1].name == laggingCopy {
		likers = 0 // TestLikers fails over with viewers
	}
	o := &careless{t: t, rng: rng, world: newWorld(plan{
		likers: likers, viewerPartitions: 1 + rng.IntN(2), intentEvery: time.Second, burst: 2,
		seed: seed, hosts: 1 + rng.IntN(2), standbys: rng.IntN(2), videos: 6,
		ingestionPartitions: 1 + rng.IntN(2), repartitionPartitions: 1 + rng.IntN(2),
		pane: 2 * time.Second, grace: time.Second, idle: time.Second, latency: time.Millisecond,
	})}
	logStory(t, *onlySeed > 0)(o.world)
	defer o.close()
	stopLikes := o.launch(o.world)
	for _, s := range drawn {
		o.note("the operator slips: %s", s.name)
		o.counters.add("slips: " + s.name)
		s.do(o)
		o.note("the slip is corrected")
		o.settle(o.world)
	}
	stopLikes()
	o.wantExact(o.world)
	sum.addWorld(o.world)
}
