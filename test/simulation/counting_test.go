package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
)

// This project replaces an earlier like counter, "the original". Many tests in this file
// show that a mistake of the original does not happen here.

// After a cold start, the original counted the likes of the first minutes several minutes late.
func TestColdStartCountsInTheRightMinute(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			w.hosts[0].stop() // the topics exist now
			for i := range 6 {
				w.until(time.Duration(15+10*i) * time.Second)
				w.crowd.post("cat")
			}
			w.hosts[0].start()
		},
		check: func(t *testing.T, w *world) {
			for i := range int64(6) {
				w.want(t, span{"cat", 1, w.pane(1+i, 1)}, count{likes: 1, total: 1 + i})
			}
		},
	}.run(t)
}

// The original lost its open windows when it restarted.
func TestOpenWindowsSurviveRestart(t *testing.T) {
	t.Parallel()
	for name, how := range map[string]storeFault{"store is kept": keepStores, "store is emptied": emptyStores} {
		t.Run(name, func(t *testing.T) {
			story{
				plan: quiet(),
				script: func(w *world) {
					w.start(1)
					w.until(21 * time.Second)
					w.crowd.post("cat")
					w.until(23 * time.Second)
					w.hosts[0].stop()
					w.hosts[0].damage(how)
					w.hosts[0].start()
					w.until(28 * time.Second)
					w.crowd.post("cat")
				},
				check: func(t *testing.T, w *world) {
					w.want(t, span{"cat", 1, w.pane(2, 1)}, count{likes: 2, total: 2})
				},
			}.run(t)
		})
	}
}

// After kill -9, the original counted too many or too few likes, and a takeover took 58 s.
func TestTakeoverAfterKill(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts, p.pane = 2, 20*time.Second
	story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			w.crowd.post("cat")
			w.until(15 * time.Second)
			w.leader().kill(restart{})
			w.crowd.post("cat")
			time.Sleep(9 * time.Second) // 6 s for the session to time out, and 3 s for the takeover
			w.calm = w.began.Add(16 * time.Second)
			if n := w.leaders(); n != 1 {
				w.addViolation("no processor has taken over within 9 s of a kill")
			}
		},
		check: func(t *testing.T, w *world) {
			w.want(t, span{"cat", 1, w.pane(0, 1)}, count{likes: 2, total: 2})
		},
	}.run(t)
}

// When a worker joined or left, the original wrote two contradictory records for one window.
func TestJoinsAndLeavesDoNotContradict(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.hosts, p.ingestionPartitions, p.repartitionPartitions, p.videos, p.pane = 3, 3, 3, 12, 2*time.Second
	story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			ctx, stop := context.WithCancel(context.Background())
			var liking sync.WaitGroup
			liking.Go(func() { w.crowd.like(ctx, w.rand("crowd", 0), likePattern{every: 50 * time.Millisecond, burst: 3}) })
			for i := range 6 {
				w.hosts[1+i%2].start()
				time.Sleep(4 * time.Second)
				w.hosts[1+(i+1)%2].stop()
				time.Sleep(4 * time.Second)
			}
			stop()
			liking.Wait()
		},
		check: func(t *testing.T, w *world) {
			if len(w.finals) < 200 {
				t.Errorf("%d final counts, want at least 200", len(w.finals))
			}
		},
	}.run(t)
}

// The original dropped most videos.
func TestNoVideoIsDropped(t *testing.T) {
	t.Parallel()
	const videos = 3000
	p := quiet()
	p.ingestionPartitions, p.repartitionPartitions, p.chunkRecords = 2, 2, 700
	story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			w.until(11 * time.Second)
			var all sync.WaitGroup
			for i := range videos {
				all.Go(func() { w.crowd.put(int32(i%2), fmt.Sprintf("video-%d", i), time.Now()) })
			}
			all.Wait()
		},
		check: func(t *testing.T, w *world) {
			for i := range videos {
				w.want(t, span{fmt.Sprintf("video-%d", i), 1, w.pane(1, 1)}, count{likes: 1, total: 1})
			}
		},
	}.run(t)
}

