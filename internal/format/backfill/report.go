package backfill

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/likes"
)

const reportName = "backfill.json"

// Report says what a gateway has made of a file. While it works, it renews the report every second.
type Report struct {
	File    time.Time `json:"file"` // when the file was last modified, which tells it from others
	At      time.Time `json:"at"`
	Step    string    `json:"step,omitempty"` // what the gateway does or waits for, unless it is adding likes
	Done    bool      `json:"done"`
	Refusal string    `json:"refusal,omitempty"` // why it has taken nothing
	Outcome
	Balance *Balance `json:"balance,omitempty"` // nil until the gateway has it; 0.11.0 has none
}

// Balance compares the history with the totals, for the videos that the file may add to.
type Balance struct {
	Before int64 `json:"before"` // the likes less the unlikes in the history, without those that are Added
	Totals int64 `json:"totals"`
}

// Outcome says what has become of the likes so far.
type Outcome struct {
	Likes   int64 `json:"likes"` // in the file; in the end, the sum of the next four
	Added   int64 `json:"added"`
	Known   int64 `json:"known"`    // the history has a count of that video and time
	Open    int64 `json:"open"`     // their window had not ended
	NoTotal int64 `json:"no_total"` // the video was erased, or its total lacks them

	FirstNoTotal  likes.VideoID `json:"first_no_total,omitempty"`
	DroppedBefore time.Time     `json:"dropped_before,omitzero"` // set if the history has no room for the oldest likes
	Copy          string        `json:"copy,omitempty"`          // the path of the history without the likes
	// Resumed says that the work was interrupted, so Known includes what was added before that.
	Resumed bool `json:"resumed,omitempty"`
}

// ReadReport returns the report in a folder. It is empty unless it is about the file that was modified at an instant.
func ReadReport(dir string, file time.Time) (r Report) {
	text, err := os.ReadFile(filepath.Join(dir, reportName))
	if err != nil || json.Unmarshal(text, &r) != nil || !r.File.Equal(file) {
		return Report{}
	}
	return r
}

// Write replaces the report in a folder.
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
