package settings_test

import (
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

func TestATrialIsAskedForAndStaysOnLoopback(t *testing.T) {
	key := " COUNTER_API_KEYS=shop:" + strings.Repeat("ab", 32)
	for _, tc := range []struct {
		environ           string
		standalone, trial bool
		want              string
	}{
		{"", false, false, ":3000 :8000"},
		{"", true, false, "localhost:3000 localhost:8000"},
		{"COUNTER_TRIAL=on", true, true, "localhost:3000 localhost:8000"},
		{"COUNTER_TRIAL=on", false, true, "localhost:3000 localhost:8000"},
		{"MODE=dev", false, true, "localhost:3000 localhost:8000"},
		{"MODE=dev COUNTER_TRIAL=off", false, false, ":3000 :8000"},
		{"MODE=dev" + key, false, false, "localhost:3000 localhost:8000"},
		{"COUNTER_TRIAL=on" + key, true, false, "localhost:3000 localhost:8000"},
		{key, true, false, ":3000 :8000"},
		{"COUNTER_API_ADDR=:3000", true, false, ":3000 localhost:8000"},
	} {
		s, _, err := settings.Load(strings.Fields(tc.environ))
		if err != nil {
			t.Fatal(err)
		}
		s.Viewers.Standalone = tc.standalone
		if api, gateway := s.ListenAddrs(); api+" "+gateway != tc.want || s.Trial() != tc.trial {
			t.Errorf("%+v: listens at %s and %s, and is a trial: %v", tc, api, gateway, s.Trial())
		}
	}
}
