package member

import (
	"cmp"
	"context"
	"time"

	"distributed-counter/internal/aside"
	"distributed-counter/internal/format/joindata"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/processor/internal/health"
)

// standing is what a processor tells its groups, and whether starvation is a reason for it.
type standing struct {
	joindata.Standing
	starved bool
}

// standing returns the present state of the processor.
func (g *Groups) standing() standing {
	links, _ := g.Links.State()
	ofCPU := g.starvation.trouble()
	t := max(troubleOf(links), ofCPU)
	s := joindata.Standing{
		Unable: t != untroubled, Wary: g.probation.observe(time.Now(), t) > 0, Host: g.Peers.Host, Admin: g.AdminAddr,
		Aside: aside.In(g.DataDir),
	}
	for _, b := range links.Missed {
		s.Missed = append(s.Missed, b.ID)
	}
	return standing{s, ofCPU == certain}
}

// declare returns the standing with which the member joins its group.
func (m *member) declare() joindata.Standing {
	s := m.groups.standing()
	m.declared.Store(&s)
	return s.Standing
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
	if was == nil {
		return
	}
	givesUp := len(is.Missed) > 0 && len(was.Missed) == 0 || is.starved && !was.starved
	if givesUp || !is.Wary && was.Wary || is.Aside != was.Aside {
		m.group.Rejoin()
	}
}

// contact is how much of the needed brokers a processor reaches.
type contact int

const (
	inContact contact = iota
	cutOff            // it misses some, while others answer
	away              // none answers
)

// next returns the contact that follows c. While brokers are missed and none is heard, it is too early to tell.
func (c contact) next(links reach.State) contact {
	switch {
	case len(links.Missed) > 0 && links.Heard:
		return cutOff
	case links.Away != nil:
		return away
	case len(links.Missed) > 0:
		return c
	}
	return inContact
}

// isAway reports whether no broker answers. [Groups.watchLinks] logs that, so others need not.
func (g *Groups) isAway() bool {
	links, _ := g.Links.State()
	return links.Away != nil
}

// watchLinks turns what the probes find into the health check "kafka", the log, and the members' standing.
func (g *Groups) watchLinks(ctx context.Context, members []*member) {
	var outage health.Reminder
	was := inContact
	for {
		links, changed := g.Links.State()
		left := g.probation.observe(time.Now(), max(troubleOf(links), g.starvation.trouble()))
		is := was.next(links)
		g.Health.Set("kafka", cmp.Or(health.CutOff(g.Links), links.Away))
		if is != away && outage.Over() {
			g.Env.Log.Info("Kafka answers again")
		}
		switch {
		case is == away && outage.Due():
			g.Env.Log.Warn("Kafka does not answer: look at the brokers, counting goes on once they are back",
				"brokers", g.Env.Brokers, "err", links.Away)
		case is == cutOff && was != cutOff:
			g.Env.Log.Warn("a broker does not answer: processors that reach it take over; if there is none, counting waits",
				"brokers", links.Missed.String(), "remedy", reach.Remedy)
		case is == inContact && was == cutOff:
			g.Env.Log.Info("no broker is missed any more: the processor takes its share once its links have held",
				"for", left.Round(time.Second))
		}
		was = is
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
