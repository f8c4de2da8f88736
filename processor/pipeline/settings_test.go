package pipeline_test

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
)

// config returns the Config of a process with the given environment, and the
// admin.Health to which the process reports.
func config(t *testing.T, environ ...string) (pipeline.Config, *admin.Health) {
	t.Helper()
	return loggedConfig(t, io.Discard, environ...)
}

func loggedConfig(t *testing.T, log io.Writer, environ ...string) (pipeline.Config, *admin.Health) {
	t.Helper()
	s, _, err := settings.Load(environ)
	if err != nil {
		t.Fatal(err)
	}
	dir, err := state.OpenDir(t.TempDir(), pipeline.StoreConfig(s, engine))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := dir.Close(); err != nil {
			t.Error(err)
		}
	})
	p := &process.Process{
		Settings: s, Log: slog.New(slog.NewTextHandler(log, nil)),
		Registry: prometheus.NewRegistry(), Health: new(admin.Health),
	}
	guard := state.NewGuard(state.GuardConfig{Dir: t.TempDir(), Metrics: p.Registry, Log: p.Log})
	return pipeline.ConfigFrom(p, dir, guard, engine), p.Health
}

// A field that is added to pipeline.Config, but not set by pipeline.ConfigFrom, would be zero in every process. This test
// finds such fields.
func TestConfigLeavesNothingOut(t *testing.T) {
	cfg, _ := config(t, "COUNTER_REPLICATION=3", "MODE=dev", "COUNTER_EVENT_TIME=create", "COUNTER_COMPRESSION=lz4",
		"COUNTER_SESSION_TIMEOUT=7s", "COUNTER_TRANSACTION_TIMEOUT=8s")
	if _, inMemory := cfg.Stores.(*state.Dir); inMemory != (cfg.DataDir == "") {
		t.Errorf("stores in memory: %v, DataDir: %q; want a folder only for stores on disk", inMemory, cfg.DataDir)
	}
	v := reflect.ValueOf(cfg)
	for i := range v.NumField() {
		field := v.Type().Field(i)
		if !field.IsExported() {
			continue
		}
		// The following fields may be zero: they are set by the caller, are for tests only,
		// or exist only in a started process. DataDir was checked above.
		others := []string{
			"Client", "Hold", "TestOptions", "AdminAddr", "Tracer", "DataDir",
		}
		if v.Field(i).IsZero() && !slices.Contains(others, field.Name) {
			t.Errorf("%s is not set", field.Name)
		}
	}
}

// Fields of the same type are easily mixed up, so this test gives each setting a different value.
func TestConfigPutsEachSettingInItsPlace(t *testing.T) {
	cfg, _ := config(t, "KAFKA_BROKERS=b:1", "KAFKA_GROUP_ID_FOR_WORKER=g", "COUNTER_REPLICATION=3",
		"VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=11", "VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=12",
		"LIKES_1_MIN_AGGREGATION_TOPIC_PARTITIONS=13", "LIKES_5_MIN_AGGREGATION_TOPIC_PARTITIONS=14",
		"LIKES_10_MIN_AGGREGATION_TOPIC_PARTITIONS=15", "COUNTER_PANE=21s", "COUNTER_GRACE=22s",
		"COUNTER_IDLE_AFTER=23s", "COUNTER_COMMIT_INTERVAL=240ms", "COUNTER_LIVE_INTERVAL=250ms",
		"COUNTER_DEV_INTERVAL=26s", "COUNTER_INGESTION_RETENTION=27h", "COUNTER_LIVE_BUDGET=28",
		"COUNTER_DEDUPE_WINDOW=29m", "COUNTER_DEDUPE_MIB=30", "COUNTER_SHORT_INTERVAL=31ms")
	got := []any{cfg.Brokers[0], cfg.Group, cfg.Replication, cfg.IngestionPartitions, cfg.RepartitionPartitions, cfg.OutputPartitions,
		cfg.Pane.String(), cfg.Grace.String(), cfg.IdleAfter.String(), cfg.CommitInterval.String(), cfg.LiveInterval.String(),
		cfg.DevInterval.String(), cfg.IngestionRetention.String(), cfg.LiveBudget, cfg.Keys.Window.String(), cfg.Keys.Most, cfg.Dev, cfg.CreateTime,
		cfg.ShortInterval.String()}
	want := []any{"b:1", "g", 3, 11, 12, [3]int{13, 14, 15}, "21s", "22s", "23s", "240ms", "250ms", "26s", "27h0m0s", 28, "29m0s", 30 * 32768, false, false, "31ms"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("config (-want +got):\n%s", diff)
	}
}

func TestHealthOfParts(t *testing.T) {
	cfg, health := config(t)
	checks := func() []admin.CheckReport { // returns only the checks of the pipeline's parts
		all := health.Report().Checks
		return slices.DeleteFunc(all, func(c admin.CheckReport) bool { return c.Name == "store" })
	}
	if r := health.Report(); r.Ready {
		t.Errorf("ready before any part has reported anything: %+v", r)
	}
	cfg.Health.Set("kafka", nil)
	cfg.Health.Set("count", errors.New("joining the group"))
	if diff := cmp.Diff([]admin.CheckReport{
		{Name: "count", State: "not ready", Reason: "joining the group"}, {Name: "kafka", State: "ready"},
	}, checks()); diff != "" {
		t.Errorf("checks (-want +got):\n%s", diff)
	}
	cfg.Health.Set("count", nil)
	if r := health.Report(); !r.Ready || len(checks()) != 2 {
		t.Errorf("all parts are ready, but the report is %+v", r)
	}
}

// If a processor keeps its state in memory, the log and /readyz show that.
func TestStateInMemoryIsReported(t *testing.T) {
	const note = "state is kept in memory and rebuilt from Kafka at each start"
	var log bytes.Buffer
	_, health := loggedConfig(t, &log, "COUNTER_STORE=memory")
	if got := strings.Count(log.String(), note); got != 1 {
		t.Errorf("%d lines of the log have %q, want 1:\n%s", got, note, log.String())
	}
	want := admin.CheckReport{Name: "store", State: "ready", Note: note}
	if got := health.Report().Checks; !slices.Contains(got, want) {
		t.Errorf("checks %+v, want %+v among them", got, want)
	}
}

// engine stands in for RocksDB. These tests open no store.
var engine = pipeline.Engine{
	Counts: func(string, state.Config) state.Folder { return emptyFolder{} },
	Pairs:  func(string, pairstore.Config) pairstore.Stores { return pairstore.NewMemory() },
}

type emptyFolder struct{ state.Folder }

func (emptyFolder) Free() {}
