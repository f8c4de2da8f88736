package ledger_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/viewer/ledger"
)

// stepping is a ledger that erases two likes in a step.
type stepping struct {
	*testing.T
	*ledger.Ledger
	*kafka
	now int64
}

func newStepping(t *testing.T) *stepping {
	s := &stepping{T: t, kafka: &kafka{rows: rows{}, sums: map[ledger.Sum]int64{}}}
	s.begin(pairs.Position{Owners: 1})
	return s
}

func (s *stepping) begin(pos pairs.Position) {
	s.Ledger = ledger.New(ledger.Config{Pane: time.Minute, MaxPairs: 100, Step: 2}, pos, s.rows)
}

// handle applies and commits entries, and returns the requests for further steps.
func (s *stepping) handle(entries ...ledger.Entry) []ledger.Entry {
	s.intents = make([]ledger.Entry, 1)
	for _, e := range entries {
		s.now += 1000
		e.At = s.now
		_, err := s.Apply([]ledger.Entry{e}, 1<<20)
		must(s, err)
	}
	s.commit(s.Ledger)
	return s.intents[1:]
}

func (s *stepping) finish(steps ...ledger.Entry) {
	for len(steps) > 0 {
		steps = s.handle(steps...)
	}
}

func (s *stepping) like(viewer string, videos ...string) {
	for _, video := range videos {
		s.handle(like(viewer, video))
	}
}

// want checks the videos of all rows, of which a tally has none, and that the sums agree with them.
func (s *stepping) want(videos ...string) {
	s.Helper()
	var got []string
	var excess int64
	for _, r := range s.rows.sorted() {
		if got = append(got, r.Video); !r.IsTally() {
			excess--
		}
	}
	for _, n := range s.sums {
		excess += n
	}
	if left := s.Changes().Position.Erasing; !slices.Equal(got, videos) || excess != 0 || len(left) > 0 {
		s.Errorf("rows remain for %q, with %d likes too many and the erasures %v; want %q", got, excess, left, videos)
	}
}

func erase(viewer string) ledger.Entry { return ledger.Entry{Op: pairs.Erase, Viewer: viewer} }

func TestStepsLeaveNoRow(t *testing.T) {
	s := newStepping(t)
	s.like("ann", "a", "b", "c", "d", "e")
	s.finish(erase("ann"))
	s.want()
}

// Release 0.16.0 drops the erasure from the position.
func TestStepGoesOnWithoutItsPosition(t *testing.T) {
	s := newStepping(t)
	s.like("ann", "a", "b", "c", "d", "e", "f", "g", "h")
	step := s.handle(erase("ann"))[0]
	pos := s.Changes().Position
	pos.Erasing = nil
	s.begin(pos)
	for _, video := range []string{"a", "h"} {
		s.like("ann", video)
		step.YieldTo(pairs.Intent{Op: pairs.Like, Viewer: "ann", Video: video, Sent: s.now})
	}
	s.finish(step)
	s.want("", "a", "h")
}

func TestErasuresBeyondTheListFinish(t *testing.T) {
	s := newStepping(t)
	var likes, erasures []ledger.Entry
	for i := range pairs.MaxErasing + 1 {
		for _, video := range []string{"a", "b", "c"} {
			likes = append(likes, like(fmt.Sprint(i), video))
		}
		erasures = append(erasures, erase(fmt.Sprint(i)))
	}
	s.handle(likes...)
	steps := s.handle(erasures...)
	if n := len(s.Changes().Position.Erasing); n != pairs.MaxErasing {
		t.Errorf("the position lists %d erasures, want %d", n, pairs.MaxErasing)
	}
	s.finish(steps...)
	s.want()
}
