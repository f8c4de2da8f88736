package pipeline

import (
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// brokerClock converts between this machine's clock, "ours", and the brokers'
// clock, which gives each like its timestamp. It compares the two clocks by the
// timestamps that brokers give to our own records. Before the first comparison,
// the clocks are taken to be equal.
//
// A watermark never falls: if a wrong clock moves it ahead, nothing can move it
// back. So when the brokers' clock jumps ahead, its new time is accepted only
// once the jump has lasted for a while.
//
// A brokerClock is safe for concurrent use.
type brokerClock struct {
	// wrong is how far our clock is ahead of time.Now. It is zero except in tests,
	// where several machines share one process.
	wrong time.Duration

	mu           sync.Mutex // guards the rest
	ours, theirs time.Time  // what the two clocks showed at about the same instant; zero at first
	jumped       time.Time  // when the brokers' clock jumped ahead of the accepted time; zero if it has not
}

const (
	// clockInterval is the least time that a task waits before it compares the two clocks again.
	clockInterval = 10 * time.Second
	// believeAfter is how long a jump ahead must have lasted to be accepted.
	believeAfter = 5 * time.Minute
	// maxSkew is how far our clock may be wrong before that is logged.
	maxSkew = time.Second
	// minJump is the least difference that is taken for a jump.
	minJump = 5 * time.Second
)

// at returns the earliest and the latest time that the brokers' clock can have
// shown when ours showed t. These two times differ if our clock was set, or if this
// machine slept: then it is uncertain how much time has passed, until the clocks
// are compared again. known is false before the first comparison.
func (c *brokerClock) at(t time.Time) (earliest, latest time.Time, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	earliest, latest = c.between(t.Add(c.wrong))
	return earliest, latest, !c.ours.IsZero()
}

// between does the work of the method at, for a caller that holds mu.
func (c *brokerClock) between(t time.Time) (earliest, latest time.Time) {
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
func (c *brokerClock) stamp() time.Time {
	now := time.Now()
	earliest, latest, _ := c.at(now)
	switch ours, most := now.Add(c.wrong).Round(0), latest.Add(minJump); {
	case ours.Before(earliest):
		return earliest
	case ours.After(most):
		return most
	default:
		return ours
	}
}

// toOurs returns what our clock shows when the brokers' clock shows t.
func (c *brokerClock) toOurs(t time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ours.IsZero() {
		return t.Add(-c.wrong)
	}
	return c.ours.Add(t.Sub(c.theirs) - c.wrong)
}

// learn takes stamp, the timestamp that a broker gave to a record, and two times
// of our clock: one from before the broker stamped the record, and one from afterward. A timestamp
// counts as a jump if it is ahead of the accepted time by more than the given
// duration. learn returns how far, at least, our clock is ahead of the broker's;
// the result is negative if our clock is behind.
func (c *brokerClock) learn(stamp, before, after time.Time, jump time.Duration) (skew time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	stamp, before, after = stamp.Round(0), before.Add(c.wrong), after.Add(c.wrong)
	if before := before.Round(0); before.After(stamp) {
		skew = before.Sub(stamp)
	} else if after := after.Round(0); after.Before(stamp) {
		skew = after.Sub(stamp)
	}
	earliest, _ := c.between(before)
	least, latest := c.between(after)
	// The times differ if our clock was set, or this machine slept, since the last comparison.
	uncertain := latest.Sub(least) > maxSkew && after.After(c.ours)
	if !c.ours.IsZero() && stamp.After(latest.Add(jump)) {
		if c.jumped.IsZero() {
			c.jumped = after
		}
		if after.Sub(c.jumped) < believeAfter {
			return skew
		}
	}
	c.jumped = time.Time{}
	if c.ours.IsZero() || uncertain || stamp.Before(earliest) || stamp.After(latest) {
		c.ours, c.theirs = after, stamp
	}
	return skew
}

// learnClock compares the clocks by the timestamp of a record that was written
// between two instants of our clock. It ignores the record if its topic keeps the
// producers' timestamps.
func (w *worker) learnClock(log *slog.Logger, rec *kgo.Record, before, after time.Time) {
	if rec.Attrs.TimestampType() != appendTime {
		return
	}
	skew := w.clock.learn(rec.Timestamp, before, after, w.jump())
	w.metrics.skew.Set(skew.Seconds())
	if skew.Abs() > maxSkew && w.news("clock", time.Now().Truncate(time.Hour).String()) {
		log.Warn("the clock of this machine differs from the broker's clock, which gives likes their timestamps: synchronize them",
			"ahead", skew.Round(time.Millisecond))
	}
}

// jump returns how far a timestamp may be ahead of the brokers' clock before it
// counts as a jump.
func (w *worker) jump() time.Duration { return max(w.cfg.Grace, minJump) }
