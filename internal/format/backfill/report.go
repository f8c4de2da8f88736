package backfill

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/likes"
)

const reportName = "backfill.json"

// Report is a gateway's progress with a file, or its result. While the gateway works, it rewrites the report every
// second, which tells the command that it is alive.
type Report struct {
	File    time.Time `json:"file"`           // the modification time of the file, which identifies it
	At      time.Time `json:"at"`             // when the report was written
	Step    string    `json:"step,omitempty"` // what the gateway does or waits for, unless it is adding likes
	Done    bool      `json:"done"`
	Refusal string    `json:"refusal,omitempty"` // why the gateway has refused the file
	Outcome
	Balance *Balance `json:"balance,omitempty"` // nil before the comparison, and from a gateway of 0.11.0
}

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
	text, err := os.ReadFile(filepath.Join(dir, reportName))
	if err != nil || json.Unmarshal(text, &r) != nil || !r.File.Equal(file) {
		return Report{}
	}
	return r
}

// Write replaces the report in a folder. It renames a temporary file, so that the command never reads half a report.
func (r Report) Write(dir string) error {
	r.At = time.Now()
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, reportName)
	if err := os.WriteFile(path+".part", append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(path+".part", path)
}