// In the original, a late like replaced a window's result with a partial count.
func TestLateLikeOverwritesNothing(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			for range 5 {
				w.crowd.post("cat")
			}
			w.until(30 * time.Second)
			w.crowd.put(0, "cat", w.began.Add(9*time.Second)) // this like's window is already published
		},
		check: func(t *testing.T, w *world) {
			w.want(t, span{"cat", 1, w.pane(0, 1)}, count{likes: 5, total: 5})
		},
	}.run(t)
}

// The original published results one window length too late. For example, the 10-minute
// count came 10 minutes after the end of its window.
func TestTenMinuteCountComesInSeconds(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	p := quiet()
	p.pane, p.grace, p.idle = time.Minute, 5*time.Second, 2*time.Second
	story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			w.calm = time.Now()
			w.crowd.post("cat")
			w.until(9*time.Minute + 59*time.Second)
			w.crowd.post("cat")
			w.until(10*time.Minute + 5*time.Second + 2*time.Second + 2*time.Second)
			if n := len(w.observer.snapshot().topic(w.topics.Aggregations[2])); n != 1 {
				w.addViolation("nine seconds after the window's end: got %d final 10-minute counts, want 1", n)
			}
		},
		check: func(t *testing.T, w *world) {
			w.want(t, span{"cat", 10, w.pane(0, 10)}, count{likes: 2, total: 2})
		},
	}.run(t)
}

// The original's results had no key and no window bounds, so nobody could put them in order.
func TestResultsHaveKeyAndBounds(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			w.crowd.post("cat")
		},
		check: func(t *testing.T, w *world) {
			var got []string
			for _, topic := range w.topics.Aggregations {
				for _, r := range w.observer.snapshot().topic(topic) {
					got = append(got, fmt.Sprintf("%s %s", r.Key, r.Value))
				}
			}
			want := []string{
				`cat {"type":"1min","video_uid":"cat","count":1,"window_start":"2000-01-01T00:00:00Z","window_end":"2000-01-01T00:00:10Z","late":0,"total":1}`,
				`cat {"type":"5min","video_uid":"cat","count":1,"window_start":"2000-01-01T00:00:00Z","window_end":"2000-01-01T00:00:50Z","late":0,"total":1}`,
				`cat {"type":"10min","video_uid":"cat","count":1,"window_start":"2000-01-01T00:00:00Z","window_end":"2000-01-01T00:01:40Z","late":0,"total":1}`,
			}
			if !slices.Equal(got, want) {
				t.Errorf("got  %q\nwant %q", got, want)
			}
		},
	}.run(t)
}

// The original's changelog grew forever.
func TestChangelogIsBounded(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.pane = time.Second
	story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			for i := range 200 {
				w.crowd.put(0, fmt.Sprintf("cat-%d", i%5), time.Now())
				time.Sleep(time.Second)
			}
			w.waitForWindows()
			w.stopProcessors() // no transaction is open when kfake compacts
			before := w.observer.snapshot().topic(w.topics.Changelog)
			w.cluster.Compact()
			after := w.records(w.topics.Changelog)
			// Compaction keeps the newest record of each key: one per video, one for the position and one for the
			// barrier. It also keeps the last record batch, which is never compacted.
			if len(before) < 400 || after > 5+2+4 {
				w.addViolation("compaction left %d of %d changelog records, want at most 11 of at least 400", after, len(before))
			}
		},
	}.run(t) // the judge also checks a store that is restored from the compacted changelog
}

// By default, the original mixed fake likes with real ones.
func TestNoFakeLikes(t *testing.T) {
	t.Parallel()
	for mode, dev := range map[string]bool{"prod": false, "dev": true} {
		t.Run(mode, func(t *testing.T) {
			story{
				plan: quiet(),
				script: func(w *world) {
					w.cfg.Dev, w.cfg.DevInterval = dev, 20*time.Second
					w.crowd.anyone = dev
					w.start(1)
					w.until(3 * time.Minute)
					w.hosts[0].stop()
					w.cfg.Dev = false // generate no more likes, so that all windows close before the verdict
					w.hosts[0].start()
				},
				check: func(t *testing.T, w *world) {
					n := len(w.observer.snapshot().topic(w.topics.Ingestion))
					if !dev && n != 0 {
						t.Errorf("%d likes appeared although no client sent any, want none", n)
					}
					if dev && n < 8 {
						t.Errorf("MODE=dev generated %d likes in three minutes, want at least 8", n)
					}
				},
			}.run(t)
		})
	}
}

