package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

// Viewers see imported totals, once, and only after a confirmation.
func TestImport(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := startStack(t)
	s.like("cat", 2)
	file := filepath.Join(t.TempDir(), "totals.csv")
	if err := os.WriteFile(file, []byte("video,total\ncat,1000804\ndog,7\nowl,0\nyak,-1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		flag   string
		status int
		want   string
	}{
		{"--dry-run", exitGood, "adds 1,000,810 likes to the totals of 4 videos"},
		{"--dry-run", exitGood, "negative totals"},
		{"--yes=false", exitUnknown, "nothing was changed"},
		{"--yes", exitGood, "imported the totals of 4 videos"},
		{"--yes", exitGood, "imported before"},
	} {
		status, out, errOut := execute(t, s.environ, "import", step.flag, file)
		if status != step.status || !strings.Contains(out+errOut, step.want) {
			t.Fatalf("import %s: status %d, want %q in %s%s", step.flag, status, step.want, out, errOut)
		}
	}
	s.like("dog", 1)
	s.eventually("viewers see the totals", func() bool { return s.total("cat") == 1_000_806 && s.total("dog") == 8 })
}
