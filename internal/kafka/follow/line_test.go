package follow_test

import (
	"errors"
	"testing"
	"time"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/likes"
)

// noon is the start of a window of every length.
var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// live returns running counts as of an instant.
func live(id string, total int64, at time.Time, counts ...uint64) *likes.RunningCounts {
	l := &likes.RunningCounts{Video: likes.VideoID(id), Total: total, AsOf: at}
	for i, w := range likes.Windows {
		length := time.Duration(w.Panes) * time.Minute
		l.Windows[i] = likes.WindowCount{Start: at.Truncate(length), End: at.Truncate(length).Add(length), Count: counts[i]}
	}
	return l
}

func TestLine(t *testing.T) {
	at := time.Date(2026, 3, 1, 10, 5, 5, 112e6, time.Local)
	final := func(id string, late uint64, length time.Duration) *likes.Final {
		start := at.Truncate(time.Minute)
		return &likes.Final{Type: "1min", Video: likes.VideoID(id), Count: 12, Start: start, End: start.Add(length), Late: late, Total: 3468}
	}
	for _, tc := range []struct {
		name  string
		event follow.Event
		want  string
	}{
		{"running", follow.Event{Time: at, Live: live("cat", 3461, noon, 5, 17, 31)},
			"10:05:05.112  live   cat                                   1min 5  5min 17  10min 31  total 3461"},
		{"final", follow.Event{Time: at, Final: final("93f98662-8907-4f43-bb4c-280501481046", 0, time.Minute)},
			"10:05:05.112  1min   93f98662-8907-4f43-bb4c-280501481046  12 in [10:05:00,10:06:00)  total 3468"},
		{"late likes, short window", follow.Event{Time: at, Final: final("cat", 2, 300*time.Millisecond)},
			"10:05:05.112  300ms  cat                                   12 in [10:05:00,10:05:00.3)  total 3468  late 2"},
		{"an id that reverses the line's direction", follow.Event{Time: at, Final: final("\u202ecat", 0, time.Minute)},
			`10:05:05.112  1min   "\u202ecat"                           12 in [10:05:00,10:06:00)  total 3468`},
		{"a record without counts", follow.Event{Time: at, Err: errors.New("t/0 offset 7: what\x1b[2J")},
			"10:05:05.112  ?      t/0 offset 7: what?[2J"},
	} {
		if got := follow.Line(tc.event); got != tc.want {
			t.Errorf("%s\n got %s\nwant %s", tc.name, got, tc.want)
		}
	}
}
