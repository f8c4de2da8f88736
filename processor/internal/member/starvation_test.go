package member

import (
	"testing"
	"time"
)

func TestStarvation(t *testing.T) {
	lateness := map[rune]time.Duration{
		'.': 0, 'q': 200 * time.Millisecond, 'L': 400 * time.Millisecond, 'R': time.Second, 'P': time.Hour,
	}
	for _, tc := range []struct{ name, timers, want string }{
		{"two periods of a quota", "qqqqqqqqqqqq", "............"},
		{"a long pause", ".P..", "...."},
		{"a busy machine", "L.LL..L.L.LL..", ".............."},
		{"a short shortage", "LLLL.....", "..?????.."},
		{"starved during a restore, and after it", "RRRRRRRRRRL", "..????????!"},
		{"starved", "LLLLLLLLLL.........", "..?????!!!!!!!!!!.."},
		{"starved, with luck now and then", "LLLL.LLLLL.LL", "..???????!!!!"},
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
