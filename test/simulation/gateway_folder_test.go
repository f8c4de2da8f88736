package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/race"
)

// crashes returns the story of a gateway with a folder that is killed again and again, while videos are liked and
// erased. Its folder is slow, so its final counts lag behind its running counts. After each kill, the function
// 'damage' may change the folder.
func crashes(seed uint64, damage func(*gatewayFolder)) story {
	p := quiet()
	p.seed, p.videos, p.pane = seed, 6, 2*time.Second
	return story{plan: p, script: func(w *world) {
		g := w.addGateway(newGatewayFolder())
		w.start(1)
		w.rebuilt = true // a recount of the repartition topic knows nothing of erasures
		ctx, stop := context.WithCancel(context.Background())
		var others sync.WaitGroup
		others.Go(func() { w.crowd.like(ctx, w.rand("crowd", 0), likePattern{every: time.Second / 2, burst: 2}) })
		rng := w.rand("crashes", 0)
		for round := range 4 {
			time.Sleep(2 * time.Second) // the gateway reads its past
			g.folder.slow.Store(true)
			time.Sleep(6*time.Second + rng.around(3*time.Second))
			if round == 1 || round == 3 {
				w.erase(rng)
				time.Sleep(rng.around(2 * time.Second))
			}
			g.kill()
			damage(g.folder)
			time.Sleep(rng.around(time.Second))
			g.start()
		}
		stop()
		others.Wait()
	}}
}

// A crash between running counts and final counts leaves the folder right (invariant I7 in doc.go).
func TestGatewayCrashesWithABacklog(t *testing.T) {
	t.Parallel()
	for seed := range uint64(max(2, *seeds/10)) {
		t.Run(fmt.Sprint(*firstSeed+seed), func(t *testing.T) {
			s := crashes(*firstSeed+seed, func(*gatewayFolder) {})
			s.check = func(t *testing.T, w *world) {
				// A gateway that reads all counts again would hide what was wrong with its folder.
				for _, note := range w.notes {
					if strings.Contains(note, "g1: ") && strings.Contains(note, "reading all counts") {
						t.Errorf("the gateway did not resume: %s", note)
					}
				}
			}
			s.run(t)
		})
	}
}

// The judge must notice a folder whose offsets are ahead of its history.
func TestMutationOfAGatewaysFolder(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	s := crashes(1, func(f *gatewayFolder) {
		maps.DeleteFunc(f.rows, func(key string, _ []byte) bool { return key[0] == historyKey })
	})
	synctest.Test(t, func(t *testing.T) {
		verdict := s.judge(newWorld(s.plan))
		if !slices.ContainsFunc(verdict, func(v string) bool { return strings.Contains(v, "but a new gateway with") }) {
			t.Errorf("the judge did not notice the mistake: the verdict is %q", verdict)
		}
	})
}
