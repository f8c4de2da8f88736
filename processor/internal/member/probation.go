package member

import (
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/internal/kafka/reach"
)

// A processor that misses a broker declares itself unable, and the others take its tasks. If the broker has failed for
// everybody, nothing must move, although the processors notice the failure and its end one after the other. So a
// processor joins as unable as soon as it doubts a link, but asks for a new assignment only when it misses the broker.
// When the trouble is over, it joins as wary, and asks for a new assignment only after its probation.
//
// So the first processor to reach the broker again takes no tasks while the others recover. If the silent broker
// coordinates a group, the processor cannot tell that group anything, and those tasks move when its session times out.
// It later gets its old partitions back, unless another processor has had them in between.
//
// An unable processor stays in its groups. If it left, counter status could not say what is wrong, and after a
// broker's failure nobody would be left. A starved one judges by its late timers and not by its lag, because a
// backlog would follow the tasks to the next processor.

const (
	// A link that was cut must hold for firstProbation. That outlasts the requests that hung on it. The time doubles,
	// up to longestProbation, if the processor misses a broker within relapseWithin after it has got its tasks back.
	firstProbation   = 15 * time.Second
	longestProbation = 4 * time.Minute
	relapseWithin    = 10 * time.Minute
	// shortProbation follows a mere doubt. It gives the others time to notice that the broker is back.
	shortProbation = 5 * time.Second
)

// trouble is how sure a processor is that it cannot work.
type trouble int32

const (
	untroubled trouble = iota
	suspected          // a link is in doubt, or some timers were late
	certain            // a broker is missed, or the processor is starved
)

func troubleOf(links reach.State) trouble {
	switch {
	case len(links.Missed) > 0:
		return certain
	case links.Doubt:
		return suspected
	}
	return untroubled
}

// trust is how far a processor relies on its links. Starvation counts like a missed broker.
type trust int

const (
	trusting   trust = iota // all links have held
	doubting                // a link is in doubt, and none was missed since the last probation
	settling                // the doubt is over, and shortProbation runs
	missing                 // a broker was missed, and a link is in doubt, still or again
	recovering              // a broker was missed, the links work, and the long probation runs
)

// probation decides for how long a processor is wary. It has no clock and no I/O, and is safe for concurrent use.
type probation struct {
	idle atomic.Bool // the processor leads no task

	mu      sync.Mutex // guards the rest
	trust   trust
	length  time.Duration // of the long probation
	until   time.Time     // while settling or recovering, when that ends
	relapse time.Time     // until when another miss doubles the length
}

// observe takes in the present trouble. It returns how long the processor has yet to be wary, once that is over.
func (p *probation) observe(now time.Time, t trouble) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if (p.trust == settling || p.trust == recovering) && !now.Before(p.until) {
		p.becomeTrusting()
	}
	hasMissed := p.trust == missing || p.trust == recovering
	switch {
	case t != untroubled && hasMissed:
		p.trust = missing
		return p.length
	case t == certain:
		p.becomeMissing(now)
		return p.length
	case t == suspected:
		p.trust = doubting
		return shortProbation
	case p.trust == missing:
		p.trust = recovering
		p.until = now.Add(p.length)
	case p.trust == doubting:
		p.trust = settling
		p.until = now.Add(shortProbation)
	}
	return max(p.until.Sub(now), 0)
}

// becomeTrusting ends a probation. A processor that has kept its tasks was no worse off than the others, so a further
// miss is no relapse.
func (p *probation) becomeTrusting() {
	if p.trust == recovering && p.idle.Load() {
		p.relapse = p.until.Add(relapseWithin)
	}
	p.trust = trusting
}

func (p *probation) becomeMissing(now time.Time) {
	p.trust = missing
	p.length = min(2*p.length, longestProbation)
	if !now.Before(p.relapse) {
		p.length = firstProbation
	}
}
