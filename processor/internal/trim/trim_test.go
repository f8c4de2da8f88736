package trim

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
)

// input is a partition with its task. The oracle is the time at which each record was committed.
type input struct {
	*Planner
	committed []time.Time // by offset; its length is the position
	start     int64
	caughtUp  time.Time
	due       time.Time
	down      bool // the task does not work
	lagging   bool // the task works, but does not catch up
	failing   bool // its requests fail
}

// stated returns what others read in the task's offset.
func (in *input) stated() offsetmeta.Trim {
	state := in.State()
	state.Active = true
	return offsetmeta.Parse(offsetmeta.Offset{Trim: state}.String()).Trim
}

func (in *input) replace(inherited offsetmeta.Trim) {
	in.Planner, in.due = &Planner{Schedule: in.Schedule, Likes: in.Likes}, time.Time{}
	in.Inherit(inherited)
}

// fleet has one task of PARTITION and one of VIEWER, which act as package task makes them.
type fleet struct {
	rapid.TB
	retention.Schedule
	now, final     time.Time
	countStands    bool
	likes, intents input
}

func newFleet(t rapid.TB, s retention.Schedule) *fleet {
	return &fleet{
		TB: t, Schedule: s, now: time.UnixMilli(1_800_000_000_123),
		likes: input{Planner: &Planner{Schedule: s, Likes: true}}, intents: input{Planner: &Planner{Schedule: s}},
	}
}

func anyFleet(t *rapid.T) *fleet {
	return newFleet(t, retention.Schedule{
		Keep:        rapid.SampledFrom([]time.Duration{20 * time.Second, time.Minute, time.Hour, 3 * time.Hour}).Draw(t, "keep"),
		FinalWithin: rapid.SampledFrom([]time.Duration{3 * time.Second, 67 * time.Second}).Draw(t, "final"),
	})
}

// commit lets a task commit a record, if it works.
func (f *fleet) commit(in *input) {
	if !in.down {
		in.committed = append(in.committed, f.now)
	}
}

// run lets time pass, with one like and one intent in so many ticks. With 0, there are none.
func (f *fleet) run(d time.Duration, every int, check func()) {
	for i := range int(d/f.Tick()) + 1 {
		if every > 0 && i%every == 0 {
			f.commit(&f.intents)
			f.commit(&f.likes)
		}
		f.now = f.now.Add(f.Tick())
		if !f.countStands {
			f.final = f.now.Add(-f.FinalWithin)
		}
		f.tick(&f.likes, []offsetmeta.Trim{f.intents.stated()})
		f.tick(&f.intents, nil)
		if check != nil {
			check()
		}
	}
}

func (f *fleet) tick(in *input, viewers []offsetmeta.Trim) {
	position := int64(len(in.committed))
	if !in.down {
		in.Note(f.now, position)
	}
	if !in.down && !in.lagging {
		in.caughtUp = f.now
	}
	if n := len(in.State().Notes); n > MaxNotes {
		f.Fatalf("there are %d notes", n)
	}
	if f.now.Before(in.due) {
		return
	}
	if in.failing {
		in.Review(f.now, nil)
		return
	}
	facts := Facts{Position: position, CaughtUp: in.caughtUp, Final: f.final, Viewers: viewers, Intents: f.intents.Schedule}
	in.Begins(in.start)
	f.delete(in, in.Below(facts))
	in.Begins(in.start)
	if overdue, _ := in.Review(f.now, &facts); !overdue {
		in.due = f.now.Add(f.Interval())
	}
}

