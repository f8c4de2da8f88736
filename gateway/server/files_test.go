package server

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
)

func TestClientsFitIntoTheOpenFiles(t *testing.T) {
	for _, tc := range []struct {
		limit   uint64
		clients int
		level   string // of the line in the log; "": there is none
	}{
		{0, 20_000, ""}, {1 << 63, 20_000, ""}, {65_536, 20_000, ""}, {20_000, 18_464, "INFO"},
		{3072, 1536, "WARN"}, {2560, 1152, "WARN"}, {2048, 768, "WARN"}, {1024, 384, "WARN"},
	} {
		var log bytes.Buffer
		c := Config{MaxClients: 20_000, Log: slog.New(slog.NewTextHandler(&log, nil))}
		connections := c.fitInto(tc.limit)
		if c.MaxClients != tc.clients || connections <= tc.clients || tc.limit > 0 && uint64(connections) >= tc.limit {
			t.Errorf("%d files: %d clients and %d connections, want %d and some more", tc.limit, c.MaxClients, connections, tc.clients)
		}
		if said := log.String(); (said == "") != (tc.level == "") || !strings.Contains(said, tc.level) {
			t.Errorf("%d files: the log has %q, want the level %q", tc.limit, said, tc.level)
		}
	}
}
