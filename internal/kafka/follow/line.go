package follow

import (
	"fmt"
	"strings"
	"time"

	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// Line formats an event as a human-readable line, with times in the local time zone:
//
//	10:04:31.207  live   93f98662-8907-4f43-bb4c-280501481046  1min 5  5min 17  10min 31  total 3461
//	10:05:05.112  1min   93f98662-8907-4f43-bb4c-280501481046  12 in [10:04:00,10:05:00)  total 3468  late 1
func Line(e Event) string {
	at := e.Time.Local().Format("15:04:05.000")
	switch {
	case e.Live != nil:
		var counts strings.Builder
		for i, w := range likes.Windows {
			n := e.Live.Windows[i]
			fmt.Fprintf(&counts, "%s %d%s  ", windowName(w.Name, n.Start, n.End), n.Count, takenBack(n.Unlikes))
		}
		return fmt.Sprintf("%s  %-5s  %-36s  %stotal %d",
			at, "live", terminal.Visible(string(e.Live.Video)), counts.String(), e.Live.Total)
	case e.Final != nil:
		f := e.Final
		line := fmt.Sprintf("%s  %-5s  %-36s  %d%s in [%s,%s)  total %d",
			at, windowName(terminal.Plain(f.Type), f.Start, f.End), terminal.Visible(string(f.Video)),
			f.Count, takenBack(f.Unlikes), clockTime(f.Start), clockTime(f.End), f.Total)
		if f.Late > 0 {
			line += fmt.Sprintf("  late %d", f.Late)
		}
		return line
	}
	return fmt.Sprintf("%s  %-5s  %s", at, "?", terminal.Plain(e.Err.Error()))
}

// takenBack formats a number of unlikes as a suffix for a count, such as the "-3" in "12-3".
func takenBack(unlikes uint64) string {
	if unlikes == 0 {
		return ""
	}
	return fmt.Sprintf("-%d", unlikes)
}

// windowName returns the type of a window, such as "10min". If panes do not last a minute, that name
// would mislead, so windowName returns the window's actual length instead, such as "20s" in a demo.
func windowName(kind string, start, end time.Time) string {
	for _, w := range likes.Windows {
		if length := end.Sub(start); w.Name == kind && length != time.Duration(w.Panes)*time.Minute {
			return length.String()
		}
	}
	return kind
}

// clockTime formats the time of day, with milliseconds if there are any.
func clockTime(t time.Time) string { return t.Local().Format("15:04:05.999") }
