package status

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/format/joindata"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/processor/window"
)

// unanswered holds the questions of a look that have failed.
type unanswered struct {
	// partial means that some offsets or positions are not known, so nothing may be concluded from their absence.
	partial bool

	mu      sync.Mutex // guards the rest while questions are asked
	gaps    []string   // what could not be learned
	why     error      // the first failure
	refused error      // the first failure for lack of a permission
}

// failed notes a question that has failed, unless err is nil, and reports whether it has.
func (u *unanswered) failed(what string, err error) bool {
	if err == nil {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.gaps = append(u.gaps, what); u.why == nil {
		u.why = err
	}
	if u.refused == nil && isRefusal(err) {
		u.refused = err
	}
	return true
}

func isRefusal(err error) bool {
	_, refused := errors.AsType[*kadm.AuthError](err)
	return refused || errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed)
}

// optional hides the kind of an error, for a question that the status can do without even if Kafka forbids it.
func optional(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(err.Error())
}

// excuseSpare takes the brokers that the fleet does not need out of the missed ones, and returns a warning for them.
func (f observer) excuseSpare(ctx context.Context, s *sight) []Problem {
	if len(s.missed) == 0 || len(s.gaps) > 0 {
		return nil
	}
	needs := reach.Needs{
		Topics:    s.details.Names(),
		Positions: []string{f.Topics.Positions, f.Topics.Changelog, f.Viewers.Pairs}, TaskID: window.TransactionalID,
	}
	for _, stage := range s.stages {
		needs.Groups = append(needs.Groups, stage.group)
	}
	needed, err := needs.Brokers(ctx, f.Client)
	if err != nil {
		return nil
	}
	spare := slices.DeleteFunc(slices.Clone(s.missed), func(b reach.Broker) bool { return needed[b.ID] })
	s.missed = slices.DeleteFunc(s.missed, func(b reach.Broker) bool { return !needed[b.ID] })
	if len(spare) == 0 {
		return nil
	}
	what := fmt.Sprintf("this machine cannot reach %v, which the fleet does not need at the moment", spare)
	return []Problem{{what, reach.Remedy}}
}

// gapProblems names the brokers that this machine cannot reach, and what the look could not learn.
func (s *sight) gapProblems(add adder) {
	s.Incomplete = len(s.gaps) > 0
	lacks := strings.Join(slices.Sorted(slices.Values(s.gaps)), ", ")
	switch {
	case len(s.missed) > 0 && s.Incomplete:
		add(reach.Remedy, "this machine cannot reach %v, so this status lacks %s", s.missed, lacks)
	case len(s.missed) > 0:
		add(reach.Remedy, "this machine cannot reach %v", s.missed)
	case s.Incomplete:
		add("run it again; if this stays, check the brokers' load and this user's permissions",
			"this status is incomplete: it lacks %s: %v", lacks, s.why)
	}
}

// linkProblems names the processors that cannot reach a broker.
func (s *sight) linkProblems(add adder) {
	for _, p := range s.Processors {
		if brokers := s.cutOff(&p); brokers != "" {
			add(reach.Remedy+"; processors that reach it take over meanwhile",
				"processor %s cannot reach %s", p.Name, brokers)
		}
	}
}

// cutOff names the brokers that a processor cannot reach, or returns "". If the processor does not answer, it takes
// what the processor said in its groups, which stays there for some time after a link has healed.
func (s *sight) cutOff(p *Processor) string {
	for _, reason := range p.Reasons {
		if brokers, ok := strings.CutPrefix(reason, "kafka: "+joindata.CannotReach); ok {
			brokers, _, _ = strings.Cut(brokers, ": ")
			return brokers
		}
	}
	var missed reach.Brokers
	for _, b := range s.listed {
		if p.Ready == Unknown && slices.Contains(p.stated.Missed, b.NodeID) {
			missed = append(missed, reach.Broker{ID: b.NodeID, Addr: net.JoinHostPort(b.Host, fmt.Sprint(b.Port))})
		}
	}
	if len(missed) == 0 {
		return ""
	}
	return missed.String() + ", or could not a short while ago"
}
