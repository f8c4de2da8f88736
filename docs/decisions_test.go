package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestDecisions checks that all decision records in docs/decisions have the same form, and that
// the list in decisions/README.md is complete and correct.
func TestDecisions(t *testing.T) {
	list, err := os.ReadFile("decisions/README.md")
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("decisions/0*.md")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no decision records in docs/decisions: %v", err)
	}
	head := regexp.MustCompile(`^# (\d+)\. (.+)\n\n(\d+ \w+ \d{4})\. (Accepted|Superseded by .+)\.\n\n## Context\n`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		m := head.FindStringSubmatch(string(text))
		if m == nil {
			t.Errorf("%s: want a numbered title, a date with a status, and then the context", file)
			continue
		}
		row := "| " + m[1] + " | [" + m[2] + "](" + filepath.Base(file) + ") | " + m[3] + " | " + strings.ToLower(m[4]) + " |\n"
		if !strings.Contains(string(list), row) {
			t.Errorf("decisions/README.md has no row %q", row)
		}
		for _, heading := range []string{"Decision", "Rejected"} {
			if !strings.Contains(string(text), "\n## "+heading+"\n") {
				t.Errorf("%s has no section %s", file, heading)
			}
		}
	}
}
