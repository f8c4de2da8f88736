package feed

import (
	"math"
	"time"

	"distributed-counter/internal/kv"
)

const (
	saveEvery  = time.Second
	saveAgain  = 10 * time.Second // the wait after the disk has failed
	probeEvery = 10 * time.Second // between two saves
)

// On a busy gateway, most changed videos soon change again. So if manyUnsaved have changed, they are saved less often.
const (
	manyUnsaved   = 5000
	mostUnsaved   = 4 * kv.MaxUnsaved // about 40 MiB; half as many again may come while their rows are read
	mostMeanwhile = mostUnsaved / 2   // once so many have changed during a write, the feed waits for it
	// saveManyEvery loses little in a crash, since the store itself flushes only once a minute.
	saveManyEvery = 20 * time.Second
	saveManySoon  = 5 * time.Second // if the changes are urgent
)

// Each save writes the whole state, which lists all periods of the history, and so grows for years on a quiet site. So
// a calm gateway rests between saves, for a time that is proportional to the size of the state.
const (
	stateBytesPerSecond = 1 << 10
	longestRest         = 15 * time.Minute
)

// action is what a saver does next.
type action string

const (
	doSave        action = "save"
	doSaveHistory action = "save the history" // and leave the changed counts in memory
	doProbe       action = "probe"            // find out whether the disk still takes writes
	doWait        action = "wait"
)

// situation is all that decides when a feed saves.
type situation struct {
	phase   phase
	holds   holding
	failing bool // the last use of the disk has failed

	counts, history int // the numbers of unsaved rows
	// moved is set if anything but a row may differ from what is saved, such as an offset.
	moved bool
	// urgent is set if more is unsaved than new counts, which Kafka will have for days. An erasure must reach the disk
	// soon, and so must old counts that are about to expire.
	urgent     bool
	stateBytes int // the size of the saved state

	sinceSave, sinceProbe time.Duration // the times since the last attempts
}

// decide returns what a saver does now, and why. The first case that applies sets the pause between two saves.
func decide(s situation) (_ action, reason string) {
	const never = time.Duration(math.MaxInt64)
	busy := s.phase == live && s.counts >= manyUnsaved
	pause := saveEvery
	switch {
	case s.phase != waiting && s.holds == nothing:
		return doWait, "no disk is in use"
	case s.failing:
		pause, reason = saveAgain, "the disk has failed"
	case s.phase == waiting:
		reason = "reading has not begun"
	case busy && !s.urgent && s.history >= kv.MaxUnsaved && s.counts < mostUnsaved && s.sinceSave < saveManyEvery:
		// A large window fills the history's memory many times, and the same videos would be written each time.
		return doSaveHistory, "the history's unsaved rows fill their memory"
	case s.counts >= mostUnsaved || !busy && s.counts >= kv.MaxUnsaved || s.history >= kv.MaxUnsaved:
		pause, reason = 0, "the unsaved rows fill their memory"
	case busy && s.urgent:
		pause, reason = saveManySoon, "many videos have changed, and should not wait"
	case busy:
		pause, reason = saveManyEvery, "many videos have changed"
	case s.urgent || s.counts+s.history >= manyUnsaved:
		reason = "the changes should not wait"
	case s.moved || s.counts+s.history > 0:
		rest := time.Duration(s.stateBytes/stateBytesPerSecond) * time.Second
		pause, reason = min(max(rest, saveEvery), longestRest), "a few counts have changed"
	default:
		// Every few saves make the database rewrite the table with the state, which has megabytes of other rows.
		pause, reason = never, "nothing has changed"
	}
	switch {
	case s.phase == waiting && s.sinceProbe >= pause:
		return doProbe, reason
	case s.phase == waiting:
		return doWait, reason
	case s.sinceSave >= pause:
		return doSave, reason
	case min(s.sinceSave, s.sinceProbe) >= probeEvery:
		return doProbe, reason
	}
	return doWait, reason
}

// mayReadAhead reports whether a save that is due may wait until the rows of the changed videos are read. That is most
// of its time, and running counts go on meanwhile.
func (s situation) mayReadAhead() bool {
	return s.phase == live && !s.failing && s.counts < mostUnsaved*3/2
}
