package member

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/internal/aside"
	"distributed-counter/internal/reach"
	"distributed-counter/internal/standing"
	"distributed-counter/processor/internal/health"
)

// A processor that misses a broker declares itself unable, and the others take its tasks. If the broker has failed for
// everybody, nothing must move, although the processors notice the failure and its end one after the other. So a
// processor joins as unable as soon as it doubts a link, but asks for a new assignment only when it misses the broker.
// When the trouble is over, it joins as wary, and asks for a new assignment only after its probation.

const (
	// A link that was cut must hold for firstProbation. That outlasts the requests that hung on it. The time doubles,
	// up to longestProbation, if the processor misses a broker within relapseWithin after it has got its tasks back.
	firstProbation   = 15 * time.Second
	longestProbation = 4 * time.Minute
	relapseWithin    = 10 * time.Minute
	// shortProbation follows a mere doubt. It gives the others time to notice that the broker is back.
	shortProbation = 5 * time.Second
)

// probation decides for how long a processor is wary. It has no clock and no I/O, and is safe for concurrent use.
type probation struct {
	idle atomic.Bool // the processor leads no task

	mu      sync.Mutex    // guards the rest
	doubt   bool          // at the last call of observe
	cut     bool          // a broker has been missed since the last probation was passed
	length  time.Duration // of the probation after a cut
	until   time.Time     // when the present probation ends
	relapse time.Time     // until when another cut doubles the length
}

// observe takes in the state of the links. It returns how long the processor has yet to be wary, once no link is in
// doubt.
func (p *probation) observe(now time.Time, links reach.State) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cut && !p.doubt && !now.Before(p.until) {
		if p.cut = false; p.idle.Load() {
			p.relapse = p.until.Add(relapseWithin)
		}
	}
	if len(links.Missed) > 0 && !p.cut {
		if p.cut, p.length = true, min(2*p.length, longestProbation); !now.Before(p.relapse) {
			p.length = firstProbation
		}
	}
	if p.doubt || links.Doubt {
		if p.until = now.Add(shortProbation); p.cut {
			p.until = now.Add(p.length)
		}
	}
	p.doubt = links.Doubt
	return max(p.until.Sub(now), 0)
}

// standing returns the present state of the processor.
func (g *Groups) standing() standing.Standing {
	links, _ := g.Links.State()
	s := standing.Standing{
		Unable: links.Doubt, Wary: g.probation.observe(time.Now(), links) > 0, Host: g.Peers.Host, Admin: g.AdminAddr,
		Aside: aside.In(g.DataDir),
	}
	for _, b := range links.Missed {
		s.Missed = append(s.Missed, b.ID)
	}
	return s
}

// declare returns the standing with which the member joins its group.
func (m *member) declare() standing.Standing {
	s := m.groups.standing()
	m.declared.Store(&s)
	return s
}

// leads reports whether the member leads a task.
func (m *member) leads() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.tasksOf()) > 0
}

// checkStanding joins again if the member has to give its tasks up, may have them back, or has news for operators.
func (m *member) checkStanding() {
	was, is := m.declared.Load(), m.groups.standing()
	if was != nil && (len(is.Missed) > 0 && len(was.Missed) == 0 || !is.Wary && was.Wary || is.Aside != was.Aside) {
		m.group.Rejoin()
	}
}

// watchLinks acts at once when a broker is missed, since [Groups.watch] is then waiting for that broker.
func (g *Groups) watchLinks(ctx context.Context, members []*member) {
	for wasCut := false; ; {
		links, changed := g.Links.State()
		left, err := g.probation.observe(time.Now(), links), health.CutOff(g.Links)
		if err != nil && !wasCut {
			g.Health.Set("kafka", err)
			g.Env.Log.Warn("a broker does not answer: processors that reach it take over; if there is none, counting waits",
				"brokers", links.Missed.String(), "remedy", reach.Remedy)
		} else if wasCut && len(links.Missed) == 0 {
			g.Env.Log.Info("no broker is missed any more: the processor takes its share once its links have held",
				"for", left.Round(time.Second))
		}
		wasCut = err != nil || wasCut && len(links.Missed) > 0
		for _, m := range members {
			m.checkStanding()
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}