// delete deletes records, and fails if one of them is still needed.
func (f *fleet) delete(in *input, below int64) {
	if below < in.start || below > int64(len(in.committed)) || in.Likes && below > in.start && below == int64(len(in.committed)) {
		f.Fatalf("deleting below %d, of the offsets %d to %d", below, in.start, len(in.committed))
	}
	for _, at := range in.committed[in.start:below] {
		if old := at.Add(f.Keep); old.After(f.final) || old.After(in.caughtUp) {
			f.Fatalf("a record of %v is deleted, with counts final until %v, and all read until %v", at, f.final, in.caughtUp)
		}
		if left := f.intents.committed[f.intents.start:]; in.Likes && len(left) > 0 && !at.Before(left[0]) {
			f.Fatalf("a like of %v is deleted, but an intent of %v is left", at, left[0])
		}
	}
	in.start = below
}

// checkPromises fails if a record is older than the schedule promises, or a task reports a stall.
func (f *fleet) checkPromises() {
	if left := f.intents.committed[f.intents.start:]; len(left) > 0 && f.now.Sub(left[0]) > f.IntentsGone() {
		f.Fatalf("an intent has stayed for %v, want at most %v", f.now.Sub(left[0]), f.IntentsGone())
	}
	if left := f.likes.committed[f.likes.start:]; len(left) > 1 && f.now.Sub(left[1]) > f.LikesGone() {
		f.Fatalf("a like has stayed for %v, want at most %v", f.now.Sub(left[1]), f.LikesGone())
	}
	f.wantStalls("", "")
}

func (f *fleet) wantStalls(likes, intents offsetmeta.Hindrance) {
	f.Helper()
	if l, i := f.likes.stated().Stall, f.intents.stated().Stall; l.Cause != likes || i.Cause != intents {
		f.Fatalf("the stalls are %+v and %+v, want the causes %q and %q", l, i, likes, intents)
	}
}

// runAny lets any time up to a retention pass, with any traffic.
func (f *fleet) runAny(t *rapid.T, check func()) {
	d := f.Keep * time.Duration(rapid.IntRange(0, 16).Draw(t, "sixteenths")) / 16
	f.run(d, rapid.SampledFrom([]int{0, 1, 7, 1000}).Draw(t, "every"), check)
}

// A working fleet deletes in time, however often its tasks move.
func TestPromisesAreKept(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := anyFleet(t)
		for range rapid.IntRange(4, 12).Draw(t, "periods") {
			f.runAny(t, f.checkPromises)
			in := rapid.SampledFrom([]*input{&f.likes, &f.intents}).Draw(t, "moves")
			in.replace(in.stated())
		}
	})
}

// No fault makes a task delete a record that is needed, or keeps it from deleting once the fault is over.
func TestFaultsOnlyDelay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := anyFleet(t)
		for range rapid.IntRange(4, 20).Draw(t, "faults") {
			in := rapid.SampledFrom([]*input{&f.likes, &f.intents}).Draw(t, "task")
			switch rapid.SampledFrom([]string{"move", "forget", "down", "lag", "fail", "count", "outage", "truncate"}).Draw(t, "fault") {
			case "move":
				in.replace(in.stated())
			case "forget":
				in.replace(offsetmeta.Trim{})
			case "down":
				in.down = !in.down
			case "lag":
				in.lagging = !in.lagging
			case "fail":
				in.failing = !in.failing
			case "count":
				f.countStands = !f.countStands
			case "outage":
				f.now = f.now.Add(3 * f.Keep)
			case "truncate": // new records take the lost offsets before the next tick
				end := len(in.committed)
				first := rapid.IntRange(int(in.start), end).Draw(t, "first lost")
				for offset := first; offset < end; offset++ {
					in.committed[offset] = f.now
				}
				in.Lost(f.now, int64(first))
			}
			f.runAny(t, nil)
		}
		for _, in := range []*input{&f.likes, &f.intents} {
			in.down, in.lagging, in.failing, f.countStands = false, false, false, false
		}
		f.run(2*f.LikesGone(), 1, nil) // the notes of the first half may be thinned
		f.run(f.Keep, 1, f.checkPromises)
	})
}

var day = retention.Schedule{Keep: 24 * time.Hour, FinalWithin: 67 * time.Second}

