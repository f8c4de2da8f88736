package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/transactions"
)

// build fills in the tasks from the results of the individual requests.
func (s *sight) build() {
	for i := range s.stages {
		for _, p := range s.details[s.stages[i].topic].Partitions.Sorted() {
			s.Tasks = append(s.Tasks, s.task(&s.stages[i], p.Partition))
		}
	}
	if s.partial {
		return // the sum of some partitions would mislead, and so would their earliest time
	}
	if s.viewers != nil {
		s.Viewers = s.viewers.summary()
	}
	for _, until := range s.published {
		if s.FinalUntil.IsZero() || until.Before(s.FinalUntil) {
			s.FinalUntil = until
		}
	}
}

func (s *sight) task(stage *stage, p int32) Task {
	t := Task{Stage: stage.name, Partition: p, Processor: s.leader(stage.name, p), topic: stage.topic}
	committed, ok := stage.committed[p]
	t.committed, t.next = ok && committed.Err == nil, committed.At
	t.start, t.end = s.start[stage.topic][p].Offset, s.end[stage.topic][p].Offset
	if !t.committed {
		t.next = t.start
	}
	t.Waiting = max(t.end-max(t.next, t.start), 0)
	if stable := s.stable[stage.topic][p]; stable.Err == nil {
		t.HeldBack = max(t.end-stable.Offset, 0)
	}
	led := s.details[stage.topic].Partitions[p].Leader >= 0
	if t.Unknown = stage.unknown || led && !s.answered(stage.topic, p); t.Unknown {
		t.committed, t.Waiting, t.HeldBack = false, 0, 0
	}
	switch stage.name {
	case StagePartition:
		t.Until = s.watermarks[p]
		if t.committed && t.next == t.end && t.Processor != "" {
			t.Until = s.At // a task without likes writes its watermark only once a pane
		}
	case StageCount:
		t.Until = s.published[p]
	case StageViewer:
		if !t.Unknown {
			t.Until = s.viewers.until(&t, s.At)
		}
	}
	return t
}

// diagnose returns the problems of the fleet, one for each cause, and sets s.Blocking and s.Warnings.
// It leaves out what follows from another problem, such as overdue windows while no processor runs.
func (s *sight) diagnose() []Problem {
	problems := []Problem{}
	add := func(remedy, what string, args ...any) {
		problems = append(problems, Problem{fmt.Sprintf(what, args...), remedy})
	}
	s.Blocking, s.Warnings = nil, []Problem{}
	warn := func(remedy, what string, args ...any) {
		s.Warnings = append(s.Warnings, Problem{fmt.Sprintf(what, args...), remedy})
	}
	block := func(remedy, what string, args ...any) {
		add(remedy, what, args...)
		s.Blocking = append(s.Blocking, problems[len(problems)-1])
	}
	s.lossWarnings(warn)
	s.importWarnings(warn)
	s.refusalWarning(warn)
	s.holdWarning(warn)
	s.restoreProblem(add)
	s.gapProblems(add)
	s.replicaProblems(add, block)
	before := len(problems) // replicas that are only behind explain no delay
	s.linkProblems(add)
	switch {
	case s.resizing:
		block("wait until it has finished; if it was interrupted, run it again to finish, "+
			"or run it with the old number of partitions to go back",
			"counter resize is moving the counts to other partitions, or was interrupted: processors refuse to start until the resize has finished")
	case s.unusable != nil:
		block(s.unusable.Remedy, "%s", s.unusable.What)
	default:
		s.topicProblems(block)
		s.memberProblems(add, block)
		s.offsetProblems(add)
	}
	s.transactionProblems(block)
	laggard := s.lagProblem(add)
	s.processorProblems(add, laggard)
	if s.overdue() > 0 && len(s.Blocking) == 0 {
		if len(problems) == before {
			s.delayProblem(add)
		}
		s.Blocking = slices.Clone(problems[before:])
	}
	s.viewerProblems(add, warn, len(problems) > before || len(s.Blocking) > 0)
	s.retentionProblems(add, warn)
	s.sameProblems(add)
	s.trimProblems(add)
	s.erasureProblems(add)
	s.clockProblems(add)
	s.letterProblems(add)
	s.sampleProblems(add, warn)
	s.keyProblems(warn)
	s.waitProblems(add, laggard)
	s.asideProblems(warn)
	return problems
}

