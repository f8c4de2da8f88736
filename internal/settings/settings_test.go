package settings_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/settings"
	"distributed-counter/likes"
)

func TestDefaults(t *testing.T) {
	got, notes, err := settings.Load(nil)
	if err != nil || len(notes) > 0 {
		t.Fatalf("Load of an empty environment: notes %v, error %v; want neither", notes, err)
	}
	want := settings.Settings{
		Gateway: settings.Gateway{EventNames: [3]string{"live_aggregations_1", "live_aggregations_5", "live_aggregations_10"}, Origins: []string{"*"}, MaxRooms: 200, MaxClients: 20_000, MaxPerAddress: 1000, MaxPayload: 1_000_000, APIURL: ":3000/dev"},
		API:     settings.API{Deadline: 4 * time.Second, Origins: []string{"http://localhost:8000", "http://127.0.0.1:8000"}, Stages: []string{"dev", "prod"}, InFlight: 4096, Connections: 20_000, ConnectionsPerAddress: 2000},
		Brokers: []string{"localhost:9094"}, Group: "distirbuted-video-clicks-counter", Topics: likes.DefaultTopics(),
		Pane: time.Minute, CommitInterval: 100 * time.Millisecond,
		IngestionPartitions: 3, RepartitionPartitions: 3, OutputPartitions: [3]int{1, 1, 1}, PeerAddr: ":0", Standbys: 1,
		Grace: 5 * time.Second, IdleAfter: 2 * time.Second, LiveInterval: 100 * time.Millisecond,
		ShortInterval: 50 * time.Millisecond, LiveBudget: 35_000, BacklogBudget: 5000,
		IngestionRetention: 24 * time.Hour, DevInterval: 20 * time.Second, EraserInterval: 3 * time.Minute,
		LogLevel: slog.LevelInfo, LogFormat: "auto", KafkaSASL: "none", AdminAddr: "localhost:0", KafkaAddr: "localhost:9094",
		DataDir: "data", Store: "auto", DiskReserveMiB: 128, DedupeWindow: 10 * time.Minute,
		Anonymous:   "auto",
		Listings:    "auto",
		TokenViewer: "sub", GuestsPerHour: 60, TicketFor: "all",
		GatewayKeepsDays: true, GatewayHistoryMiB: 64, GatewayCacheMiB: 64,
		Viewers: settings.Viewers{Mode: "auto", Intents: "viewer_intents", Pairs: "viewer_likes"},
		Traces:  settings.Traces{Sampler: "parentbased_traceidratio", Share: 0.01},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("defaults (-want +got):\n%s", diff)
	}
}

// Setting any name or alias to a value other than its default changes the
// settings. The exceptions are the ignored names: for these, Load returns a note.
func TestEveryNameIsRead(t *testing.T) {
	defaults, _, err := settings.Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range settings.Table() {
		for _, name := range append([]string{row.Name}, row.Aliases...) {
			env := []string{name + "=" + another(row)}
			got, notes, err := settings.Load(env)
			switch {
			case err != nil:
				t.Errorf("Load(%q): %v", env, err)
			case row.UsedBy == "none, it is ignored":
				if len(notes) != 1 || notes[0].Name != name {
					t.Errorf("Load(%q): notes %v, want one about %s", env, notes, name)
				}
			case cmp.Equal(defaults, got):
				t.Errorf("Load(%q) changes nothing", env)
			case len(notes) > 0:
				t.Errorf("Load(%q): notes %v, want none", env, notes)
			}
		}
		if row.Meaning == "" || row.Accepts == "" || row.UsedBy == "" {
			t.Errorf("%s is not documented: %+v", row.Name, row)
		}
	}
}

