package commit

import (
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"distributed-counter/processor/internal/every"
)

// A processor accepts a change of the brokers' clock at once, unless the clock jumps ahead. Such a jump is
// accepted only after a while, because it advances watermarks, and a watermark cannot be taken back.
func TestBrokerClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Clock
		ahead := func() time.Duration {
			earliest, latest, _ := c.At(time.Now())
			if !earliest.Equal(latest) {
				t.Errorf("the brokers' clock is between %v and %v, want one instant", earliest, latest)
			}
			return earliest.Sub(time.Now().Round(0))
		}
		look := func(offset time.Duration) time.Duration {
			before := time.Now()
			time.Sleep(10 * time.Millisecond)
			stamp := time.Now().Add(offset)
			time.Sleep(10 * time.Millisecond)
			return c.Learn(stamp, before, time.Now(), 5*time.Second)
		}
		const took = 10 * time.Millisecond // from a timestamp to the answer
		check := func(what string, want time.Duration) {
			t.Helper()
			if got := ahead(); got != want {
				t.Errorf("%s: the brokers' clock is taken to be %v ahead, want %v", what, got, want)
			}
		}
		check("at first", 0)
		if skew := look(time.Minute); skew != -time.Minute+took {
			t.Errorf("skew %v, want %v", skew, -time.Minute+took)
		}
		check("after the first timestamp", time.Minute-took)
		look(time.Minute - 5*time.Millisecond)
		check("after a second timestamp that agrees with the first", time.Minute-took)
		for range 29 {
			look(24 * time.Hour)
			check("right after a jump", time.Minute-took)
			time.Sleep(every.ClockCheck)
		}
		look(time.Minute)
		for range 29 {
			look(24 * time.Hour)
			time.Sleep(every.ClockCheck)
		}
		check("after two jumps that did not last", time.Minute-took)
		time.Sleep(believeAfter)
		look(24 * time.Hour)
		check("after a jump that lasted", 24*time.Hour-took)
		look(-time.Minute)
		check("after a jump back", -time.Minute-took)
		if got, want := c.ToOurs(time.Now().Add(-time.Minute)), time.Now().Add(took); !got.Equal(want) {
			t.Errorf("the brokers' time, converted to this process's clock, is %v, want %v", got, want)
		}
	})
}

// If this machine's clock is set, it is uncertain how much time has passed. The next comparison ends the uncertainty.
func TestOurClockIsSet(t *testing.T) {
	for _, step := range []time.Duration{-2 * time.Hour, 2 * time.Hour} {
		var c Clock
		now := time.Now()
		c.Learn(now, now, now, MinJump)
		later := now.Add(every.ClockCheck)
		set := withWallClockSet(t, later, step)
		if earliest, latest, _ := c.At(set); latest.Sub(earliest) != step.Abs() {
			t.Fatalf("a step of %v leaves the brokers' time between %v and %v", step, earliest, latest)
		}
		c.Learn(later, set, set, MinJump)
		if earliest, latest, _ := c.At(set); !earliest.Equal(later) || !latest.Equal(later) {
			t.Errorf("after a step of %v and a comparison, the brokers' time is between %v and %v, want %v",
				step, earliest, latest, later)
		}
	}
}

// withWallClockSet returns an instant with the same monotonic reading, but with another reading of the wall
// clock. Package time cannot make such a value, so the function changes the monotonic reading in place.
func withWallClockSet(t *testing.T, at time.Time, step time.Duration) time.Time {
	set := at.Add(step)
	(*struct {
		wall      uint64
		monotonic time.Duration
	})(unsafe.Pointer(&set)).monotonic -= step
	if set.Sub(at) != 0 || set.Round(0).Sub(at) != step {
		t.Fatal("the layout of time.Time has changed")
	}
	return set
}

// After a slow commit, the accepted time is too early. The next comparison must correct it at once.
func TestSlowComparisonIsNoJump(t *testing.T) {
	var c Clock
	began := time.Now()
	c.Learn(began, began, began.Add(30*time.Second), MinJump)
	now := began.Add(time.Minute)
	for _, stamp := range []time.Time{now, now.Add(2 * MinJump)} { // the second one is a jump
		c.Learn(stamp, now, now, MinJump)
		if got, _, _ := c.At(now); !got.Equal(now) {
			t.Errorf("after a stamp that is %v ahead, the accepted time is off by %v", stamp.Sub(now), got.Sub(now))
		}
	}
}
