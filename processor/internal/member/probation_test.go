package member

import (
	"testing"
	"time"

	"distributed-counter/internal/kafka/reach"
)

func TestProbation(t *testing.T) {
	good, doubt := troubleOf(reach.State{}), troubleOf(reach.State{Doubt: true})
	cut := troubleOf(reach.State{Doubt: true, Missed: reach.Brokers{{ID: 2}}})
	var p probation
	p.idle.Store(true)
	now := time.Unix(0, 0)
	for i, step := range []struct {
		after time.Duration
		links trouble
		want  time.Duration
	}{
		{0, good, 0},
		{time.Second, doubt, shortProbation},
		{time.Second, good, shortProbation},
		{shortProbation, good, 0},
		{time.Second, cut, firstProbation},
		{time.Hour, good, firstProbation}, // it begins when the link heals
		{10 * time.Second, good, firstProbation - 10*time.Second},
		{time.Second, doubt, firstProbation}, // the link has not held
		{time.Second, cut, firstProbation},
		{time.Second, good, firstProbation},
		{firstProbation, good, 0},
		{time.Minute, cut, 2 * firstProbation},
		{time.Second, good, 2 * firstProbation},
		{time.Minute, cut, 4 * firstProbation},
		{time.Second, good, 4 * firstProbation},
		{4*firstProbation + relapseWithin, cut, firstProbation},
	} {
		now = now.Add(step.after)
		if got := p.observe(now, step.links); got != step.want {
			t.Fatalf("step %d: wary for %v, want %v", i, got, step.want)
		}
	}
	for range 10 {
		p.observe(now, good)
		now = now.Add(longestProbation)
		p.observe(now, cut)
	}
	if got := p.observe(now, good); got != longestProbation {
		t.Errorf("after many relapses: wary for %v, want %v", got, longestProbation)
	}
	var busy probation // the broker fails for everybody, so the processor keeps its tasks
	for range 3 {
		now = now.Add(time.Minute)
		busy.observe(now, cut)
		if got := busy.observe(now, good); got != firstProbation {
			t.Errorf("a processor that has kept its tasks: wary for %v, want %v", got, firstProbation)
		}
	}
}