// another returns a value that the setting accepts and that is not its default.
func another(row settings.Setting) string {
	switch {
	case strings.HasPrefix(row.Accepts, "a number from 0 "), strings.HasPrefix(row.Accepts, "a number from 1 "):
		return "7"
	case strings.Contains(row.Accepts, "host:port"):
		return "127.0.0.1:7777"
	}
	special := map[string]string{
		"COUNTER_COMPRESSION": "lz4", "COUNTER_LISTINGS": "private", "LIKES_TRUSTED_PROXIES": "192.0.2.1, 2001:db8::/32",
		"COUNTER_ERASER_INTERVAL": "7s", "COUNTER_TRIAL": "on", "COUNTER_TRIAL_PEERS": "any",

		"MODE": "dev", "LOG_LEVEL": "WARNING", "COUNTER_LOG_FORMAT": "json", "COUNTER_EVENT_TIME": "create", "COUNTER_STORE": "memory",
		"KAFKA_BROKERS": "elsewhere:9092", "COUNTER_GATEWAY_PEERS": "gateways:8000", "COUNTER_API_ORIGINS": "https://example.com", "COUNTER_API_STAGES": "staging",
		"COUNTER_GATEWAY_ORIGINS": "https://example.com", "COUNTER_PAGE_API": "https://example.com/prod", "COUNTER_GATEWAY_MAX_PAYLOAD": "5000",
		"COUNTER_ANONYMOUS": "off", "COUNTER_API_KEYS": "shop:" + strings.Repeat("ab", 32), "COUNTER_TOKEN_SECRET": strings.Repeat("s", 32),
		"COUNTER_GUESTS": "on", "COUNTER_TOKEN_SECOND_SECRET": strings.Repeat("t", 32),
		"COUNTER_TICKET_SECRET": strings.Repeat("k", 32), "COUNTER_TICKET_SECOND_SECRET": strings.Repeat("l", 32), "COUNTER_TICKET_FOR": "likes",
		"COUNTER_VIEWERS": "on", "COUNTER_VIEWERS_SECRET": strings.Repeat("v", 32),
		"COUNTER_GRACE": "7s", "COUNTER_MEMORY_MIB": "700", "COUNTER_INGESTION_RETENTION": "48h",
		"COUNTER_GATEWAY_CACHE_MIB": "700", "COUNTER_KAFKA_TLS": "on", "COUNTER_LISTED_ONLY": "on", "COUNTER_KAFKA_SASL": "plain",
		"OTEL_EXPORTER_OTLP_ENDPOINT": "http://localhost:4318", "OTEL_EXPORTER_OTLP_HEADERS": "api-key=abc",
		"OTEL_TRACES_SAMPLER": "always_on", "OTEL_TRACES_SAMPLER_ARG": "0.5", "OTEL_SDK_DISABLED": "true",
		"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": "http://localhost:4318/v1/traces", "OTEL_EXPORTER_OTLP_TRACES_HEADERS": "api-key=abc",
		"OTEL_RESOURCE_ATTRIBUTES": "a.b=c", "OTEL_TRACES_EXPORTER": "none",
	}
	switch v, ok := special[row.Name]; {
	case ok:
		return v
	case strings.HasPrefix(row.Accepts, "a duration"):
		return "700ms"
	default:
		return "another"
	}
}

func TestBrokers(t *testing.T) {
	for _, tc := range []struct {
		name string
		env  []string
		want []string
	}{
		{"the format of the original programs", []string{"KAFKA_BROKER_URL=kafka://kafka.broker.1.local:9092"}, []string{"kafka.broker.1.local:9092"}},
		{"without a scheme", []string{"KAFKA_BROKER_URL=localhost:9094"}, []string{"localhost:9094"}},
		{"a list", []string{"KAFKA_BROKERS=kafka://one:1, two:2;kafka://three"}, []string{"one:1", "two:2", "three:9092"}},
		{"an IPv6 address", []string{"KAFKA_BROKERS=[::1]:9094,[::1]"}, []string{"[::1]:9094", "[::1]:9092"}},
		{"the newer name takes precedence", []string{"KAFKA_BROKER_URL=old:1", "KAFKA_BROKERS=new:2"}, []string{"new:2"}},
		{"an empty value counts as not set", []string{"KAFKA_BROKERS=", "KAFKA_BROKER_URL=old:1"}, []string{"old:1"}},
		{"by default the embedded broker", []string{"COUNTER_KAFKA_ADDR=:7000"}, []string{"localhost:7000"}},
		{"an embedded broker on a free port", []string{"COUNTER_KAFKA_ADDR=localhost:0"}, []string{"localhost:9094"}},
	} {
		got, _, err := settings.Load(tc.env)
		if diff := cmp.Diff(tc.want, got.Brokers); err != nil || diff != "" {
			t.Errorf("%s: error %v (-want +got):\n%s", tc.name, err, diff)
		}
	}
}

