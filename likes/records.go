package likes

import (
	"encoding/json"
	"fmt"
	"time"
)

// Final is the value of a record in an aggregations topic: the number of likes of
// a video in one window, and the number of likes taken back. A video has at most one such
// record per window, written after the window has closed. No record is written for a
// window without likes or unlikes. The record's key is the video id.
//
//	{"type":"1min","video_uid":"…","count":12,
//	 "window_start":"2026-11-22T10:04:00Z","window_end":"2026-11-22T10:05:00Z",
//	 "late":0,"total":3456}
//
// This counter replaces an older system, whose records have only the first three members, in this
// order. Readers that were written for that system ignore the other members. If likes were taken
// back, the record ends with one more member, "unlikes".
type Final struct {
	Type  string    `json:"type"` // a Window's Name
	Video VideoID   `json:"video_uid"`
	Count uint64    `json:"count"` // likes; 0 if there are only unlikes
	Start time.Time `json:"window_start"`
	End   time.Time `json:"window_end"` // exclusive
	// Late is the number of likes in Count that were read after their own pane had
	// closed. They are counted in the first pane that was open then.
	Late uint64 `json:"late"`
	// Total is the video's total at the end of this window: all likes minus all
	// unlikes, up to and including the window's last pane. It is negative if more
	// likes were taken back than given; a reader should then show 0.
	Total int64 `json:"total"`
	// Unlikes is the number of likes taken back in the window.
	Unlikes uint64 `json:"unlikes,omitempty"`
}

// Append appends the record's JSON to dst. It allocates nothing if dst has room.
func (f *Final) Append(dst []byte) []byte {
	var e Encoder
	return e.Final(dst, f)
}

// ParseFinal parses the value of a record of an aggregations topic. It ignores
// unknown members. For many records, a [Decoder] is faster.
func ParseFinal(value []byte) (Final, error) {
	var f Final
	if err := json.Unmarshal(value, &f); err != nil {
		return Final{}, fmt.Errorf("parse final count: %w", err)
	}
	return f, nil
}

// ErasedUntil is the name of a header. When an operator erases a video, this header is set on the
// video's tombstones (records without a value) in the topics of counts. The header holds the instant
// up to which the likes are erased, in milliseconds since the epoch. For likes after
// that instant, the video's counts start again at zero.
const ErasedUntil = "erased-until"

// RunningCounts is the value of a record in the running-counts topic: the
// video's counts in the open windows, and the video's total. These numbers are
// not increments, so repeating a record does no harm, and the newest record
// replaces all earlier ones. The key is the video id; records are ordered
// within a partition.
//
//	{"video_uid":"…","total":3461,"windows":{
//	  "1min":{"start":"…","end":"…","count":5},
//	  "5min":{…},"10min":{…}},"as_of":"…"}
type RunningCounts struct {
	Video VideoID
	Total int64 // as in a Final
	// Windows holds the windows that contain the newest pane, in the order of the
	// package's variable [Windows]. Once a window's End has passed, readers must take its
	// count as 0, because no record is written to reset the count.
	Windows [len(Windows)]WindowCount
	// AsOf is when the record was written, by the processor's clock.
	AsOf time.Time
}

// WindowCount is the count so far of a window that may still be open.
type WindowCount struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"` // exclusive
	Count uint64    `json:"count"`
	// Late has the same meaning as Final.Late. The member is left out if it is 0.
	Late uint64 `json:"late,omitempty"`
	// Unlikes is how many likes were taken back. The member is left out if it is 0.
	Unlikes uint64 `json:"unlikes,omitempty"`
}

// InTime returns the number of likes that were counted in the pane of their event
// time. Rankings use only this number, because likes from last week that arrive today
// do not show that a video is popular now.
func (w *WindowCount) InTime() uint64 { return w.Count - min(w.Late, w.Count) }

// InTime returns the number of likes that were counted in the pane of their event
// time.
func (f *Final) InTime() uint64 { return f.Count - min(f.Late, f.Count) }

// Net returns the likes minus the unlikes, late ones included.
func (w *WindowCount) Net() int64 { return int64(w.Count) - int64(w.Unlikes) }

// Append appends the record's JSON to dst. It allocates nothing if dst has room.
func (l *RunningCounts) Append(dst []byte) []byte {
	var e Encoder
	return e.RunningCounts(dst, l)
}

// ParseRunningCounts parses the value of a record of the running-counts topic. It
// ignores unknown members and windows. For many records, a [Decoder] is faster.
func ParseRunningCounts(value []byte) (RunningCounts, error) {
	var v struct {
		Video   VideoID                `json:"video_uid"`
		Total   int64                  `json:"total"`
		Windows map[string]WindowCount `json:"windows"`
		AsOf    time.Time              `json:"as_of"`
	}
	if err := json.Unmarshal(value, &v); err != nil {
		return RunningCounts{}, fmt.Errorf("parse running counts: %w", err)
	}
	l := RunningCounts{Video: v.Video, Total: v.Total, AsOf: v.AsOf}
	for i, w := range Windows {
		l.Windows[i] = v.Windows[w.Name]
	}
	return l, nil
}
