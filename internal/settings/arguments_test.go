package settings_test

import (
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

func TestArguments(t *testing.T) {
	for _, tc := range []struct {
		args   string
		helped bool
		err    string
	}{
		{"", false, ""},
		{"-h", true, ""},
		{"--help", true, ""},
		{"-help", true, ""},
		{"help", true, ""},
		{"--help me", true, ""},
		{"start", false, `unknown argument "start"`},
		{"--verbose", false, `unknown argument "--verbose"`},
		{"COUNTER_PANE=1m -h", false, `unknown argument "COUNTER_PANE=1m"`},
	} {
		t.Run(tc.args, func(t *testing.T) {
			var out strings.Builder
			helped, err := settings.Arguments(strings.Fields(tc.args), &out)
			if helped != tc.helped || (err != nil) != (tc.err != "") || err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Errorf("helped %v, error %v; want %v, %q", helped, err, tc.helped, tc.err)
			}
			if printed := strings.Contains(out.String(), "COUNTER_DATA_DIR"); printed != tc.helped {
				t.Errorf("printed the settings: %v, want %v", printed, tc.helped)
			}
		})
	}
}