func TestStallsNameTheirCause(t *testing.T) {
	for name, tc := range map[string]struct {
		fault          func(f *fleet, on bool)
		likes, intents offsetmeta.Hindrance
	}{
		"COUNT stands":    {func(f *fleet, on bool) { f.countStands = on }, offsetmeta.CountBehind, offsetmeta.CountBehind},
		"VIEWER waits":    {func(f *fleet, on bool) { f.intents.down = on }, offsetmeta.ViewerBehind, offsetmeta.TaskBehind},
		"VIEWER lags":     {func(f *fleet, on bool) { f.intents.lagging = on }, offsetmeta.ViewerBehind, offsetmeta.TaskBehind},
		"a request fails": {func(f *fleet, on bool) { f.likes.failing = on }, offsetmeta.RequestFailed, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, day)
			f.run(30*time.Hour, 10, f.checkPromises)
			tc.fault(f, true)
			f.run(9*time.Hour, 10, nil)
			f.wantStalls(tc.likes, tc.intents)
			f.likes.replace(f.likes.stated())
			f.run(0, 0, nil)
			f.wantStalls(tc.likes, tc.intents)
			tc.fault(f, false)
			f.run(time.Minute, 0, nil)
			f.wantStalls("", "")
		})
	}
}

// Neither an outage nor the loss of VIEWER's notes needs an operator.
func TestPassingDelaysAreNoStall(t *testing.T) {
	f := newFleet(t, day)
	healthy := func() { f.wantStalls("", "") }
	f.run(30*time.Hour, 10, healthy)
	f.now, f.countStands = f.now.Add(72*time.Hour), true
	f.run(30*time.Minute, 10, healthy)
	f.countStands = false
	f.run(30*time.Hour, 10, healthy)
	f.intents.replace(offsetmeta.Trim{})
	f.run(30*time.Hour, 10, healthy)
	f.checkPromises()
}

func TestLikesStayAsLongAsIntents(t *testing.T) {
	f := newFleet(t, day)
	f.intents.Keep = 7 * day.Keep
	f.run(10*day.Keep, 60, func() { f.wantStalls("", "") })
	if left := f.likes.committed[f.likes.start]; f.now.Sub(left) > 9*day.Keep {
		t.Errorf("a like has stayed for %v", f.now.Sub(left))
	}
}

// Notes are thinned while they wait, and some must still get old enough.
func TestTrimThatAlwaysLagsAdvances(t *testing.T) {
	f := newFleet(t, day)
	f.FinalWithin = 3 * f.Keep // which the planners do not know
	f.run(10*f.Keep, 60, nil)
	if left := f.likes.committed[f.likes.start]; f.now.Sub(left) > 5*f.Keep {
		t.Errorf("a like has stayed for %v", f.now.Sub(left))
	}
}

func TestViewerThatNeverTrimsIsNotAwaited(t *testing.T) {
	p, now := Planner{Schedule: day, Likes: true}, time.Unix(1_800_000_000, 0)
	p.Note(now, 10)
	later := now.Add(day.Keep)
	for active, want := range map[bool]int64{false: 9, true: 0} {
		facts := Facts{Position: 10, CaughtUp: later, Final: later, Viewers: []offsetmeta.Trim{{Active: active}}}
		if got := p.Below(facts); got != want {
			t.Errorf("with a VIEWER that trims (%v), the trim goes to %d, want %d", active, got, want)
		}
	}
}

func TestNotesFollowAClockOrAPositionThatGoesBack(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for name, wrong := range map[string]offsetmeta.Progress{
		"clock": {At: now.AddDate(1, 0, 0), Next: 5}, "position": {At: now.Add(-time.Minute), Next: 50},
	} {
		p := Planner{Schedule: day}
		p.Note(wrong.At, wrong.Next)
		p.Note(now, 10)
		if notes := p.State().Notes; len(notes) != 1 || !notes[0].At.Equal(now) || notes[0].Next != 10 {
			t.Errorf("%s: the notes are %v", name, notes)
		}
	}
}