type adder func(remedy, what string, args ...any)

// replicaProblems reports all missing leaders and copies as one problem, which names the brokers.
func (s *sight) replicaProblems(add, block adder) {
	var leaderless []string
	behind, absent := 0, make(map[int32]bool)
	for _, t := range s.details.Sorted() {
		for _, p := range t.Partitions.Sorted() {
			led := p.Leader >= 0 && p.Err == nil
			if !led {
				leaderless = append(leaderless, fmt.Sprintf("%s/%d", t.Topic, p.Partition))
			} else if len(p.ISR) < len(p.Replicas) {
				behind++
			}
			for _, broker := range p.Replicas {
				if !led || !slices.Contains(p.ISR, broker) {
					absent[broker] = true
				}
			}
		}
	}
	who := "a broker is"
	if ids := strings.Trim(fmt.Sprint(slices.Sorted(maps.Keys(absent))), "[]"); len(absent) == 1 {
		who = "broker " + ids + " is"
	} else if len(absent) > 1 {
		who = "brokers " + strings.ReplaceAll(ids, " ", ", ") + " are"
	}
	const named = 3 // partitions
	if n := len(leaderless); n > named {
		leaderless = append(leaderless[:named], fmt.Sprintf("and %d more", n-named))
	}
	if len(leaderless) > 0 {
		block("start the brokers that are down",
			"%s down: there is no leader for %s", who, strings.Join(leaderless, ", "))
	} else if behind > 0 {
		add("start the brokers that are down, before another one fails; if one was down for more than a day, "+
			"first follow docs/troubleshooting.md#one-broker-was-down-for-more-than-a-day",
			"%s down or behind: copies are missing for %d of the partitions", who, behind)
	}
}

func (s *sight) topicProblems(add adder) {
	var missing []string
	for _, t := range s.details.Sorted() {
		if t.Err != nil || len(t.Partitions) == 0 {
			missing = append(missing, t.Topic)
		}
	}
	switch {
	case len(missing) == len(s.details):
		add("start a processor, which creates them", "there are no topics: nothing was ever counted here, or KAFKA_BROKERS names another cluster")
	case len(missing) > 0:
		add("start or restart a processor, which creates them; one that runs does so within half a minute. "+
			"Keep the stores, from which a changelog is filled again. What other topics held is lost",
			"missing topics: %s", strings.Join(missing, ", "))
	}
}

// processorProblems reports one problem for each processor that is gone or not ready. It leaves out the
// reasons of the stages if a blocking problem, a cut link or the laggard explains them.
func (s *sight) processorProblems(add adder, laggard string) {
	for _, p := range s.Processors {
		if p.Name == laggard {
			continue
		}
		cut := s.cutOff(&p) != ""
		if p.Ready == Gone {
			add("start it again, unless a supervisor does; other processors take over its partitions within ten seconds",
				"processor %s has ended without leaving its group", p.Name)
		}
		reasons := slices.DeleteFunc(slices.Clone(p.Reasons), func(reason string) bool {
			if !ofStage(reason) {
				return cut && strings.HasPrefix(reason, "kafka:")
			}
			waitsForLaggard := laggard != "" && strings.Contains(reason, "behind: it waits for")
			return cut || len(s.Blocking) > 0 || waitsForLaggard
		})
		if len(reasons) > 0 {
			add("read the log of that process, unless the message above names a remedy",
				"%s is not ready: %s", p.Name, strings.Join(reasons, "; "))
		}
	}
}

// ofStage reports whether a reason comes from the health check of a stage.
func ofStage(reason string) bool {
	check, _, _ := strings.Cut(reason, ":")
	return check == StagePartition || check == StageCount || check == StageViewer
}

