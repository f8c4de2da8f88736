package settings_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

func TestHelpHasEverySetting(t *testing.T) {
	var out bytes.Buffer
	if _, err := settings.Arguments([]string{"-h"}, &out); err != nil {
		t.Fatal(err)
	}
	for _, row := range settings.Table() {
		if !strings.Contains(out.String(), "\n"+row.Name+" (") {
			t.Errorf("-h does not print %s", row.Name)
		}
	}
}

// A file is not a terminal, so the format "auto" writes JSON to it.
func TestLoggerFormat(t *testing.T) {
	for _, tc := range []struct {
		format string
		json   bool
	}{{"auto", true}, {"json", true}, {"text", false}} {
		s, _, err := settings.Load([]string{"COUNTER_LOG_FORMAT=" + tc.format, "LOG_LEVEL=warn"})
		if err != nil {
			t.Fatal(err)
		}
		file, err := os.Create(filepath.Join(t.TempDir(), "log"))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		log := s.Logger(file, nil)
		log.Info("not at this level")
		log.Warn("hello", "video", "cat")
		got, err := os.ReadFile(file.Name())
		if err != nil {
			t.Fatal(err)
		}
		if n := bytes.Count(got, []byte("\n")); n != 1 {
			t.Errorf("%s: %d lines, want 1: %s", tc.format, n, got)
		}
		if json.Valid(got) != tc.json {
			t.Errorf("%s: JSON %v, want %v: %s", tc.format, json.Valid(got), tc.json, got)
		}
	}
}
