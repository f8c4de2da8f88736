package settings_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/settings"
)

// In each row, all values mean the same as the first.
func TestSpellings(t *testing.T) {
	for _, row := range [][]string{
		{"COUNTER_KAFKA_TLS", "on", "ON", "true", "True", "yes", "1", "enabled"},
		{"COUNTER_KAFKA_TLS", "off", "FALSE", "no", "0"},
		{"MODE", "prod", "production", "PRODUCTION"},
		{"MODE", "dev", "Development"},
		{"LOG_LEVEL", "error", "FATAL"},
		{"COUNTER_STORE", "rocksdb", "RocksDB"},
		{"COUNTER_KAFKA_SASL", "aws-msk-iam", "AWS_MSK_IAM"},
		{"COUNTER_KAFKA_SASL", "none", "off", "false"},
		{"COUNTER_PEER_ADDR", "off", "false", "None"},
		{"COUNTER_API_STAGES", "none", "NONE"},
		{"COUNTER_API_ORIGINS", "none", "None"},
		{"COUNTER_API_ORIGINS", "https://example.com", "https://Example.com/"},
		{"COUNTER_INGESTION_RETENTION", "168h", "7d", "7D", "7 days", "1w", "1 week", "6d24h"},
		{"COUNTER_INGESTION_RETENTION", "16h48m", "0.7d", "16 hours 48 mins"},
		{"COUNTER_GRACE", "7s", "7 s", "7S", "7sec", "7 seconds", "7000 ms"},
		{"COUNTER_PANE", "1m30s", "1.5min", "1 Minute 30 secs", "1m 30s"},
		{"COUNTER_MEMORY_MIB", "512", "512MB", "512 MiB", "512Mi", "512m", "0.5G", "524288kB"},
		{"COUNTER_GATEWAY_HISTORY_MIB", "1024", "1GiB", "1 gb", "1,024"},
		{"COUNTER_GATEWAY_MAX_PAYLOAD", "65536", "64KiB", "65536 B"},
		{"COUNTER_LIVE_BUDGET", "1000000", "1,000,000", "1_000_000"},
	} {
		want, _, _ := settings.Load([]string{row[0] + "=" + row[1]})
		for _, value := range row[1:] {
			got, notes, err := settings.Load([]string{row[0] + "=" + value})
			if diff := cmp.Diff(want, got); err != nil || len(notes) > 0 || diff != "" {
				t.Errorf("%s=%s: error %v, notes %v (-want +got):\n%s", row[0], value, err, notes, diff)
			}
		}
	}
}

func TestOriginsThatNoBrowserSendsOnlyWarn(t *testing.T) {
	for _, origin := range []string{"https://bücher.example", "https://a.*.example", "https://*", "http://a:70000"} {
		got, notes, err := settings.Load([]string{"COUNTER_API_ORIGINS=" + origin + ",https://Shop.example"})
		if err != nil || !slices.Equal(got.API.Origins, []string{origin, "https://shop.example"}) {
			t.Errorf("%s: got %q and error %v, want both origins", origin, got.API.Origins, err)
		}
		if len(notes) != 1 || !notes[0].Warning || !strings.Contains(notes[0].Text, origin) {
			t.Errorf("%s: got the notes %+v, want a warning that names it", origin, notes)
		}
	}
}
