//go:build unix

package chaos_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	oldSegments = 200
	pileUp      = "segments pile up"
)

// TestSegmentsPileUp begins with the running counts of a quiet fleet of 0.13.0, and mends them in both ways.
func TestSegmentsPileUp(t *testing.T) {
	needKafka(t)
	bin := build(t, nil, "./processor", "./counter")
	for name, mend := range map[string]func(w *tenant, settings string){
		"command": func(w *tenant, _ string) {
			w.awaitCounter(pileUp, "status")
			w.obey(w.processor.warning(time.Time{}, pileUp))
		},
		"one-server": upgradeBroker,
	} {
		t.Run(name, func(t *testing.T) {
			dir := workDir(t)
			settings := filepath.Join(dir, "more.properties")
			if err := os.WriteFile(settings, nil, 0o644); err != nil {
				t.Fatal(err)
			}
			w := newTenant(t, startBroker(t, dir, true, "KAFKA_SETTINGS="+settings), bin)
			w.ageRunningCounts()
			w.begin()
			w.mustWork("status")
			w.mustWork("settings", "--check")
			if n := w.liveSegments(); n < oldSegments {
				t.Fatalf("the fleet has %d segments, want %d", n, oldSegments)
			}
			mend(w, settings)
			eventually(t, patience, "Kafka has joined the segments", func() bool { return w.liveSegments() < 5 })
			began := time.Now()
			w.restart()
			w.count(10)
			w.mustBeExact()
			if line := w.processor.warning(began, pileUp); line != "" {
				t.Errorf("after the remedy, the processor logs: %s", line)
			}
		})
	}
}

// ageRunningCounts creates the topic with a segment for each of some minutes, ten days ago. A dirty ratio that is never
// reached stands in for a large catalog.
func (t *tenant) ageRunningCounts() {
	t.Helper()
	settings := map[string]*string{
		"cleanup.policy": new("compact"), "segment.ms": new("60000"), "min.cleanable.dirty.ratio": new("1"),
	}
	if _, err := t.admin.CreateTopic(t.Context(), tenantPartitions, 1, settings, t.topics.Live); err != nil {
		t.Fatal(err)
	}
	for n := range oldSegments {
		at := time.Now().AddDate(0, 0, -10).Add(time.Duration(2*n) * time.Minute)
		t.produce(t.topics.Live, &kgo.Record{Key: []byte("erased"), Timestamp: at})
	}
}

func (t *tenant) liveSegments() int {
	files, _ := filepath.Glob(filepath.Join(t.broker.data, "topics", t.topics.Live+"-0", "*.log")) // the pattern is valid
	return len(files)
}

// upgradeBroker restarts the broker with one server's limit for the lag of compaction.
func upgradeBroker(w *tenant, settings string) {
	shipped, err := os.ReadFile(filepath.Join(root(w.T), "deploy/one-server/kafka.properties"))
	if err != nil {
		w.Fatal(err)
	}
	line := mustFind(w.T, `(?m)^(log\.cleaner\.max\.compaction\.lag\.ms=\d+)$`, string(shipped))
	if err := os.WriteFile(settings, []byte(line+"\n"), 0o644); err != nil {
		w.Fatal(err)
	}
	_ = w.broker.process.terminate(time.Minute) // Java exits with the signal's status
	w.broker.start()
}
