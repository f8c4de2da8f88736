package simulation

import (
	"testing"
	"time"

	"distributed-counter/processor/window"
)

// The ingestion topic is deleted and created again. In this mutant, the PARTITION task does not count
// offsets from 0 again: its position still includes the offset that the task had reached in the old topic.
func TestMutationOffsetOfTheOldTopic(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.latency = time.Millisecond
	mutant{
		story: story{
			plan: p,
			script: func(w *world) {
				w.start(1)
				for range 5 {
					w.crowd.post("cat")
				}
				time.Sleep(time.Second)
				w.interfere("delete-likes")
				w.crowd.insist("cat", 1, 0) // retry, since the API may take some attempts to notice the new topic
				time.Sleep(time.Second)
				w.whileStopped(func() { w.crowd.post("cat") })
			},
			check: func(t *testing.T, w *world) {
				if n := countedIn(w.finals)["cat"]; n.likes != 7 {
					t.Errorf("%d likes are counted, want 7", n.likes)
				}
			},
		},
		sign: "I1",
		mutate: func(w *world) func(*life, *frame) {
			var old window.TopicID
			return func(_ *life, f *frame) {
				w.rewrite(f, func(batch []*written) (changed bool) {
					for _, r := range batch {
						if r.topic != w.topics.Positions || string(r.key) != "\x00p" {
							continue
						}
						pos, err := window.ParseIngestionPosition(r.value)
						if err != nil {
							panic(err)
						}
						if old == (window.TopicID{}) {
							old = pos.From
						} else if pos.From != old {
							pos.Next, pos.Base = pos.Next+5, pos.Base-5 // the place in the chain does not change
							r.value, changed = pos.Append(nil), true
						}
					}
					return changed
				})
			}
		},
	}.run(t)
}
