package simulation

import (
	"testing"
	"time"

	"distributed-counter/internal/format/chainends"
	"distributed-counter/processor/window"
)

// killedWhileChainsLag is the story of a processor that dies after sparse commits. The judge reports any gap.
func killedWhileChainsLag() story {
	p := quiet()
	p.widen()
	return story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			for _, video := range []string{"cat", "dog", "cat", "eel"} {
				w.crowd.post(video)
				time.Sleep(300 * time.Millisecond)
			}
			w.hosts[0].kill(restart{store: keepStores})
			w.until(20 * time.Second)
			w.start(1)
			w.crowd.post("dog")
		},
	}
}

func lagsBecome(value []byte) func(w *world) func(*life, *frame) {
	return func(w *world) func(*life, *frame) {
		return func(_ *life, f *frame) {
			w.rewrite(f, func(batch []*written) (changed bool) {
				for _, r := range batch {
					if r.topic == w.topics.Positions && string(r.key) == window.ResumeKey && len(r.value) > 0 {
						r.value, changed = value, true
					}
				}
				return changed
			})
		}
	}
}

// In this mutant, a successor resumes each chain at the place of the position.
func TestMutationChainsResumeAtThePosition(t *testing.T) {
	t.Parallel()
	mutant{
		story:  killedWhileChainsLag(),
		sign:   "likes are missing or repeated",
		mutate: lagsBecome(chainends.Append(nil, make([]int64, wide))),
	}.run(t)
}

// An earlier release sees only a request to resume, and must leave no gap either.
func TestSuccessorThatCannotReadLags(t *testing.T) {
	t.Parallel()
	s := killedWhileChainsLag()
	script := s.script
	s.script = func(w *world) {
		w.mutate = lagsBecome([]byte("unknown"))(w)
		script(w)
	}
	s.run(t)
}
