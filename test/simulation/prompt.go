package simulation

import (
	"cmp"
	"slices"
	"time"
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
