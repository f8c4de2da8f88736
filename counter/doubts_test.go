package main

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// doubts runs a command with --output json, and checks its exit status and the codes that it prints.
func (s *site) doubts(status int, command string, want ...string) {
	s.Helper()
	got, out, errOut := s.executeApart(strings.Fields(command + " -o json")...)
	var printed struct{ Doubts []string }
	if err := json.Unmarshal([]byte(out), &printed); err != nil && out != "" {
		s.Errorf("counter %s has printed %s: %v", command, out, err)
	}
	if got != status || !slices.Equal(printed.Doubts, want) {
		s.Errorf("counter %s: status %d and the doubts %q, want %d and %q: %s", command, got, printed.Doubts,
			status, want, errOut)
	}
}

// The codes are written out, since scripts rely on them.
func TestDoubtsHaveCodes(t *testing.T) {
	inEmptySite(t, func(s *site) {
		const backfill = "backfill --dry-run"
		for _, tc := range []struct{ command, table, codes string }{
			{"import", "CREATE TABLE likes (video text);\nINSERT INTO likes VALUES ('cat');\n", "no_table"},
			{"import", "a,b,c\ncat,1,2\n", "unknown_columns"},
			{"import --total-column none", "clip,time\ncat,1\n", "unknown_columns"},
			{backfill + " --count-column 2", "video,date,likes\ncat,1999-01-01,2\n", "unknown_columns"},
			{"import", "id,post_id,likes\n1,cat,5\n", "unlikely_column"},
			{"import", "video,total\na,1\nb,2\nc,3\nall,6\n", "sum_row"},
			{"import", "video,total\ncat,1\nTotal,9\n", "sum_label"},
			{"import", "video,total\ncat,1\ncat,2\n", "repeated_video"},
			{"import", "video,total\n1.23E+11,1\n", "mangled_id"},
			{"import", "video,total\n'cat',1\n", "quoted_id"},
			{"import", "video;total\ncat;1.234\n", "decimal_mark"},
			{"import", "video,total\ncat,many\ndog,1\nelk,2\n", ""}, // a mistake is no doubt
			{"import --pairs", "viewer,video,time\nann,cat,01/02/1999\n", "date_order"},
			{"import --pairs", "viewer,video,deleted_at\nann,cat,\nbob,cat,1999-01-01,\n", "other_rows extra_cells"},
			{backfill, "video,date,likes\ncat,1999-01-01,2\ncat,1999-01-01,3\n", "repeated_time"},
			{backfill, "video,date,votes\ncat,1999-01-01,20\ncat,1999-01-02,35\n", "unread_counts"},
		} {
			s.doubts(exitUnknown, tc.command+" --yes "+writeTable(t, tc.table), strings.Fields(tc.codes)...)
		}

		s.doubts(exitGood, "import --yes "+writeTable(t, "video,total\ncat,50\n"))
		more := writeTable(t, "video,total\ncat,3\n")
		s.doubts(exitUnknown, "import --yes "+more, "imported_before")
		s.doubts(exitUnknown, "export "+writeTable(t, "video,total\nfox,3\n"), "unmarked_file")
		if _, out, _ := s.executeApart("import", "--yes", more); out != "" {
			s.Errorf("without --output json, a doubt prints %s", out)
		}

		s.stop()
		time.Sleep(time.Second)
		s.like(1)
		backup := filepath.Join(t.TempDir(), "likes.backup")
		s.doubts(exitUnknown, "backup "+backup, "waiting_likes")
		s.doubts(exitGood, "backup --strict=false "+backup, "waiting_likes")
	})
}
