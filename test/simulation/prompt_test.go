package simulation

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/likes"
)

// Within half a second of each like, a running count is published that includes the like.
func TestRunningCountsComeAtOnce(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			for i := range 5 {
				w.crowd.post("cat")
				time.Sleep(500 * time.Millisecond)
				live := w.observer.snapshot().topic(w.topics.Live)
				if len(live) == 0 {
					w.addViolation("no running counts half a second after a like")
					continue
				}
				got, err := likes.ParseRunningCounts(live[len(live)-1].Value)
				if err != nil || got.Total != int64(i+1) {
					w.addViolation("half a second after a like, want the total %d, got the running counts %s",
						i+1, live[len(live)-1].Value)
				}
			}
		},
	}.run(t)
}

// The simulation must notice this mistake: a processor holds running counts back.
func TestMutationSlowRunningCounts(t *testing.T) {
	t.Parallel()
	mutant{
		story: story{
			plan: quiet(),
			script: func(w *world) {
				w.start(1)
				w.calm = time.Now()
				for range 5 {
					w.crowd.post("cat")
					time.Sleep(3 * time.Second)
				}
			},
		},
		sign: "I11",
		mutate: func(w *world) func(*life, *frame) {
			return func(_ *life, f *frame) {
				if f.key != kmsg.Produce.Int16() || !f.from("count") {
					return
				}
				for _, t := range f.request().(*kmsg.ProduceRequest).Topics {
					if w.topicName(t) == w.topics.Live {
						time.Sleep(2 * time.Second)
					}
				}
			}
		},
	}.run(t)
}