func TestBrokersAreEmbedded(t *testing.T) {
	for env, want := range map[string]bool{
		"": true, "COUNTER_KAFKA_ADDR=:7000": true, "COUNTER_KAFKA_ADDR=localhost:0": true, "KAFKA_BROKERS=kafka://localhost:9094": true,
		"KAFKA_BROKERS=elsewhere:9094": false, "KAFKA_BROKERS=localhost:9094,localhost:9095": false,
	} {
		if s, _, err := settings.Load([]string{env}); err != nil || s.BrokersAreEmbedded() != want {
			t.Errorf("with %q, the brokers are embedded: %v, error %v; want %v", env, s.BrokersAreEmbedded(), err, want)
		}
	}
}

// For a wrong setting, Load returns a one-line error that names the setting and the expected values.
func TestFaults(t *testing.T) {
	for _, tc := range []struct {
		env  string
		want string
	}{
		{"COUNTER_PANE=90", `COUNTER_PANE is "90": expected a duration from 100ms to 1h`},
		{"COUNTER_PANE=50ms", "expected a duration from 100ms to 1h"},
		{"COUNTER_PANE=2h", "expected a duration"},
		{"COUNTER_PANE=100500us", "whole milliseconds"},
		{"COUNTER_GRACE=-1s", "COUNTER_GRACE"},
		{"COUNTER_COMMIT_INTERVAL=6s", "from 10ms to 5s"},
		{"COUNTER_REPLICATION=0", "a number from 1 to 16"},
		{"COUNTER_LIVE_BUDGET=many", "a number from"},
		{"COUNTER_EVENT_TIME=now", "append or create"},
		{"COUNTER_API_ADDR=3000", "host:port"},
		{"COUNTER_API_ADDR=:70000", "65535"},
		{"COUNTER_API_ORIGINS=example.com", "a list of origins"},
		{"COUNTER_API_ORIGINS=https://example.com/path", "a list of origins"},
		{"COUNTER_API_ORIGINS=*,https://example.com", "* alone"},
		{"COUNTER_API_STAGES=videos", "the names videos and likes are not allowed"},
		{"COUNTER_API_STAGES=dev,likes", "the names videos and likes are not allowed"},
		{"COUNTER_API_STAGES=a/b", "letters"},
		{"COUNTER_GATEWAY_ORIGINS=example.com", "a list of origins"},
		{"COUNTER_GATEWAY_ROOMS=0", "a number from 1 to 10000"},
		{"COUNTER_GATEWAY_MAX_PAYLOAD=100", "a number from 1024"},
		{"COUNTER_GATEWAY_PEERS=gateway-1", "a list such as gateway-1:8000"},
		{"COUNTER_GATEWAY_PEERS=gateway-1:8000,:8001", "a list such as gateway-1:8000"},
		{"COUNTER_GATEWAY_ADDRESS_HEADER=X Y", "the name of a header"},
		{"COUNTER_PAGE_API=3000", "a URL such as"},
		{"COUNTER_PAGE_API=:port/dev", "a URL such as"},
		{"COUNTER_PAGE_API=ftp://example.com", "a URL such as"},
		{"COUNTER_PAGE_API=https://example.com/dev/", "without a slash at the end"},
		{"MODE=staging", "prod or dev"},
		{"COUNTER_KAFKA_TLS=maybe", "on or off"},
		{"COUNTER_GRACE=5000", "could be seconds or milliseconds"},
		{"COUNTER_PANE=1m30", "could be seconds or milliseconds"},
		{"COUNTER_INGESTION_RETENTION=1M", "minutes or months"},
		{"COUNTER_INGESTION_RETENTION=1 month", "a duration"},
		{"COUNTER_INGESTION_RETENTION=99999999999999w", "a duration"},
		{"COUNTER_GRACE=5,5s", "a duration"},
		{"COUNTER_LIVE_BUDGET=5.000", "a number from"},
		{"COUNTER_LIVE_BUDGET=5,00", "a number from"},
		{"COUNTER_STANDBYS=1MB", "a number from"},
		{"COUNTER_STORE_CACHE_MIB=1500KiB", "whole MiB"},
		{"COUNTER_MEMORY_MIB=1,5GB", "whole MiB"},
		{"COUNTER_MEMORY_MIB=2TB", "from 256 to 1048576"},
		{"LOG_LEVEL=loud", "info, warn"},
		{"KAFKA_BROKERS=http://localhost:9094", "localhost:9094"},
		{"KAFKA_BROKERS=localhost:0", "KAFKA_BROKERS"},
		{"KAFKA_BROKER_URL=,", "KAFKA_BROKER_URL"},
		{"VIDEO_EVENTS_INGESTION_TOPIC_NAME=a b", "a topic name"},
		{"VIDEO_EVENTS_INGESTION_TOPIC_NAME=" + strings.Repeat("a", 240), "1 to 239"},
		{"VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=1001", "1 to 1000"},
		{"VIDEO_LIKES_LIVE_TOPIC_NAME=video_clicks_ingestion", "a topic of its own"},
		{"VIDEO_CLICKS_DEAD_TOPIC_NAME=video_clicks_partitioned-changelog", "a topic of its own"},
		{"VIDEO_CLICKS_DEAD_TOPIC_NAME=video_clicks_partitioned-resize", "a topic of its own"},
		{"COUNTER_API_DEADLINE=30s", "29s"},
		{"COUNTER_PAIN=1m", "COUNTER_PAIN: there is no such setting: expected COUNTER_PANE?"},
		{"COUNTER_SOMETHING_ELSE=1", "no such setting: expected one of the names"},
		{"COUNTER_PANEL=", "COUNTER_PANEL: there is no such setting"},
	} {
		_, _, err := settings.Load([]string{tc.env})
		name, _, _ := strings.Cut(tc.env, "=")
		if err == nil || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("Load(%q) = %v, want one line with %q", tc.env, err, tc.want)
		} else if !strings.Contains(err.Error(), name) && name != "COUNTER_GRACE" {
			t.Errorf("Load(%q) = %v, want the name of the setting in it", tc.env, err)
		}
	}
}

