package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

func TestCheckBackupNeedsNoFleet(t *testing.T) {
	check := func(input string, args ...string) (string, int) {
		var out strings.Builder
		c := &console{in: strings.NewReader(input), out: &out, err: &out, environ: []string{"COUNTER_PANE=wrong"}}
		exit := run(t.Context(), append([]string{"check-backup"}, args...), c)
		return out.String(), exit
	}
	recorded, err := filepath.Glob("internal/backup/testdata/*.backup")
	if err != nil || len(recorded) == 0 {
		t.Fatalf("backups: %q, %v, want at least one", recorded, err)
	}
	for _, path := range recorded {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		whole := string(data)
		pairs := strconv.Itoa(strings.Count(whole, "\npair\t"))
		if out, exit := check("", path); exit != exitGood || !strings.Contains(out, " "+pairs+" pair") {
			t.Errorf("%s: exit status %d, want %s pairs: %s", path, exit, pairs, out)
		}
		if out, exit := check(whole, "-o", "json", "-"); exit != exitGood || !strings.Contains(out, `"pairs":`+pairs+",") {
			t.Errorf("%s as JSON: exit status %d, want %s pairs: %s", path, exit, pairs, out)
		}
		for _, bad := range []string{"", whole[:len(whole)/2], strings.Replace(whole, "\nother\t", "\nother\tx", 1)} {
			if out, exit := check(bad, "-"); exit != exitUnknown || strings.Contains(out, "intact") {
				t.Errorf("%q: exit status %d: %s", bad, exit, out)
			}
		}
	}
}
