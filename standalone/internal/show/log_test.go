package show_test

import (
	"bytes"
	"errors"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"distributed-counter/standalone/internal/show"
)

func TestLogHandler(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(show.NewLogHandler(&out, slog.LevelInfo))
	log.Info("ready")
	log.Debug("not for people")
	log.With("stage", "count").WithGroup("disk").Warn("waits \x1b[2J", "free_mib", 3, "err", errors.New("no space"))
	want := []string{
		`^\d\d:\d\d:\d\d  INFO   ready$`,
		`^\d\d:\d\d:\d\d  WARN   waits \?\[2J  stage=count disk.free_mib=3 disk.err="no space"$`,
	}
	got := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(got) != len(want) {
		t.Fatalf("%d lines, want %d: %q", len(got), len(want), got)
	}
	for i, line := range got {
		if !regexp.MustCompile(want[i]).MatchString(line) {
			t.Errorf("line %q, want %s", line, want[i])
		}
	}
}
