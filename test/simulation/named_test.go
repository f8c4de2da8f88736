package simulation

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
)

// This file has stories of crashes, zombies and late likes. A zombie is a processor that still acts as the
// leader of a partition after another processor has taken over. Each test is named after what happens in it.

// One like arrives, the processor is killed before the window closes, and no more likes
// come. Each of the like's three final records is still written exactly once.
func TestOneLikeThenKillThenSilence(t *testing.T) {
	t.Parallel()
	for name, how := range map[string]storeFault{
		"store is kept": keepStores, "store loses its newest writes": loseWrites,
		"store is emptied": emptyStores, "store is damaged": damageStores,
	} {
		t.Run(name, func(t *testing.T) {
			story{
				plan: quiet(),
				script: func(w *world) {
					w.start(1)
					w.crowd.post("cat") // in the first pane
					w.until(8 * time.Second)
					w.hosts[0].kill(restart{store: how})
					w.until(9 * time.Second)
					w.hosts[0].start()
				},
				check: func(t *testing.T, w *world) {
					for _, panes := range []int64{1, 5, 10} {
						w.want(t, span{"cat", panes, w.pane(0, panes)}, count{likes: 1, total: 1})
					}
					if n := len(w.finals); n != 3 {
						t.Errorf("%d final records, want 3: %v", n, w.finals)
					}
				},
			}.run(t)
		})
	}
}

// pane finds the window that contains pane number n of the run, and returns that window's first pane.
// The run begins with pane number 0. The second argument is the length of the window: 1, 5 or 10 panes.
func (w *world) pane(n, panes int64) int64 {
	p := paneOf(w.began.UnixMilli(), w.plan.pane) + n
	return p - modulo(p, panes)
}

// A single batch contains both a like and the watermark that makes the like's pane due. Each
// subtest kills the process at a different step of the publication.
func TestLikeInTheRecordThatMakesItsPaneDue(t *testing.T) {
	t.Parallel()
	for name, arm := range map[string]func(w *world, h *host, die func()){
		"before the publication is written": func(w *world, h *host, die func()) { h.life().wire.add(&trigger{match: w.publishes, fire: die}) },
		"before the commit": func(w *world, h *host, die func()) {
			h.life().wire.add(&trigger{match: w.endsPublication(), fire: die})
		},
		"after the commit": func(w *world, h *host, die func()) {
			h.life().wire.add(&trigger{match: w.endsPublication(), after: true, fire: die})
		},
		"before the store applies the publication": func(w *world, h *host, die func()) { h.life().killAtApply(0, die) },
		"after the store applies the publication":  func(w *world, h *host, die func()) { h.life().killAtApply(1, die) },
	} {
		t.Run(name, func(t *testing.T) {
			p := quiet()
			p.idle = 2 * time.Second // long enough that a like, not the clock, closes the pane
			story{
				plan: p,
				script: func(w *world) {
					w.start(1)
					end := w.began.Add(10 * time.Second)
					w.until(11*time.Second + 100*time.Millisecond)
					h := w.hosts[0]
					arm(w, h, func() { h.kill(restart{}) })
					w.crowd.put(0, "cat", end.Add(-100*time.Millisecond))
					w.crowd.put(0, "dog", end.Add(1100*time.Millisecond)) // after the pane's end plus grace
					w.until(15 * time.Second)
					if h.life() != nil {
						w.addViolation("the processor was not killed")
					}
					h.start()
				},
				check: func(t *testing.T, w *world) {
					w.want(t, span{"cat", 1, w.pane(0, 1)}, count{likes: 1, total: 1})
					w.want(t, span{"dog", 1, w.pane(1, 1)}, count{likes: 1, total: 1})
				},
			}.run(t)
		})
	}
}

// zombie returns the story of a leader that hangs between two chunks of a
// publication. It hangs for longer than its session timeout, so another processor
// takes over. Then the delayed requests of the first leader arrive.
func zombie() story {
	p := quiet()
	p.hosts, p.chunkRecords = 2, 1 // one video per chunk
	return story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			for i := range 6 {
				w.crowd.post(fmt.Sprintf("cat-%d", i))
			}
			leader := w.leader().life()
			second := requests{"", w.publishes}.nth(1)
			leader.wire.add(&trigger{match: second, stays: true, fire: func() { w.hang(leader, 9*time.Second) }})
			w.until(20500 * time.Millisecond) // half a second before the hang ends
			if n := w.leaders(); n != 2 || !leader.isRunning() {
				w.addViolation("%d processors have active tasks, want 2: the hanging processor and its successor", n)
			}
			w.until(40 * time.Second)
		},
		check: func(t *testing.T, w *world) {
			if w.counters.n["publications in chunks"] == 0 {
				t.Error("the publication had only one chunk")
			}
		},
	}
}

