package main

import (
	"os"
	"path/filepath"
	"slices"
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
		if out, exit := check("", path); exit != exitGood || !strings.Contains(out, " "+pairs+" like") {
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

func TestCheckOfAHistory(t *testing.T) {
	paths, _ := filepath.Glob("../gateway/internal/folder/testdata/*.history.gz")
	if len(paths) == 0 {
		t.Fatal("no copies are recorded")
	}
	for _, path := range paths {
		if status, out, errOut := execute(t, nil, "check-backup", "-o", "json", path); status != exitGood ||
			!strings.Contains(out, `"history_rows":6}`) {
			t.Errorf("%s: exit status %d: %s%s", path, status, out, errOut)
		}
		data, _ := os.ReadFile(path)
		flipped := slices.Clone(data)
		flipped[len(data)-20] ^= 1
		for _, bad := range [][]byte{data[:len(data)-1], flipped} {
			if status, _, errOut := execute(t, nil, "check-backup", writeFile(t, string(bad))); status != exitUnknown ||
				!strings.Contains(errOut, "damaged") {
				t.Errorf("%s, damaged: exit status %d: %s", path, status, errOut)
			}
		}
	}
}
