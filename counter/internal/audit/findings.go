package audit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"distributed-counter/internal/format/record"
	"distributed-counter/internal/terminal"
)

// Finding is one thing that is wrong.
type Finding struct {
	What  Kind   `json:"what"`
	Video string `json:"video,omitempty"`
	// Viewer is set instead of Video if the finding is about a viewer.
	Viewer string `json:"viewer,omitempty"`
	// Window and Start name a window of the video. They are empty if the
	// finding is about the whole time that was audited.
	Window string    `json:"window,omitempty"`
	Start  time.Time `json:"start,omitzero"`
	By     int64     `json:"by"` // the number of likes or records that are affected

	pane int64
}

// Kind is a kind of [Finding].
type Kind string

// Kinds of findings. Each kind's comment describes what the field By counts for that kind.
const (
	Lost           Kind = "lost"             // likes that were acknowledged, but are in no final count
	TooMany        Kind = "too many"         // likes that are in a final count, but were never sent
	LateTooMany    Kind = "late too many"    // likes that are marked as late in a final count, but were never sent
	NoRecord       Kind = "no record"        // likes and unlikes in a window that has no final count of its own
	WindowOff      Kind = "window off"       // the sum of the counts of the window's panes, minus the window's count
	TotalOff       Kind = "total off"        // the total, minus the sum of the final counts
	UnlikesLost    Kind = "unlikes lost"     // unlikes that were sent, but are in no final count
	UnlikesTooMany Kind = "unlikes too many" // unlikes that are in a final count, but were never sent
	DeadOff        Kind = "dead letters off" // records that are not likes, minus their dead letters
	Readable       Kind = "readable"         // records that were skipped as unreadable, but can be read
	KeyTwice       Kind = "key twice"        // likes whose idempotency key is also in another partition; negative for unlikes
)

// Kinds of findings of [Viewers].
const (
	PairsOff    Kind = "pairs off"    // the viewers' share of the total, minus the pairs
	TallyOff    Kind = "tally off"    // the number in the viewer's tally, minus the viewer's pairs
	PositionOff Kind = "position off" // the number in a partition's position, minus the partition's pairs
	Misplaced   Kind = "misplaced"    // pairs in a partition that does not own their viewer
	Restoring   Kind = "restoring"    // restores that are unfinished
)

// String describes the finding in a sentence.
func (f Finding) String() string {
	where := f.Video
	if f.Viewer != "" {
		where = "viewer " + f.Viewer
	}
	if f.Window != "" {
		where = fmt.Sprintf("%s, %s from %s", f.Video, f.Window, f.Start.Local().Format(time.DateTime))
	}
	text := map[Kind]string{
		Lost:           "%d like[s] [was|were] acknowledged and never counted",
		TooMany:        "%d like[s] [was|were] counted but never sent: a final count is wrong, or was written twice",
		LateTooMany:    "%d like[s] [is|are] reported as late but [was|were] never sent",
		NoRecord:       "the window has no final count, but its panes have %d [like or unlike|likes and unlikes]",
		WindowOff:      "the window's final count and the sum of its panes' counts differ by %+d like[s]",
		TotalOff:       "the total is off by %+d",
		UnlikesLost:    "%d like[s] [was|were] taken back and never subtracted",
		UnlikesTooMany: "%d like[s] [was|were] subtracted but never taken back",
		DeadOff:        "the dead letters do not match the records that are not likes: their numbers differ by %+d",
		Readable:       "%d record[s] [was|were] passed over as unreadable, but can be read",
		KeyTwice:       "%d like[s] [was|were] counted again, since [its|their] idempotency key is in two ingestion partitions: partitions were added, or a producer does not partition by key",
		PairsOff:       "the viewers' share of the total differs from the viewers who like the video by %+d",
		TallyOff:       "the tally differs from the viewer's likes by %+d",
		PositionOff:    "the checkpoint differs from the partition's likes by %+d",
		Misplaced:      "%d like[s] [is|are] in a partition that does not own the viewer",
		Restoring:      "%d restore[s] [is|are] unfinished",
	}[f.What]
	return where + ": " + fmt.Sprintf(terminal.Agree(f.By, text), f.By)
}

// maxFindings is the maximum number of findings that are kept. Further findings are only counted.
const maxFindings = 1000

type findings struct {
	count int
	kept  []Finding
}

func (f *findings) add(found Finding) {
	f.count++
	if len(f.kept) < maxFindings {
		f.kept = append(f.kept, found)
	}
}

// sorted fills in the start time of each finding's window, and returns the kept findings, oldest first.
func (f *findings) sorted(pane time.Duration) []Finding {
	for i := range f.kept {
		if found := &f.kept[i]; found.pane != record.Never {
			found.Start = time.UnixMilli(found.pane * pane.Milliseconds()).UTC()
		} else {
			found.Window = ""
		}
	}
	slices.SortFunc(f.kept, func(a, b Finding) int {
		return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.Video, b.Video), cmp.Compare(a.Window, b.Window),
			cmp.Compare(a.Viewer, b.Viewer), cmp.Compare(a.What, b.What))
	})
	return f.kept
}
