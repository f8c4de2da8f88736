package simulation_test

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/likes"
)

// liveBudget is the default number of running counts that a processor may write per second and
// partition. A plan can set a different budget.
const liveBudget = 500

// slack returns the extra time that deadlines allow for the delays of the network. A like
// passes through two transactions, and may have to wait for the transaction that precedes each of them.
func (p *plan) slack() time.Duration {
	const messages = 20
	return messages * p.latency
}

// runningRound is how long it takes to send a running count of every video, at the rate that the budget allows.
func (p *plan) runningRound() time.Duration {
	return time.Duration(p.videos) * time.Second / time.Duration(cmp.Or(p.liveBudget, liveBudget))
}

// prompt checks the invariant I11: when no faults strike, each like is soon included in a running count.
func (j *judge) prompt() {
	if j.calm.IsZero() {
		return
	}
	written := make(map[string][]time.Time)
	for _, r := range j.snapshot.topic(j.w.topics.Live) {
		written[string(r.Key)] = append(written[string(r.Key)], r.settled)
	}
	for _, times := range written {
		slices.SortFunc(times, time.Time.Compare)
	}
	p := j.w.plan
	within := time.Second + p.slack() + p.runningRound()
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		if r.settled.Before(j.calm) || invalidReason(r) != "" || header(r.Headers, "idempotency-key") != "" {
			continue // a like with a key may repeat an earlier like, and then it causes no running count
		}
		times := written[string(r.Value)]
		i, _ := slices.BinarySearchFunc(times, r.settled, time.Time.Compare)
		if i == len(times) || times[i].Sub(r.settled) > within {
			j.addViolation("I11: no faults struck, but no running count included a like of %q within %v; "+
				"the like came %v after the world began", r.Value, within, r.settled.Sub(j.w.began))
			return
		}
		j.w.counters.add("likes in a running count in time")
	}
}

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
