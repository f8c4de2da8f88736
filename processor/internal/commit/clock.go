package commit

import (
	"sync"
	"time"

	"distributed-counter/processor/internal/every"
)

// Clock converts between this machine's clock, "ours", and the brokers'
// clock, which gives each like its timestamp. It compares the two clocks by the
// timestamps that brokers give to our own records. Before the first comparison,
// the clocks are taken to be equal.
//
// A watermark never falls: if a wrong clock moves it ahead, nothing can move it
// back. So when the brokers' clock jumps ahead, its new time is accepted only
// once the jump has lasted for a while.
//
// A process compares every ten seconds, or once a pane while no likes come. Without
// a PARTITION task, it compares only when one of its tasks starts.
//
// A Clock is safe for concurrent use.
type Clock struct {
	// Wrong is how far our clock is ahead of time.Now. It is zero except in tests,
	// where several machines share one process.
	Wrong time.Duration

	mu           sync.Mutex // guards the rest
	ours, theirs time.Time  // what the two clocks showed at about the same instant; zero at first
	jumped       time.Time  // when the brokers' clock jumped ahead of the accepted time; zero if it has not
	behind       time.Duration
	compared     [3]time.Time // when the last comparisons began, the oldest first
}

const (
	// believeAfter is how long a jump ahead must have lasted to be accepted.
	believeAfter = 5 * time.Minute
	// MaxSkew is how far our clock may be wrong before that is logged.
	MaxSkew = time.Second
	// MinJump is the least difference that is taken for a jump.
	MinJump = 5 * time.Second
)

// At returns the earliest and the latest time that the brokers' clock can have
// shown when ours showed t. These two times differ if our clock was set, or if this
// machine slept: then it is uncertain how much time has passed, until the clocks
// are compared again. known is false before the first comparison.
func (c *Clock) At(t time.Time) (earliest, latest time.Time, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	earliest, latest = c.between(t.Add(c.Wrong))
	return earliest, latest, !c.ours.IsZero()
}

// Behind returns how far the times of [Clock.At] may be too early. A broker stamps its record at any moment of a
// comparison, and the Clock assumes the last.
func (c *Clock) Behind() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.behind
}

// between does the work of the method at, for a caller that holds mu.
func (c *Clock) between(t time.Time) (earliest, latest time.Time) {
	if c.ours.IsZero() {
		return t, t
	}
	earliest = c.theirs.Add(t.Sub(c.ours)) // by the monotonic clock, which cannot be set
	latest = c.theirs.Add(t.Round(0).Sub(c.ours.Round(0)))
	if latest.Before(earliest) {
		earliest, latest = latest, earliest
	}
	return earliest, latest
}

// stamp returns the timestamp for the records that are written now. It is the time of our clock,
// moved close to the brokers' time if the two differ. A timestamp far in the future would keep a
// topic from being compacted until then, and Kafka 4 refuses a timestamp that is an hour ahead.
func (c *Clock) stamp() time.Time {
	now := time.Now()
	earliest, latest, _ := c.At(now)
	switch ours, most := now.Add(c.Wrong).Round(0), latest.Add(MinJump); {
	case ours.Before(earliest):
		return earliest
	case ours.After(most):
		return most
	default:
		return ours
	}
}

// ToOurs returns what our clock shows when the brokers' clock shows t.
func (c *Clock) ToOurs(t time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ours.IsZero() {
		return t.Add(-c.Wrong)
	}
	return c.ours.Add(t.Sub(c.theirs) - c.Wrong)
}

// ClaimComparison lets a task compare the clocks now, or returns false if others have done so lately. A few
// comparisons in a [every.ClockCheck] serve all tasks of a process, and each interrupts the fetches of the others.
func (c *Clock) ClaimComparison(now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now.Sub(c.compared[0]) < every.ClockCheck {
		return false
	}
	c.compared = [...]time.Time{c.compared[1], c.compared[2], now}
	return true
}

// Learn takes stamp, the timestamp that a broker gave to a record, and two times
// of our clock: one from before the broker stamped the record, and one from afterward. A timestamp
// counts as a jump if it is ahead of the accepted time by more than the given
// duration. learn returns how far, at least, our clock is ahead of the broker's;
// the result is negative if our clock is behind.
func (c *Clock) Learn(stamp, before, after time.Time, jump time.Duration) (skew time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	stamp, before, after = stamp.Round(0), before.Add(c.Wrong), after.Add(c.Wrong)
	if before := before.Round(0); before.After(stamp) {
		skew = before.Sub(stamp)
	} else if after := after.Round(0); after.Before(stamp) {
		skew = after.Sub(stamp)
	}
	earliest, _ := c.between(before)
	least, latest := c.between(after)
	// The times differ if our clock was set, or this machine slept, since the last comparison.
	uncertain := latest.Sub(least) > MaxSkew && after.After(c.ours)
	if !c.ours.IsZero() && stamp.After(latest.Add(c.behind+jump)) {
		if c.jumped.IsZero() {
			c.jumped = after
		}
		if after.Sub(c.jumped) < believeAfter {
			return skew
		}
	}
	c.jumped = time.Time{}
	if c.ours.IsZero() || uncertain || stamp.Before(earliest) || stamp.After(latest) {
		c.ours, c.theirs, c.behind = after, stamp, after.Sub(before)
	}
	return skew
}

// AppendTime is the timestamp type of a record whose time the broker set.
const AppendTime = 1
