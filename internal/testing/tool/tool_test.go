package tool_test

import (
	"testing"

	"distributed-counter/internal/testing/tool"
)

// outcome records how a test would end.
type outcome struct {
	testing.TB
	ends []string
}

func (o *outcome) Fatalf(string, ...any) { o.ends = append(o.ends, "failed") }
func (o *outcome) Skipf(string, ...any)  { o.ends = append(o.ends, "skipped") }

func TestAMissingToolFailsOnlyInCI(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv("PROMTOOL", "")
	for ci, want := range map[string]string{"": "skipped", "true": "failed"} {
		t.Setenv("CI", ci)
		o := &outcome{TB: t}
		tool.Promtool(o)
		if len(o.ends) == 0 || o.ends[0] != want {
			t.Errorf("CI=%s: the test ends with %v, want %s", ci, o.ends, want)
		}
	}
}
