package feed

import (
	"strings"
	"testing"
	"time"
)

func TestDecide(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, tc := range []struct {
		name      string
		situation situation // the phase is live, and the disk holds everything
		pause     time.Duration
		reason    string
	}{
		{"a like on a new site", situation{counts: 1, stateBytes: 500}, time.Second, "a few"},
		{"a like on an older site", situation{history: 1, stateBytes: 300 << 10}, 5 * time.Minute, "a few"},
		{"a like on a very old site", situation{counts: 1, stateBytes: 9 << 20}, 15 * time.Minute, "a few"},
		{"only an offset", situation{moved: true, stateBytes: 30 << 10}, 30 * time.Second, "a few"},
		{"an erasure", situation{urgent: true, stateBytes: 9 << 20}, time.Second, "not wait"},
		{"a large window", situation{counts: 1, history: 4999, stateBytes: 9 << 20}, time.Second, "not wait"},
		{"many videos", situation{counts: 5000, urgent: true}, 5 * time.Second, "many"},
		{"very many videos", situation{counts: 79_999}, 20 * time.Second, "many"},
		{"too many videos", situation{counts: 80_000}, 0, "memory"},
		{"a full history", situation{counts: 4999, history: 20_000}, 0, "memory"},
		{"a failing disk", situation{counts: 80_000, failing: true}, 10 * time.Second, "failed"},
		{"a failing disk without changes", situation{failing: true}, 10 * time.Second, "failed"},
	} {
		s := tc.situation
		s.phase, s.holds = live, everything
		s.sinceSave = tc.pause - time.Millisecond
		if got, _ := decide(s); got != doWait {
			t.Errorf("%s: %s after %v, want to wait", tc.name, got, s.sinceSave)
		}
		s.sinceSave = tc.pause
		if got, reason := decide(s); got != doSave || !strings.Contains(reason, tc.reason) {
			t.Errorf("%s: %s after %v, since %s; want to save, for a reason with %q", tc.name, got, tc.pause, reason, tc.reason)
		}
	}

	for name, tc := range map[string]struct {
		situation situation
		want      action
	}{
		"idle, and just probed": {situation{phase: live, holds: everything, sinceSave: year, sinceProbe: 9 * time.Second}, doWait},
		"idle":                  {situation{phase: live, holds: everything, sinceSave: year, sinceProbe: 10 * time.Second}, doProbe},
		"idle, and just saved":  {situation{phase: live, holds: everything, sinceSave: 9 * time.Second, sinceProbe: year}, doWait},
		"resting": {situation{phase: live, holds: everything, counts: 1, stateBytes: 1 << 20,
			sinceSave: time.Minute, sinceProbe: 10 * time.Second}, doProbe},
		"a large window":                   {situation{phase: live, holds: everything, counts: 5000, history: 20_000}, doSaveHistory},
		"a large window, after an erasure": {situation{phase: live, holds: everything, counts: 5000, history: 20_000, urgent: true}, doSave},
		"a large window, for long":         {situation{phase: live, holds: everything, counts: 5000, history: 20_000, sinceSave: 20 * time.Second}, doSave},
		"filling":                          {situation{phase: filling, holds: everything, urgent: true, counts: 19_999}, doWait},
		"filling its memory":               {situation{phase: filling, holds: everything, urgent: true, counts: 20_000}, doSave},
		"without a disk":                   {situation{phase: live, counts: 80_000, sinceSave: year, sinceProbe: year}, doWait},
		"before Kafka answers":             {situation{phase: waiting, sinceSave: year, sinceProbe: time.Second}, doProbe},
		"before Kafka, on a failed disk":   {situation{phase: waiting, failing: true, sinceSave: year, sinceProbe: time.Second}, doWait},
	} {
		if got, reason := decide(tc.situation); got != tc.want {
			t.Errorf("%s: %s, since %s; want to %s", name, got, reason, tc.want)
		}
	}
}
