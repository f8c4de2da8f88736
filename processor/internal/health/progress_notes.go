package health

import (
	"time"

	"distributed-counter/processor/internal/pace"
)

// notes are what a task tells the metrics and its group's offsets. No verdict of [Progress] depends on them.
type notes struct {
	pace pace.Pace // zero until the task has reported one
	// watermark is the watermark up to which PARTITION has nothing to commit, or the frontier of
	// COUNT; zero until there is one.
	watermark time.Time

	// These are PARTITION's.
	keys    keyWindow
	hold    *time.Duration // nil unless the task holds its watermark for VIEWER
	crowded time.Time      // when it last ended such a hold for lack of memory

	// These are COUNT's.
	sent       offset    // committed running counts include the batches before this one
	final      time.Time // all panes before this instant are published
	waiting    time.Time // since when running counts have waited for their turn; zero if none does
	memoryFull bool      // the task lacks memory for all videos, so it counts only some of them at a time
}

// keyWindow says for how long a task remembers idempotency keys, and whether that is less than configured.
type keyWindow struct {
	kept  time.Duration
	short bool
}

// NoteSent notes that committed running counts include all batches before an offset.
func (d *Progress) NoteSent(next int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sent = offset{next, true}
}

// Sent returns the offset of [Progress.NoteSent], and whether that was called.
func (d *Progress) Sent() (int64, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.sent.at, d.sent.known
}

// NoteFinal notes that the final counts of all panes before an instant are committed.
func (d *Progress) NoteFinal(before time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.final = before
}

// Final returns the instant of [Progress.NoteFinal], or zero.
func (d *Progress) Final() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.final
}

// NoteWaiting notes since when running counts have waited for their turn. The zero time means that none does.
func (d *Progress) NoteWaiting(since time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.waiting = since
}

// NotePace notes the commit interval that the task uses.
func (d *Progress) NotePace(p pace.Pace) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pace = p
}

// Pace returns what [Progress.NotePace] has noted last.
func (d *Progress) Pace() pace.Pace {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.pace
}

// Waited returns how long the oldest running counts have waited for their turn.
func (d *Progress) Waited() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waiting.IsZero() {
		return 0
	}
	return time.Since(d.waiting)
}

// NoteKeyWindow notes for how long the task remembers idempotency keys, and whether that is less than configured.
func (d *Progress) NoteKeyWindow(kept time.Duration, short bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.keys.kept, d.keys.short = kept, short
}

// KeyWindow returns what [Progress.NoteKeyWindow] has noted.
func (d *Progress) KeyWindow() (kept time.Duration, short bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.keys.kept, d.keys.short
}

// NoteHold notes how long a task that holds its watermark for VIEWER has waited in vain, or nil for no hold.
func (d *Progress) NoteHold(waited *time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hold = waited
}

// NoteCrowded notes that the task has ended a hold for lack of memory.
func (d *Progress) NoteCrowded(at time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.crowded = at
}

// Hold returns what [Progress.NoteHold] and [Progress.NoteCrowded] have noted.
func (d *Progress) Hold() (waited *time.Duration, crowded time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hold, d.crowded
}

// SetMemoryFull notes whether the task lacks memory for all videos.
func (d *Progress) SetMemoryFull(full bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.memoryFull = full
}

// MemoryFull returns what [Progress.SetMemoryFull] has noted.
func (d *Progress) MemoryFull() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.memoryFull
}

// Reached notes the watermark that the task has reached.
func (d *Progress) Reached(watermark time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.watermark = watermark
}

// watermarkAge returns the age of the watermark, and whether a watermark is known.
func (d *Progress) watermarkAge() (time.Duration, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Since(d.watermark), !d.watermark.IsZero()
}