// For Services whose names begin with "counter", Kubernetes sets variables that begin with
// COUNTER_. Load ignores these variables, but it still reports a misspelled setting.
func TestVariablesOfKubernetes(t *testing.T) {
	var env []string
	for _, service := range []string{"COUNTER", "COUNTER_GATEWAY"} {
		for _, variable := range []string{
			"SERVICE_HOST=10.0.0.11", "SERVICE_PORT=8000", "SERVICE_PORT_HTTP=8000", "PORT=tcp://10.0.0.11:8000", "PORT_8000_TCP=tcp://10.0.0.11:8000",
			"PORT_8000_TCP_PROTO=tcp", "PORT_8000_TCP_PORT=8000", "PORT_8000_TCP_ADDR=10.0.0.11",
		} {
			env = append(env, service+"_"+variable)
		}
	}
	if _, notes, err := settings.Load(env); err != nil || len(notes) > 0 {
		t.Errorf("Load: error %v, notes %v; want neither", err, notes)
	}
	for _, name := range []string{"COUNTER_API_PORT", "COUNTER_GATEWAY_ADR"} {
		if _, _, err := settings.Load(append(env, name+"=x")); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("Load with %s: %v, want an error about it", name, err)
		}
	}
}

func TestAllFaultsAtOnce(t *testing.T) {
	_, _, err := settings.Load([]string{"MODE=x", "COUNTER_PANE=x", "COUNTER_ZZZ=x", "COUNTER_AAA=x"})
	if err == nil {
		t.Fatal("Load: no error")
	}
	var got []string
	for line := range strings.Lines(err.Error()) {
		got = append(got, strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == ':' })[0])
	}
	want := []string{"MODE", "COUNTER_PANE", "COUNTER_AAA", "COUNTER_ZZZ"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("faults (-want +got):\n%s", diff)
	}
}

func TestNotes(t *testing.T) {
	_, got, err := settings.Load([]string{
		"KAFKA_BROKERS=a:1", "KAFKA_BROKER_URL=b:2",
		"KAFKA_GROUP_ID_FOR_WORKER=g", "KAFKA_GROUP_ID_FOR_WORKDER=g",
		"AGGREGATION_TABLE_NAME_5_MIN=five", "PATH=/bin", "UNRELATED=1", "counter_kafka_tls=on", "OTEL_PROPAGATORS=b3",
	})
	want := []settings.Note{
		{Name: "KAFKA_BROKER_URL", Text: "is ignored: KAFKA_BROKERS is set too, and takes precedence"},
		{Name: "AGGREGATION_TABLE_NAME_5_MIN", Text: "has no use here and is ignored: it named a table in the original counter"},
		{Name: "counter_kafka_tls", Text: "is ignored: write its name in capitals", Warning: true},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v, notes (-want +got):\n%s", err, diff)
	}
}

