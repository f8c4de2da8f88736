package settings

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestJSONLoggerWritesDurationsAsText(t *testing.T) {
	var out bytes.Buffer
	JSONLogger(&out, slog.LevelInfo, nil).Info("ready", "after", 1500*time.Millisecond, "likes", 3)
	if line := out.String(); !strings.Contains(line, `"after":"1.5s","likes":3`) {
		t.Errorf("got the line %s, want the duration as 1.5s", line)
	}
}
