package member

import (
	"strings"
	"testing"
	"time"
)

func TestStarvation(t *testing.T) {
	lateness := map[rune]time.Duration{
		'.': 0, 'q': 100 * time.Millisecond, 'L': 300 * time.Millisecond, 'S': time.Second, 'R': time.Second,
		'P': time.Hour,
	}
	for _, tc := range []struct{ name, timers, want string }{
		{"a quota", "qqqqqq.qqLq.qq.", "..............."},
		{"a long pause", ".P..", "...."},
		{"a long pause now and then", "P........P........P", "..................."},
		{"pauses with 1.6 s between them", strings.Repeat("P........", 40), strings.Repeat(".", 360)},
		{"pauses with 1 s between them", strings.Repeat("P.....", 7) + "P", "......" + strings.Repeat("?", 36) + "!"},
		{"a busy machine", "L..LL....L....", ".............."},
		{"a short shortage", "LLLL............", "...???????????.."},
		{"starved during a restore, and after it", "RRRRRRRRRRL", ".?????????!"},
		{"starved", "LLLLLLLLLL..........................", "...??????!!!!!!!!!!!!!!!!!!!!!!!!!.."},
		{"starved, with luck now and then", "LLLL.LLLLL.LL", "...????????!!"},
		{"few timers, but very late ones", "SSSS", ".??!"},
		{"most timers are punctual, but most time is lost", "S..S..S..S..S", "...?????????!"},
	} {
		var s starvation
		var got []byte
		for _, timer := range tc.timers {
			s.observe(lateness[timer], timer == 'R')
			got = append(got, ".?!"[s.trouble()])
		}
		if string(got) != tc.want {
			t.Errorf("%s: %s, want %s", tc.name, got, tc.want)
		}
	}
}

// The timers are from busy processors on Linux. Each number is a lateness in milliseconds.
func TestStarvationUnderRecordedSchedulers(t *testing.T) {
	for _, tc := range []struct {
		name   string
		timers []int
		want   trouble
	}{
		{"cpu.shares of 25 beside a busy loop", []int{5, 171, 128, 1, 4, 14, 6, 115, 66, 376, 455, 174, 6, 4, 298, 122,
			6, 305, 7, 71, 708, 73, 1, 233, 40, 94, 594}, certain},
		{"5 ms of every 500", []int{360, 300, 309, 843, 1347, 822}, certain},
		{"a quota of 0.02 cores", []int{198, 0, 99, 196, 0, 1, 4, 93, 3, 301, 196, 7, 91, 0, 1, 99, 2, 101, 0, 0, 93, 3,
			1, 0, 1, 1, 95, 0, 0, 0, 0, 96, 3, 3, 2, 2, 1, 91, 196, 207, 94, 98}, untroubled},
	} {
		var s starvation
		worst := untroubled
		for _, late := range tc.timers {
			s.observe(time.Duration(late)*time.Millisecond, false)
			worst = max(worst, s.trouble())
		}
		if worst != tc.want {
			t.Errorf("%s: trouble %d, want %d", tc.name, worst, tc.want)
		}
	}
}
