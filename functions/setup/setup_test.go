package setup

import (
	"testing"
	"time"

	"distributed-counter/settings"
)

func TestPatience(t *testing.T) {
	const sec = time.Second
	for _, tc := range []struct{ deadline, grace, want time.Duration }{
		{4 * sec, 5 * sec, 4 * sec},
		{25 * sec, 40 * sec, 25 * sec},
		{25 * sec, 5 * sec, 4 * sec},
		{25 * sec, 25 * sec, 4 * sec},
		{2 * sec, 0, 2 * sec},
	} {
		s := settings.Settings{APIDeadline: tc.deadline, Grace: tc.grace}
		if got := patience(s); got != tc.want {
			t.Errorf("deadline %s, grace %s: %s, want %s", s.APIDeadline, s.Grace, got, tc.want)
		}
	}
}
