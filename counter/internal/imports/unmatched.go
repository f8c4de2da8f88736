package imports

import (
	"fmt"

	"distributed-counter/counter/internal/books"
	"distributed-counter/internal/terminal"
)

// Unmatched counts the videos of a file that have no likes in the fleet. That is usual for a first import, but it
// is also the only sign of an id that a spreadsheet has changed.
type Unmatched struct {
	videos int64
	first  string
}

// Add enters the rows of a video.
func (u *Unmatched) Add(a books.Account, rows int64) {
	if rows == 0 || a.Total != 0 || a.Share != 0 || a.Pairs != 0 {
		return
	}
	if u.videos == 0 {
		u.first = a.Video
	}
	u.videos++
}

// Lines returns a line for the plan, or none if no video is new.
func (u *Unmatched) Lines() []string {
	if u.videos == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s new here, such as %s.",
		terminal.Count(u.videos, "video[s] [is|are]"), terminal.Quote(u.first))}
}