// The example files in config/ load without an error or a note.
func TestShippedEnvironments(t *testing.T) {
	for _, tc := range []struct {
		file    string
		dev     bool
		origins []string
	}{
		{".env.dev", true, []string{"*"}},
		{".env.prod", false, []string{"http://localhost:8000", "http://localhost:8001", "http://127.0.0.1:8000"}},
	} {
		got, notes, err := settings.Load(environment(t, filepath.Join("..", "..", "config", tc.file)))
		if err != nil || len(notes) > 0 {
			t.Errorf("%s: notes %v, error %v; want neither", tc.file, notes, err)
		}
		if got.Dev != tc.dev || !cmp.Equal(got.API.Origins, tc.origins) {
			t.Errorf("%s: dev %v, origins %v; want %v, %v", tc.file, got.Dev, got.API.Origins, tc.dev, tc.origins)
		}
	}
}

// environment returns the NAME=value lines of a file, without comments.
func environment(t *testing.T, path string) []string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var env []string
	for line := range strings.Lines(string(content)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			env = append(env, line)
		}
	}
	return env
}

// The address to which the page sends likes follows from the settings of the API.
func TestPageFollowsTheAPI(t *testing.T) {
	for _, tc := range []struct {
		env  []string
		want string
	}{
		{[]string{"COUNTER_API_ADDR=0.0.0.0:4000"}, ":4000/dev"},
		{[]string{"COUNTER_API_STAGES=prod,dev"}, ":3000/prod"},
		{[]string{"COUNTER_API_STAGES=none"}, ":3000"},
		{[]string{"COUNTER_PAGE_API=https://example.com/prod"}, "https://example.com/prod"},
	} {
		got, _, err := settings.Load(tc.env)
		if err != nil || got.Gateway.APIURL != tc.want {
			t.Errorf("Load(%q): PageAPI = %q, error %v; want %q", tc.env, got.Gateway.APIURL, err, tc.want)
		}
	}
}

// With MODE=dev, pages of every origin may use the API.
func TestOriginsFollowTheMode(t *testing.T) {
	got, _, err := settings.Load([]string{"MODE=dev"})
	if err != nil || !cmp.Equal(got.API.Origins, []string{"*"}) {
		t.Errorf("origins with MODE=dev: %v, error %v; want *", got.API.Origins, err)
	}
	got, _, err = settings.Load([]string{"MODE=dev", "COUNTER_API_ORIGINS=none"})
	if err != nil || len(got.API.Origins) != 0 {
		t.Errorf("origins with COUNTER_API_ORIGINS=none: %v, error %v; want none", got.API.Origins, err)
	}
}

func FuzzLoad(f *testing.F) {
	for _, row := range settings.Table() {
		f.Add(row.Name, row.Default)
	}
	f.Fuzz(func(t *testing.T, name, value string) {
		s, _, err := settings.Load([]string{name + "=" + value})
		if err == nil && (len(s.Brokers) == 0 || s.Pane <= 0 || s.API.Deadline <= 0) {
			t.Errorf("%s=%q was accepted, but the settings do not fit together: %+v", name, value, s)
		}
	})
}

func TestShortIntervalFollowsOtherSettings(t *testing.T) {
	for _, tt := range []struct {
		env  []string
		want time.Duration
	}{
		{[]string{"VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=21"}, 50 * time.Millisecond},
		{[]string{"VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=22"}, 0},
		{[]string{"COUNTER_COMMIT_INTERVAL=1s"}, 0},
		{[]string{"COUNTER_LIVE_INTERVAL=1s"}, 0},
		{[]string{"COUNTER_LIVE_INTERVAL=1s", "COUNTER_SHORT_INTERVAL=200ms"}, 200 * time.Millisecond},
		{[]string{"COUNTER_SHORT_INTERVAL=0s"}, 0},
	} {
		if s, _, err := settings.Load(tt.env); err != nil || s.ShortInterval != tt.want {
			t.Errorf("%v: a short interval of %v, error %v; want %v", tt.env, s.ShortInterval, err, tt.want)
		}
	}
}

func TestChosenBudgetHasNoCap(t *testing.T) {
	got, _, err := settings.Load([]string{"COUNTER_LIVE_BUDGET=20000"})
	if err != nil || got.BacklogBudget != 0 {
		t.Errorf("the budget is capped at %d in a backlog (error %v), want no cap", got.BacklogBudget, err)
	}
}
