package retention

import "time"

// notesPerRetention is how many notes of progress span the time for which records stay.
const notesPerRetention = 24

// Schedule holds the times of trimming. Processors act by it, and commands derive their promises from it.
type Schedule struct {
	Keep        time.Duration // how long counted records stay
	FinalWithin time.Duration // how long after its start a pane is final
}

// Spacing returns the least time between two notes of progress. It includes the wait for final counts, so that the
// number of notes is the same for all settings.
func (s Schedule) Spacing() time.Duration { return (s.Keep + s.FinalWithin) / notesPerRetention }

// Interval returns the time between two trims.
func (s Schedule) Interval() time.Duration { return TrimInterval(s.Keep) }

// Tick returns how often a task sees whether a note or a trim is due. A trim that has failed is due at once.
func (s Schedule) Tick() time.Duration { return min(s.Interval(), time.Minute) }

// Lag returns how long a record may wait for its note and for its trim together. A note's time is rounded up to a
// second.
func (s Schedule) Lag() time.Duration { return s.Spacing() + s.Interval() + 2*s.Tick() + time.Second }

// IntentsGone returns the time within which a working fleet deletes an intent that it has handled.
func (s Schedule) IntentsGone() time.Duration { return s.Keep + s.FinalWithin + s.Lag() }

// LikesGone is like IntentsGone, for a like. Its trim waits for that of the intents.
func (s Schedule) LikesGone() time.Duration { return s.IntentsGone() + s.Margin() + s.Lag() }

// Margin returns how much older than VIEWER's last used note a note of PARTITION must be. The two tasks read
// their clocks and positions apart from each other.
func (s Schedule) Margin() time.Duration { return s.Tick() + time.Second }
