package backfill

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/internal/atomicfile"
	"distributed-counter/likes"
)

// ReportName is the name of the report in a gateway's folder.
const ReportName = "backfill.json"

// Report is a gateway's progress with a file, or its result. While the gateway works, it rewrites the report every
// second, which tells the command that it is alive.
type Report struct {
	File    time.Time `json:"file"`           // the modification time of the file, which identifies it
	At      time.Time `json:"at"`             // when the report was written
	Step    string    `json:"step,omitempty"` // what the gateway does or waits for, unless it is adding likes
	Done    bool      `json:"done"`
	Refusal string    `json:"refusal,omitempty"` // why the gateway has refused the file
	Outcome
	Balance *Balance `json:"balance,omitempty"` // nil before the comparison, or without one
	// Accepted says that the file has passed the comparison with the totals, now or at an earlier start of the gateway.
	// Every later report repeats it, so that it outlasts a gateway that is killed while it adds the file again.
	Accepted bool `json:"accepted,omitempty"`
	// Stored says that the file was the only record of a backfill, in a standalone without a folder for its history.
	// Every later report repeats it.
	Stored bool `json:"stored,omitempty"`
}

// WasAccepted reports whether a gateway has accepted the file. A stored report may lack Accepted, and show it only by
// the likes that were taken from the file.
func (r Report) WasAccepted() bool { return r.Accepted || r.Added+r.Known > 0 }

// Excess returns by how many likes the history exceeds the totals after the backfill, or 0 if that is slight.
func (r Report) Excess() int64 {
	taken := r.Added + r.Known
	if r.Balance == nil || taken == 0 {
		return 0
	}
	excess := r.Balance.Before + r.Added - r.Balance.Totals
	if IsSlight(excess, taken) {
		return 0
	}
	return excess
}

// IsSlight reports whether some likes are at most 5% of others. Sites see about that many taken back, so such a
// difference says nothing about a file.
func IsSlight(some, of int64) bool { return some <= of/20 }

// Balance compares the history with the totals, for the videos that the file may add to.
type Balance struct {
	Before int64 `json:"before"` // the history's likes minus its unlikes, before the file's were added
	Totals int64 `json:"totals"`
}

// Outcome says what has become of the likes so far.
type Outcome struct {
	Likes   int64 `json:"likes"` // in the file; in the end, the sum of the next four
	Added   int64 `json:"added"`
	Known   int64 `json:"known"`    // left out: the history has a count of that video and time
	Open    int64 `json:"open"`     // left out: their window had not ended
	NoTotal int64 `json:"no_total"` // left out: the video was erased, or its total lacks them

	FirstNoTotal  likes.VideoID `json:"first_no_total,omitempty"`
	DroppedBefore time.Time     `json:"dropped_before,omitzero"` // set if the history has no room for the oldest likes
	Copy          string        `json:"copy,omitempty"`          // the path of the copy that undoes the backfill
	// Resumed says that the work was interrupted, so Known includes what was added before that.
	Resumed bool `json:"resumed,omitempty"`
}

// ReadReport returns the report in a folder, if it is about the file with this modification time. Otherwise it returns
// an empty one, so that the report on an earlier file is not mistaken for this file's.
func ReadReport(dir string, file time.Time) (r Report) {
	text, err := os.ReadFile(filepath.Join(dir, ReportName))
	if err != nil || json.Unmarshal(text, &r) != nil || !r.File.Equal(file) {
		return Report{}
	}
	return r
}

// Write replaces the report in a folder, so that the command never reads half of one.
func (r Report) Write(dir string) error {
	r.At = time.Now()
	return atomicfile.WriteJSON(filepath.Join(dir, ReportName), r, 0o644)
}
