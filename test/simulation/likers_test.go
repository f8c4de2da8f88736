package simulation

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

// TestLikers runs random worlds in which viewers are on.
func TestLikers(t *testing.T) {
	var sum counters
	first, last := *firstSeed, *firstSeed+uint64(*seeds)-1
	switch {
	case *onlySeed > 0:
		first, last = *onlySeed, *onlySeed
	case *seeds == 0:
		race.SkipSlow(t)
		last = first + 4
	}
	t.Run("seeds", func(t *testing.T) {
		for seed := first; seed <= last; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				runRandom(t, likersPlan(seed), &sum)
			})
		}
	})
	enough := 400 // of a random draw
	if first == 1 {
		enough = 5
	}
	wantStates(t, &sum, enough, likerStates)
}

// In this world, the broker restarts under running processors, and forgets what they joined their groups with.
func TestRepairAfterBrokerRestart(t *testing.T) {
	race.SkipSlow(t)
	p := likersPlan(33)
	p.chores = []string{"repair"}
	runRandom(t, p, new(counters))
}

// oneLiker returns the plan of a world without faults, in which only the script sends intents.
func oneLiker() plan {
	p := quiet()
	p.likers, p.viewerPartitions, p.videos, p.pane = 1, 1, 1, 2*time.Second
	return p
}

// click sends an intent about the viral video, and gives VIEWER time for it.
func (w *world) click(op pairs.Op) {
	w.crowd.send(0, pairs.Intent{Op: op, Viewer: liker(0), Video: viral})
	time.Sleep(time.Second)
}

// In this mutant, VIEWER hangs as it begins to write, and its successor does not fence it. Both count the like.
func TestMutationNoFenceOfViewer(t *testing.T) {
	t.Parallel()
	p := oneLiker()
	p.hosts = 2
	mutant{
		story: story{plan: p, script: func(w *world) {
			w.start(1)
			leader := w.hosts[0].life()
			leader.wire.add(&trigger{match: viewerWrites.is, stays: true, fire: func() { w.hang(leader, 9*time.Second) }})
			w.click(pairs.Like)
			w.start(2)
			w.until(30 * time.Second)
		}},
		sign: "I12",
		mutate: func(*world) func(*life, *frame) {
			return func(l *life, f *frame) { suffixTransactionalID(f, pairs.DefaultPairs, "@"+l.h.name) }
		},
	}.run(t)
}

// In this mutant, PARTITION passes on a viewer's like as an anonymous one. Only the viewers' share is wrong.
func TestMutationWrongShare(t *testing.T) {
	t.Parallel()
	mutant{
		story: story{plan: oneLiker(), script: func(w *world) { w.start(1); w.click(pairs.Like) }},
		sign:  "I15",
		mutate: func(w *world) func(*life, *frame) {
			return func(_ *life, f *frame) {
				if !f.from("partition") {
					return
				}
				w.rewrite(f, func(batch []*written) bool {
					for _, r := range batch {
						r.value = bytes.Replace(r.value, []byte("\x01\x05"+viral), []byte("\x00\x05"+viral), 1)
					}
					return true
				})
			}
		},
	}.run(t)
}