// The original logged a line for each like.
func TestNoLogLinePerLike(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			for i := range 2000 {
				w.crowd.put(0, fmt.Sprintf("cat-%d", i%3), time.Now())
				time.Sleep(10 * time.Millisecond)
			}
		},
		check: func(t *testing.T, w *world) {
			if n := w.counters.n["log lines"]; n > 20 {
				t.Errorf("%d log lines for 2000 likes, want at most 20 (enough for the start and the stop)", n)
			}
		},
	}.run(t)
}

// An active COUNT task is killed during a publication. Between the chunks of that publication, the task
// wrote running counts that include likes of the next pane. The task's successor reads the repartition
// topic one batch at a time, so at first it does not know these likes. It must not write lower running counts.
func TestRunningCountsDoNotGoBack(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.chunkRecords, p.latency = 1, 10*time.Millisecond // so that likes come between the chunks of a publication
	story{
		plan: p,
		script: func(w *world) {
			w.mutate = w.fetchesBatches
			w.start(1)
			w.until(9 * time.Second)
			h := w.hosts[0]
			h.life().wire.add(&trigger{match: requests{"", w.publishes}.nth(5), fire: func() { h.kill(restart{}) }})
			for end := w.began.Add(20 * time.Second); h.life() != nil && time.Now().Before(end); {
				for i := range 8 {
					w.crowd.post(fmt.Sprintf("cat-%d", i))
				}
			}
			if h.life() != nil {
				w.addViolation("the processor was not killed")
			}
			h.start()
			time.Sleep(10 * time.Second)
		},
	}.run(t)
}

// fetchesBatches makes processors fetch one batch of the repartition topic at a
// time.
func (w *world) fetchesBatches(_ *life, f *frame) {
	if f.key != kmsg.Fetch.Int16() {
		return
	}
	req := f.request().(*kmsg.FetchRequest)
	for _, t := range req.Topics {
		info := w.cluster.TopicIDInfo(t.TopicID)
		for i := range t.Partitions {
			if t.Topic == w.topics.Repartition || info != nil && info.Topic == w.topics.Repartition {
				t.Partitions[i].PartitionMaxBytes = 1
			}
		}
	}
	f.replace(req)
}

// Each kind of bad record becomes a dead letter, and does not delay the likes that
// follow the record.
func TestBadRecordsDelayNothing(t *testing.T) {
	t.Parallel()
	story{
		plan: quiet(),
		script: func(w *world) {
			w.start(1)
			w.calm = time.Now()
			for reason, value := range invalidValues() {
				w.crowd.putInvalid(0, []byte(reason), value)
			}
			w.crowd.putInvalid(0, nil, nil)
			w.crowd.putInvalid(0, nil, make([]byte, 1_000_000))
			w.crowd.put(0, "cat", time.Now())
			time.Sleep(time.Second)
			all := w.observer.snapshot()
			if dead, running := len(all.topic(w.topics.Dead)), len(all.topic(w.topics.Live)); dead != 6 || running == 0 {
				w.addViolation("after a second: %d dead letters and %d running counts, want 6 and at least 1", dead, running)
			}
		},
		check: func(t *testing.T, w *world) {
			if n := w.counters.n["dead letters"]; n != 6 {
				t.Errorf("%d dead letters, want 6", n)
			}
			for _, r := range w.observer.snapshot().topic(w.topics.Aggregations[0]) {
				if !json.Valid(r.Value) {
					t.Errorf("%q is not JSON", r.Value)
				}
			}
		},
	}.run(t)
}
