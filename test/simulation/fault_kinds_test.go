package simulation

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// deadly is a source of random numbers that kills all processors whenever it is used.
type deadly struct {
	w *world
	rand.Source
}

func (d deadly) Uint64() uint64 {
	for _, h := range d.w.hosts {
		h.kill(restart{})
	}
	return d.Source.Uint64()
}

// A fault may strike a processor at the instant at which an earlier fault kills it.
func TestFaultsOfAKilledProcessor(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts = 2
	story{
		plan: p,
		script: func(w *world) {
			for _, name := range []string{"kill-at-request", "kill", "kill-at-store", "lose-answer", "stop", "hang", "slow-reader"} {
				w.start(2)
				i := slices.IndexFunc(faultKinds, func(f faultKind) bool { return f.name == name })
				faultKinds[i].strike(w, random{rand.New(deadly{w, rand.NewPCG(1, 1)})})
				if n := len(w.running()); n > 0 {
					w.addViolation("%d processors outlived the fault %s", n, name)
				}
			}
			w.start(2)
		},
	}.run(t)
}

// After a clean stop, the simulation waits before it restarts the processor, so that another processor takes over.
func TestCleanStopLasts(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts = 2
	story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			w.stopOne(random{rand.New(rand.NewPCG(1, 1))})
			for len(w.running()) == 2 {
				time.Sleep(10 * time.Millisecond)
			}
			if w.revive(); len(w.running()) == 2 {
				w.addViolation("the processor that was stopped was restarted at once, want a delay")
			}
			time.Sleep(5 * time.Second)
			if w.revive(); len(w.running()) != 2 {
				w.addViolation("the processor that was stopped does not come back")
			}
		},
	}.run(t)
}
