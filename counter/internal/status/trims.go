package status

import (
	"fmt"
	"maps"
	"slices"

	"distributed-counter/internal/format/offsetmeta"
)

// trimProblems reports the topics of likes and intents whose trims have stalled, once for each cause.
func (s *sight) trimProblems(add adder) {
	for _, stage := range s.stages {
		stalls := make(map[offsetmeta.Hindrance][]int32)
		since := s.now()
		for _, p := range slices.Sorted(maps.Keys(stage.committed)) {
			stall := stage.committed[p].Trim.Stall
			if stall.Cause == "" || s.leader(stage.name, p) == "" {
				continue
			}
			stalls[stall.Cause] = append(stalls[stall.Cause], p)
			if stall.Since.Before(since) {
				since = stall.Since
			}
		}
		for _, cause := range slices.Sorted(maps.Keys(stalls)) {
			why, remedy := explainStall(cause)
			add(remedy, "%s only grows: old %s in partitions %v are overdue for deletion since %s, because %s",
				stage.topic, stage.input(), stalls[cause], clock(since), why)
		}
	}
}

func explainStall(cause offsetmeta.Hindrance) (why, remedy string) {
	const then = "; the deleting then goes on within a minute"
	switch cause {
	case offsetmeta.TaskBehind:
		return "their tasks have not caught up",
			"solve the other problems, or read the logs of the processors; if the tasks only lag, add processors" + then
	case offsetmeta.CountBehind:
		return "their counts are not final", "solve the other problems, or read the logs of the processors" + then
	case offsetmeta.ViewerBehind:
		return "VIEWER does not delete viewers' old requests, and would count them twice without their likes",
			"solve the problems of VIEWER, or read the logs of the processors" + then
	case offsetmeta.RequestFailed:
		return "requests to Kafka fail", `find the error in the processors' warning "old records are overdue for deletion"` + then
	}
	return fmt.Sprintf("of %q", cause), "read the logs of the processors"
}
