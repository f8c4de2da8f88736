package simulation

import (
	"testing"
	"time"
)

// A task waits as long as the disk is full, even beyond the usual time limit for a task that makes no
// progress. No processor exits, no store is deleted, and everything is counted once there is space.
func TestFullDiskOnlyDelays(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			w.crowd.post("cat") // this like's count is published before the disk is full
			w.until(15 * time.Second)
			w.hosts[0].full.Store(true)
			w.until(16 * time.Second)
			w.crowd.post("cat") // this like's count is committed in Kafka, but not applied to the store
			w.until(95 * time.Second)
			w.crowd.post("dog") // this like arrives while no task is counting
			w.until(200 * time.Second)
			if l := w.hosts[0].life(); l == nil {
				w.addViolation("the processor has ended")
			} else if l.leads() {
				w.addViolation("a task is active although the disk is full")
			}
			w.hosts[0].full.Store(false)
			w.until(210 * time.Second)
		},
		check: func(t *testing.T, w *world) {
			w.want(t, span{"cat", 1, w.pane(0, 1)}, count{likes: 1, total: 1})
			w.want(t, span{"cat", 1, w.pane(1, 1)}, count{likes: 1, total: 2})
			w.want(t, span{"dog", 1, w.pane(9, 1)}, count{likes: 1, total: 1})
			if n := w.counters.n["stores destroyed"]; n > 0 {
				t.Errorf("%d stores were destroyed", n)
			}
		},
	}.run(t)
}

// A processor whose disk is full hands its partition over. If all disks are full, the first with space goes on.
func TestFullDiskHandsOver(t *testing.T) {
	t.Parallel()
	two := quiet()
	two.hosts = 2
	story{
		plan: two,
		script: func(w *world) {
			w.start(2)
			w.until(15 * time.Second)
			first := w.leader()
			first.full.Store(true)
			w.until(31 * time.Second)
			second := w.leader()
			if second == first {
				w.addViolation("the processor with the full disk still leads")
			}
			second.full.Store(true)
			w.crowd.post("cat")
			w.until(45 * time.Second)
			first.full.Store(false)
			w.until(60 * time.Second)
			if !first.life().leads() {
				w.addViolation("the only processor with space does not lead")
			}
			second.full.Store(false)
		},
		check: func(t *testing.T, w *world) {
			w.want(t, span{"cat", 1, w.pane(3, 1)}, count{likes: 1, total: 1})
		},
	}.run(t)
}