// A leader hangs between two chunks of a publication, and becomes a zombie. Readers of
// committed records see nothing of what the zombie sends afterwards.
func TestZombieBetweenTwoChunks(t *testing.T) {
	t.Parallel()
	zombie().run(t)
}

// A zombie's successor publishes counts, and then deletes old records from the repartition topic. The deleted
// records include those that the zombie would read next. No like is lost, and the process
// of the zombie does not end.
func TestZombieWhoseRecordsAreDeleted(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts = 2
	story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			w.crowd.post("cat")
			l := w.leader().life()
			w.hang(l, 70*time.Second)
			w.until(90 * time.Second)
			if !l.isRunning() {
				w.addViolation("the process of the zombie, %s, has ended", l.h.name)
			}
			w.crowd.post("cat")
		},
		check: func(t *testing.T, w *world) {
			if w.logStart == 0 {
				t.Error("no record of the repartition topic was deleted")
			}
		},
	}.run(t)
}

// Again and again, the leader is killed while windows are open, and its store is
// emptied. The next leader replays the repartition topic, from which older records
// were deleted. No like is missing. positions.go checks that the replay offset
// never goes back.
func TestReplayAfterTruncation(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts, p.chunkRecords = 2, 3
	story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			for i := range 12 {
				w.until(time.Duration(10*i+17) * time.Second)
				for j := range 4 {
					w.crowd.post(fmt.Sprintf("cat-%d", j))
					w.crowd.put(0, fmt.Sprintf("late-%d", j), time.Now().Add(-15*time.Second))
				}
				h := w.leader()
				h.kill(restart{store: emptyStores})
				h.start()
			}
		},
		check: func(t *testing.T, w *world) {
			if w.logStart == 0 {
				t.Error("no record of the repartition topic was deleted")
			}
		},
	}.run(t)
}

// The final counts are the same whether a processor counts an hour of likes as they
// arrive, or reads them afterwards as a backlog at full speed.
func TestBacklogOfAnHour(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	p := quiet()
	p.ingestionPartitions, p.pane, p.grace = 2, time.Minute, 5*time.Second
	finals := func(likes func(w *world)) (out map[span]count) {
		story{plan: p, script: likes, check: func(_ *testing.T, w *world) { out = w.finals }}.run(t)
		return out
	}
	everySeconds := func(w *world, visit func(i int, at time.Time)) {
		for i := range 1200 {
			visit(i, w.began.Add(10*time.Second+time.Duration(i)*3*time.Second))
		}
	}
	slow := finals(func(w *world) {
		w.start(1)
		everySeconds(w, func(i int, at time.Time) {
			time.Sleep(time.Until(at))
			w.crowd.put(int32(i%2), fmt.Sprintf("cat-%d", i%7), at)
		})
	})
	fast := finals(func(w *world) {
		w.start(1)
		w.hosts[0].stop() // the topics exist now
		everySeconds(w, func(i int, at time.Time) {
			time.Sleep(time.Until(at))
			w.crowd.put(int32(i%2), fmt.Sprintf("cat-%d", i%7), at)
		})
		w.hosts[0].start()
		time.Sleep(10 * time.Second)
	})
	if !maps.Equal(slow, fast) || len(slow) < 7*60 {
		t.Errorf("%d final counts in real time, %d from the backlog; want identical counts, and at least 420 of them", len(slow), len(fast))
		for s, c := range slow {
			if fast[s] != c {
				t.Errorf("%+v: %+v in real time, but %+v from the backlog", s, c, fast[s])
			}
		}
	}
}

// If likes come on only one ingestion partition, the idle partitions do not delay any window.
func TestLikesOnOneIngestionPartitionOnly(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.ingestionPartitions, p.repartitionPartitions = 3, 3
	story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			w.calm = time.Now()
			for i := range 30 {
				w.crowd.put(1, fmt.Sprintf("cat-%d", i%5), time.Now())
				time.Sleep(time.Second)
			}
		},
		check: func(t *testing.T, w *world) {
			for s, c := range w.finals {
				if c.late > 0 {
					t.Errorf("%+v has late likes: %+v", s, c)
				}
			}
		},
	}.run(t)
}

