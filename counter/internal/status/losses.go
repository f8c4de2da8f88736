package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"distributed-counter/internal/format/offsetmeta"
)

// input names the records that a stage reads.
func (s *stage) input() string {
	if s.name == StageViewer {
		return "viewers' likes, unlikes and erasures"
	}
	return "likes"
}

// stageLoss is a loss in any number of partitions.
type stageLoss struct {
	offsetmeta.Loss
	stage *stage // nil if the loss concerns all stages
}

// losses returns the losses that processors have noted. It joins those that differ only in their partitions.
func (s *sight) losses() (joined []stageLoss) {
	var all []stageLoss
	for i := range s.stages {
		for _, offset := range s.stages[i].committed {
			for _, l := range offset.Losses.Recent(s.At) {
				if all = append(all, stageLoss{Loss: l}); l.Cause != offsetmeta.PutBack {
					all[len(all)-1].stage = &s.stages[i]
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b stageLoss) int {
		return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.Cause, b.Cause))
	})
	for _, l := range all {
		same := func(j stageLoss) bool { return j.stage == l.stage && j.Cause == l.Cause && !l.From.After(j.To) }
		if i := slices.IndexFunc(joined, same); i >= 0 {
			joined[i].Loss = joined[i].Join(l.Loss)
		} else {
			joined = append(joined, l)
		}
	}
	return joined
}

// lossWarnings reports past losses. As problems, they would keep the exit status at 1 for days, and hide new ones.
func (s *sight) lossWarnings(warn adder) {
	for _, l := range s.losses() {
		period := "before " + date(l.To)
		if !l.From.IsZero() {
			period = fmt.Sprintf("between %s and %s", date(l.From), date(l.To))
		}
		what, remedy := l.describe(period)
		if s.viewers != nil {
			remedy += "; then run counter audit --viewers"
		}
		warn(remedy+"; this warning ends at "+date(l.Noticed.Add(offsetmeta.LossKept)), "%s", what)
	}
}

func (l *stageLoss) describe(period string) (what, remedy string) {
	remedy = "repeat the erasures of that period"
	if l.Cause == offsetmeta.PutBack {
		return "Kafka's folder was put back from an older copy: likes, imports and erasures made " + period +
			" may be lost", remedy
	}
	topic, writes := l.stage.topic, l.stage.input()+" sent "+period
	switch l.Cause {
	case offsetmeta.Expired:
		return fmt.Sprintf("some %s are lost: Kafka deleted them from %s before they were counted", writes, topic),
			"keep Kafka from deleting more (docs/troubleshooting.md#likes-have-expired), and " + remedy
	case offsetmeta.GivenUp:
		return fmt.Sprintf("%s were lost: processors went on without their likes, and %s no longer had them", writes, topic),
			"if viewers' likes are still missing, load the last backup with counter restore --only-pairs; " +
				"repeat the erasures of that period, and those since the backup"
	case offsetmeta.Replaced:
		return fmt.Sprintf("%s may be lost: %s was replaced by a new topic", writes, topic), remedy
	default:
		return fmt.Sprintf("%s may be lost: Kafka has lost records of %s", writes, topic), remedy
	}
}

func date(t time.Time) string { return t.Local().Format(time.DateTime) }
