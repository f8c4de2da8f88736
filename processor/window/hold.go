package window

import "math"

// A Combiner can hold its watermark back, while likes with earlier times are still expected behind the records that it
// reads. Its commits then carry the held watermark, in their batches and in their position. So a successor sees that
// the panes are still open, and can go on with the hold.

// notHeld is the limit of a watermark that is not held.
const notHeld = math.MaxInt64

// Hold keeps the watermark of later commits at or before ms, in milliseconds since the epoch. A later call may raise
// that limit. It must not lie before the watermark of the last commit.
func (c *Combiner) Hold(ms int64) { c.limit = ms }

// Release ends a hold.
func (c *Combiner) Release() { c.limit = notHeld }

// sending returns the watermark that a commit would carry, before the grace is subtracted.
func (c *Combiner) sending() int64 { return min(c.pos.Watermark, c.limit) }
