package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// overdueAfter is how long a window's final counts may be delayed before the delay is
	// reported as a problem. It allows for the few seconds that a takeover needs after a crash.
	overdueAfter = 15 * time.Second
)

// build fills in the tasks from the results of the individual requests.
func (s *sight) build() {
	for i := range s.stages {
		stage := &s.stages[i]
		for p := range s.details[stage.topic].Partitions {
			t := Task{Stage: stage.name, Partition: p, Processor: s.leader(stage.name, p)}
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
			t.Until = s.watermarks[p]
			if stage.name == StageCount {
				t.Until = s.published[p]
			}
			s.Tasks = append(s.Tasks, t)
		}
	}
	slices.SortFunc(s.Tasks, func(a, b Task) int {
		return cmp.Or(strings.Compare(b.Stage, a.Stage), cmp.Compare(a.Partition, b.Partition)) // PARTITION comes first
	})
	for _, until := range s.published {
		if s.FinalUntil.IsZero() || until.Before(s.FinalUntil) {
			s.FinalUntil = until
		}
	}
}

// diagnose returns the problems of the fleet. It lists each cause before its effects.
func (s *sight) diagnose() []Problem {
	problems := []Problem{}
	add := func(remedy, what string, args ...any) {
		problems = append(problems, Problem{fmt.Sprintf(what, args...), remedy})
	}
	if s.resizing {
		add("wait until it has finished; if it was interrupted, run it again to finish, "+
			"or run it with the old number of partitions to go back",
			"counter resize is moving the counts to other partitions, or was interrupted: processors refuse to start until the resize has finished")
	} else {
		s.topicProblems(add)
		s.memberProblems(add)
	}
	s.transactionProblems(add)
	s.offsetProblems(add)
	for _, p := range s.Processors {
		if p.Ready == Gone {
			add("start it again, unless a supervisor does; other processors take over its partitions within ten seconds",
				"processor %s has ended without leaving its group", p.Name)
		}
		for _, reason := range p.Reasons {
			add("read the log of that process, unless the message above names a remedy", "%s is not ready: %s", p.Name, reason)
		}
	}
	if late := s.overdue(); late > 0 {
		remedy := "this follows from the problems above"
		if len(problems) == 0 {
			remedy = "read the logs of the processors; if likes come faster than they are counted, add processors"
		}
		add(remedy, "windows are %v overdue: counts are final only up to %s", late.Round(time.Second),
			clock(s.FinalUntil))
	}
	return problems
}

type adder func(remedy, what string, args ...any)

func (s *sight) topicProblems(add adder) {
	var missing []string
	for _, t := range s.details.Sorted() {
		if t.Err != nil || len(t.Partitions) == 0 {
			missing = append(missing, t.Topic)
			continue
		}
		var leaderless, behind []string
		for _, p := range t.Partitions.Sorted() {
			switch {
			case p.Leader < 0 || p.Err != nil:
				leaderless = append(leaderless, fmt.Sprint(p.Partition))
			case len(p.ISR) < len(p.Replicas):
				behind = append(behind, fmt.Sprint(p.Partition))
			}
		}
		if len(leaderless) > 0 {
			add("start the brokers that are down", "topic %s has no leader for partition %s", t.Topic,
				strings.Join(leaderless, ", "))
		}
		if len(behind) > 0 {
			add("start the brokers that are down, before another one fails",
				"topic %s: copies are missing or behind for partition %s", t.Topic, strings.Join(behind, ", "))
		}
	}
	switch {
	case len(missing) == len(s.details):
		add("start a processor, which creates them", "there are no topics: nothing was ever counted here, or KAFKA_BROKERS names another cluster")
	case len(missing) > 0:
		add("start or restart a processor, which creates them. What these topics held is lost", "missing topics: %s", strings.Join(missing, ", "))
	}
}

func (s *sight) memberProblems(add adder) {
	if s.Topics == 0 {
		return
	}
	if len(s.Processors) == 0 {
		add("start processors: each like is then counted in the minute in which it arrived", "no processor is running: likes are kept in Kafka, and nothing is counted")
		return
	}
	for _, stage := range s.stages {
		if stage.state != "Stable" {
			add("wait some seconds; if it lasts, read the logs of the processors",
				"the processors have not finished dividing the partitions among themselves (group %s: %s)", stage.group, stage.state)
			continue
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
		if !s.cfg.tooLong(&t, s.At) {
			continue
		}
		ends := ""
		if t.Timeout > 0 {
			ends = fmt.Sprintf("; the broker ends it at %s", clock(t.Since.Add(t.Timeout)))
		}
		add("counter transactions --abort", "%s: a transaction has been open for %v, and blocks the counting of later records in %s%s",
			t.Owner(), s.At.Sub(t.Since).Round(time.Second), t.Places(), ends)
	}
}

func (s *sight) offsetProblems(add adder) {
	for _, t := range s.Tasks {
		stage := s.stages[0]
		if t.Stage == StageCount {
			stage = s.stages[1]
		}
		if t.committed && t.next > t.end && t.end > 0 {
			add("read the log of its processor, which states what to do",
				"%s/%d ends at offset %d, but was read up to %d: the topic was recreated, or a broker has lost records",
				stage.topic, t.Partition, t.end, t.next)
		}
		if t.committed && t.next < t.start && t.Stage == StagePartition {
			add("raise COUNTER_INGESTION_RETENTION and the topic's retention.ms, and add processors",
				"%s/%d: %d records were deleted before they were counted: their likes are lost", stage.topic, t.Partition, t.start-t.next)
		}
	}
}

// overdue returns how long ago the first open window should have become final,
// or 0 if it is not overdue.
func (s *sight) overdue() time.Duration {
	if s.FinalUntil.IsZero() {
		return 0
	}
	due := s.FinalUntil.Add(cmp.Or(s.pane, s.cfg.Pane) + s.cfg.Grace + s.cfg.IdleAfter)
	if late := s.At.Sub(due); late > overdueAfter {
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
