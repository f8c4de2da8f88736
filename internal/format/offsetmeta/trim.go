package offsetmeta

import (
	"strconv"
	"strings"
	"time"
)

// Progress is a note of progress: by an instant on the brokers' clock, a task had committed all records before Next.
type Progress struct {
	At   time.Time // whole seconds
	Next int64
}

// A Hindrance says what keeps a task from trimming.
type Hindrance string

// The causes of a [Stall].
const (
	TaskBehind    Hindrance = "behind" // the task does not work, or has not caught up
	CountBehind   Hindrance = "count"  // COUNT has not published its panes
	ViewerBehind  Hindrance = "viewer" // VIEWER has not deleted the intents that the likes came from
	RequestFailed Hindrance = "kafka"  // a request fails
)

// Stall says since when a task has kept records that are overdue for deletion, and why.
type Stall struct {
	Since time.Time
	Cause Hindrance
}

// Trim says how far a task of PARTITION or VIEWER is with deleting its input.
type Trim struct {
	// Notes are the notes of progress, oldest first. No method changes them.
	Notes []Progress
	// Active is set if the task deletes by its notes. It is not if Kafka does the deleting, or refuses it.
	Active bool
	// Until is the time of the newest note whose records are deleted, or zero. It is stated only with Active.
	Until time.Time
	// Stall is zero unless the deleting has not advanced for too long.
	Stall Stall
}

// addWords passes the words of the trim to add.
func (t Trim) addWords(add func(key string, value any)) {
	if len(t.Notes) > 0 {
		add("progress", formatProgress(t.Notes))
	}
	if t.Active {
		add("trimmed", max(t.Until.Unix(), 0))
	}
	if t.Stall.Cause != "" {
		add("stalled", strconv.FormatInt(t.Stall.Since.Unix(), 10)+","+string(t.Stall.Cause))
	}
}

func (t *Trim) setUntil(text string) {
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return
	}
	t.Active, t.Until = true, time.Time{}
	if seconds > 0 {
		t.Until = time.Unix(seconds, 0)
	}
}

func parseStall(text string) Stall {
	since, cause, _ := strings.Cut(text, ",")
	seconds, err := strconv.ParseInt(since, 10, 64)
	if err != nil || cause == "" {
		return Stall{}
	}
	return Stall{time.Unix(seconds, 0), Hindrance(cause)}
}

// formatProgress writes each note as its distance from the one before, since offsets are committed twice a second.
func formatProgress(notes []Progress) string {
	var text []byte
	var seconds, next int64
	for i, n := range notes {
		if i > 0 {
			text = append(text, ',')
		}
		text = strconv.AppendInt(text, n.At.Unix()-seconds, 10)
		text = strconv.AppendInt(append(text, ':'), n.Next-next, 10)
		seconds, next = n.At.Unix(), n.Next
	}
	return string(text)
}

// parseProgress returns no notes if one is malformed, because records are deleted by them.
func parseProgress(text string) []Progress {
	const bits = 52 // so that no sum overflows
	notes := make([]Progress, 0, strings.Count(text, ",")+1)
	var seconds, next int64
	for note := range strings.SplitSeq(text, ",") {
		first, second, _ := strings.Cut(note, ":")
		later, badTime := strconv.ParseUint(first, 10, bits)
		further, badOffset := strconv.ParseUint(second, 10, bits)
		if badTime != nil || badOffset != nil || later == 0 {
			return nil
		}
		seconds += int64(later)
		next += int64(further)
		notes = append(notes, Progress{time.Unix(seconds, 0), next})
	}
	return notes
}
