package simulation

import (
	"fmt"
	"testing"
)

// In this mutant, a processor keeps all videos of an open window in memory, however many there are.
func TestMutationUnboundedVideos(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.memory = tightMemory
	mutant{
		story: story{
			plan: p,
			script: func(w *world) {
				w.start(1)
				for i := range 500 {
					w.crowd.post(fmt.Sprint("video-", i))
				}
			},
			check: func(t *testing.T, w *world) {
				if w.counters.n["counts in several parts"] == 0 {
					t.Error("all videos fit into the memory: the story proves nothing")
				}
			},
		},
		sign: "I10",
		mutate: func(w *world) func(*life, *frame) {
			w.unbounded = true
			return nil
		},
	}.run(t)
}