// After a night without likes, or without processors, the next morning's like
// is counted in its own window, in time.
func TestNightWithoutLikes(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	for name, night := range map[string]func(w *world){
		"with a processor": func(w *world) { time.Sleep(40 * time.Minute) }, // 240 empty panes
		"without a processor": func(w *world) {
			w.hosts[0].stop()
			time.Sleep(8 * time.Hour)
			w.hosts[0].start()
			time.Sleep(5 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			var evening, morning int64
			story{
				plan: quiet(),
				script: func(w *world) {
					w.start(1)
					evening = paneOf(time.Now().UnixMilli(), w.plan.pane)
					w.crowd.post("owl")
					night(w)
					w.calm = time.Now()
					morning = paneOf(time.Now().UnixMilli(), w.plan.pane)
					w.crowd.post("owl")
				},
				check: func(t *testing.T, w *world) {
					w.want(t, span{"owl", 1, evening}, count{likes: 1, total: 1})
					w.want(t, span{"owl", 1, morning}, count{likes: 1, total: 2})
				},
			}.run(t)
		})
	}
}

// Of three processors, one has the right time, one is a minute ahead, and one is a
// minute behind. Each like is counted in time, and in the window of its timestamp,
// whichever processor counts it.
func TestClocksThatDiffer(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts, p.ingestionPartitions, p.repartitionPartitions, p.hostSkew = 3, 3, 3, time.Minute
	story{
		plan: p,
		script: func(w *world) {
			for i, wrong := range []time.Duration{0, p.hostSkew, -p.hostSkew} {
				w.hosts[i].clockWrong = wrong
			}
			w.start(3)
			time.Sleep(15 * time.Second) // wait until each processor has its share of the partitions
			w.calm = time.Now()
			for i := range 30 {
				w.crowd.post(fmt.Sprintf("cat-%d", i%7))
				time.Sleep(time.Second)
			}
		},
		check: func(t *testing.T, w *world) {
			for s, c := range w.finals {
				if c.late > 0 {
					t.Errorf("%+v has late likes: %+v", s, c)
				}
			}
		},
	}.run(t)
}

// A late like is counted once, in the first open window, and is marked as late.
func TestLateLikes(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			w.crowd.post("cat")
			w.until(25 * time.Second) // the frontier is pane 2
			for range 3 {
				w.crowd.put(0, "cat", w.began.Add(6*time.Second))
			}
			w.crowd.put(0, "cat", w.began.Add(24*time.Second))
		},
		check: func(t *testing.T, w *world) {
			w.want(t, span{"cat", 1, w.pane(0, 1)}, count{likes: 1, total: 1})
			w.want(t, span{"cat", 1, w.pane(2, 1)}, count{likes: 4, late: 3, total: 5})
			w.want(t, span{"cat", 10, w.pane(0, 10)}, count{likes: 5, late: 3, total: 5})
		},
	}.run(t)
}

// A heartbeat takes longer than the session timeout, so the group removes a processor that still
// works. Another processor takes over, the removed processor joins again, and the counts
// stay exact.
func TestMembersThatAreForgotten(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts, p.ingestionPartitions, p.repartitionPartitions = 2, 2, 2
	story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			for i, group := range []string{w.cfg.Group, w.cfg.Group + "-count"} {
				heartbeat := func(f *frame) bool {
					return f.key == kmsg.Heartbeat.Int16() && f.request().(*kmsg.HeartbeatRequest).Group == group
				}
				w.hosts[i].life().wire.add(&trigger{match: heartbeat, stays: true, fire: func() { time.Sleep(9 * time.Second) }})
				least, members := 2, 0
				for j := range 20 {
					w.crowd.post(fmt.Sprintf("cat-%d", j%3))
					time.Sleep(time.Second)
					members = len(w.cluster.GroupInfo(group).Members)
					least = min(least, members)
				}
				if least != 1 || members != 2 {
					w.addViolation("group %s had %d members at its smallest and %d at the end, want 1 and 2", group, least, members)
				}
			}
		},
	}.run(t)
}
