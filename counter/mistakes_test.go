package main

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/inspect"
	"distributed-counter/counter/internal/status"
)

// Suspect likes count as they are written. The status and the log report them, the status for ten minutes.
func TestMistakesOfProducers(t *testing.T) {
	inSite(t, func(s *site) {
		s.stop()
		cfg, metrics := s.processor(), prometheus.NewRegistry()
		cfg.Metrics = metrics
		s.launch(cfg)
		write := func(partition int32, id string, headers ...kgo.RecordHeader) {
			s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Partition: partition, Value: []byte(id), Headers: headers})
		}
		key := kgo.RecordHeader{Key: "idempotency-key", Value: []byte("k")}
		write(0, "eel", key)
		write(0, "eel", key)
		write(2, "fox", key) // a key belongs to its video
		if printed := s.works("status"); strings.Contains(printed, "warning") {
			t.Errorf("likes without mistakes: %s", printed)
		}

		ids := []string{"\ufeffdog", "dog ", `{"video":"dog"}`, `"dog"`}
		for _, id := range ids {
			write(1, id)
			write(1, id)
		}
		exit, printed := s.execute("status")
		for _, want := range []string{"OK, 4 warnings", `partition 1, offset 1: "\ufeffdog"`, `"dog\x20"`, "JSON", "in quotes", "2 of the newest"} {
			if exit != exitGood || !strings.Contains(printed, want) {
				t.Errorf("status %d, want 0 and %s: %s", exit, want, printed)
			}
		}

		write(2, "dog", kgo.RecordHeader{Key: "Count", Value: []byte("5")})
		s.onlyProblem(`partition 2, offset 1: "Count"`)
		write(1, "eel", key)
		s.finds("status", `key "k" of video "eel"`)

		time.Sleep(25 * time.Second)
		for id, want := range map[string]int64{"dog": 1, "eel": 2, ids[0]: 2, ids[2]: 2, ids[3]: 2} {
			var got inspect.Inspection
			s.Must(json.Unmarshal([]byte(s.works("inspect -o json "+id)), &got))
			if got.Published != want {
				t.Errorf("%+q has %d likes, want %d", id, got.Published, want)
			}
		}
		s.prints("inspect "+ids[0], `"\ufeffdog"`)
		families, err := metrics.Gather()
		s.Must(err)
		counted := make(map[string]float64)
		for _, f := range families {
			for _, m := range f.Metric {
				if f.GetName() == "likes_suspect_records_total" {
					counted[m.Label[0].GetValue()] = m.Counter.GetValue()
				}
			}
		}
		for kind, want := range map[string]float64{"invisible": 2, "space": 2, "json": 2, "quoted": 2, "header_name": 1} {
			if n := strings.Count(s.log.All(), " kind="+kind+" "); n != 1 || counted[kind] != want {
				t.Errorf("kind %s: %d log lines and %v in the metric, want 1 and %v", kind, n, counted[kind], want)
			}
		}

		s.stop()
		time.Sleep(10 * time.Minute)
		var st status.Status
		_, printed = s.execute("status -o json")
		if s.Must(json.Unmarshal([]byte(printed), &st)); len(st.Problems) != 1 || len(st.Warnings) != 0 {
			t.Errorf("after ten minutes, want only that no processor runs: %s", printed)
		}
	})
}
