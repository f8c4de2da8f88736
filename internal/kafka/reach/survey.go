package reach

import (
	"context"
	"net"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// surveyEvery is the time between two surveys while all is well. Otherwise each tick has one.
const surveyEvery = 30 * time.Second

// surveys is the state of the surveys. They may overlap, so that one that hangs holds up no other.
type surveys struct {
	needs   *Needs    // nil if every broker counts as needed
	last    time.Time // when the newest one began
	urgent  bool      // the next one is due soon
	running int
	begun   int // how many have begun
	taken   int // the number of the newest whose result was taken in
	listed  int // how many brokers that one has found
}

func (s *surveys) hasten() { s.urgent = true }

func (s *surveys) due() bool {
	age := time.Since(s.last)
	return age >= surveyEvery || s.urgent && age >= probeEvery-step
}

// steady reports whether the needed brokers are probed all the time.
func (s *surveys) steady() bool { return s.needs != nil && s.needs.Steady && s.listed > 1 }

// Need says which brokers matter. Only they decide the [State], and clients wait less for the others.
func (l *Links) Need(needs Needs) {
	l.mu.Lock()
	defer l.mu.Unlock()
	needs.rack = l.rack
	l.surveys.needs = &needs
	l.surveys.hasten()
}

// survey begins to ask a broker about the cluster. The caller holds mu.
func (l *Links) survey(ctx context.Context, b *kgo.Broker) {
	s := &l.surveys
	s.last = time.Now()
	s.urgent = false
	s.running++
	s.begun++
	number, needs := s.begun, s.needs
	l.running.Go(func() {
		roles, err := findRoles(ctx, b, needs)
		l.update(func() {
			s.running--
			switch {
			case len(roles) > 0 && number > s.taken:
				s.taken = number
				l.list(roles)
			case len(roles) == 0:
				l.surveyElsewhere(err)
			}
		})
	})
}

// surveyElsewhere gives another seed the chance to become the source, after a survey has failed. The caller holds mu.
func (l *Links) surveyElsewhere(failure error) {
	for _, k := range l.links {
		if k.seed && k != l.source {
			k.wake()
		}
	}
	if !isAnswer(failure) { // a refused login would only be refused again
		l.surveys.hasten()
	}
}

// findRoles returns the brokers that the cluster lists.
func findRoles(ctx context.Context, b *kgo.Broker, needs *Needs) (map[Broker]role, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics
	resp, err := req.RequestWith(ctx, b)
	if err != nil {
		return nil, err
	}
	var inUse map[int32]bool
	if needs != nil && len(resp.Brokers) > 1 {
		inUse, err = needs.Brokers(ctx, b)
		if err != nil {
			return nil, err
		}
	}
	roles := make(map[Broker]role, len(resp.Brokers))
	for _, listed := range resp.Brokers {
		broker := Broker{listed.NodeID, net.JoinHostPort(listed.Host, strconv.Itoa(int(listed.Port)))}
		roles[broker] = spare
		if inUse == nil || inUse[broker.ID] {
			roles[broker] = needed
		}
	}
	return roles, nil
}

// list takes in the result of a survey. The caller holds mu.
func (l *Links) list(roles map[Broker]role) {
	changed := false
	anchored := false // a broker answers where clients expect it
	for _, k := range l.links {
		switch {
		case k.role == unlisted:
		case roles[k.Broker] == unlisted:
			changed = true
			k.role = unlisted
			k.wake() // clients still know the address
		case k.role == needed && k.state() == answering && (l.surveys.steady() || k == l.source):
			anchored = true
		}
	}
	for broker, role := range roles {
		k := l.linkTo(broker.Addr)
		if role > k.role && k.state() != answering {
			l.startAfresh(k)
		}
		k.ID = broker.ID
		k.role = role
	}
	l.surveys.listed = len(roles)
	if changed && !anchored {
		l.rebootstrap()
	}
}

// startAfresh forgets the silence of a broker that comes back, or into use. Its time away is not held against the link,
// and all processes are in doubt before the first one misses it. The caller holds mu.
func (l *Links) startAfresh(k *link) {
	if k.state() >= doubted {
		k.retry()
	}
	k.silence = l.fresh()
}