func (s *sight) memberProblems(add, block adder) {
	if s.Topics == 0 {
		return
	}
	if len(s.Processors) == 0 && (!s.stages[0].unknown || !s.stages[1].unknown) {
		block("start processors: the waiting likes are then counted in the minute in which they arrived",
			"no processor is running: likes wait in Kafka, and nothing is counted")
		return
	}
	for _, stage := range s.stages {
		if stage.unknown || stage.name == StageViewer && stage.members == 0 {
			continue // see gapProblems and viewerProblems
		}
		if stage.state != "Stable" {
			add("wait some seconds; if it lasts, read the logs of the processors",
				"the processors have not finished dividing the partitions among themselves (group %s: %s)", stage.group, stage.state)
			return // the other group most likely waits for the same processor
		}
		var idle []string
		for _, t := range s.Tasks {
			if t.Stage == stage.name && t.Processor == "" {
				idle = append(idle, fmt.Sprint(t.Partition))
			}
		}
		if len(idle) > 0 {
			add("wait ten seconds; if it lasts, restart the processors one after the other",
				"no processor works on partition %s of %s", strings.Join(idle, ", "), stage.topic)
		}
	}
}

func (s *sight) transactionProblems(add adder) {
	for _, t := range s.Transactions {
		if !transactions.TooLong(&t, s.cfg.TransactionTimeout, s.now()) {
			continue
		}
		ends := ""
		if t.Stuck {
			ends = "; it is stuck, because Kafka has lost the marker that ends it"
		} else if t.Timeout > 0 {
			ends = fmt.Sprintf("; the broker ends it at %s", clock(t.Since.Add(t.Timeout)))
		}
		add(transactions.Remedy(&t), "%s: a transaction has been open for %v, and blocks the counting of later records in %s%s",
			t.Owner(), s.now().Sub(t.Since).Round(time.Second), t.Places(), ends)
	}
}

func (s *sight) offsetProblems(add adder) {
	for _, t := range s.Tasks {
		if t.committed && t.next > t.end && t.end > 0 {
			add("read the log of its processor, which states what to do",
				"%s/%d ends at offset %d, but was read up to %d: the topic was recreated, or a broker has lost records",
				t.topic, t.Partition, t.end, t.next)
		}
		if t.committed && t.next < t.start && t.Stage != StageCount {
			add("keep Kafka from deleting more at once, and get counting going: see docs/troubleshooting.md#likes-have-expired",
				"%s/%d: %d records were deleted before they were counted: their likes are lost", t.topic, t.Partition, t.start-t.next)
		}
	}
}

// delayProblem reports overdue windows that no other problem explains.
func (s *sight) delayProblem(add adder) {
	final := "no count is final yet"
	if !s.FinalUntil.IsZero() {
		final = "counts are final only up to " + clock(s.FinalUntil)
	}
	add("read the logs of the processors; if likes come faster than they are counted, add processors, "+
		"unless the brokers are slow (docs/troubleshooting.md#counts-are-late); "+
		"if nothing waits, compare this machine's clock with the brokers'",
		"windows are %v overdue: %s", s.overdue().Round(time.Second), final)
}

// overdue returns how long ago the first open window should have become final,
// or 0 if it is not overdue.
func (s *sight) overdue() time.Duration {
	open := cmp.Or(s.FinalUntil, s.firstLike)
	if open.IsZero() || s.partial {
		return 0
	}
	due := open.Add(cmp.Or(s.pane, s.cfg.Pane) + s.cfg.Grace + s.cfg.IdleAfter)
	if late := s.now().Sub(due); late > cluster.OverdueAfter {
		return late
	}
	return 0
}

// clock formats a time for a message. It omits the date if the time is less than twelve hours ago.
func clock(t time.Time) string {
	t = t.Local()
	if time.Since(t) < 12*time.Hour {
		return t.Format(time.TimeOnly)
	}
	return t.Format(time.DateTime)
}
