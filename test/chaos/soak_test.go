//go:build unix

package chaos_test

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/testing/program"
)

// The load that a soak test sends.
const (
	soakRate   = 1000 // requests per second; half of them are viewers' intents
	soakVideos = 10_000
	soakZipf   = 1.1
	// One intent in a hundred erases its viewer, so the number of pairs levels off within minutes.
	soakViewers = 500
)

// settling is the initial fraction of a soak test's duration in which growth is ignored. If the
// test runs for an hour, that is the first ten minutes.
const settling = 1.0 / 6

// Much of what is bounded reaches its bound only after hours or days, and until then it looks like a leak. So the
// soak lowers these bounds: soakTopics, soakSources, soakStores and soakKeys. What still grows has no bound.

// soakTopics are settings for the topics that are cleaned. Kafka cleans only closed segments.
var soakTopics = map[string]time.Duration{
	"segment.ms": 30 * time.Second, "min.compaction.lag.ms": time.Minute, "delete.retention.ms": time.Minute,
	"max.compaction.lag.ms": 2 * time.Minute,
}

// soakSources lower the bounds that have no setting.
var soakSources = []mutation{
	{name: "sums are kept for two minutes", file: "processor/internal/count/stage.go",
		from: "keepSums = time.Hour", to: "keepSums = 2 * time.Minute"},
	{name: "the stores of pairs have 4 MiB", file: "processor/pipeline/settings.go",
		from: "Memory: memory.pairs,", to: "Memory: 4 << 20,"},
}

// soakStores gives RocksDB little memory, so that its memory use levels off early in a
// soak. With larger settings, memory use would seem to grow throughout an hour's test. A cache of
// 64 MiB would never get full, and write buffers of 8 MiB would be flushed only three times.
var soakStores = []string{"COUNTER_STORE_CACHE_MIB=4", "COUNTER_STORE_WRITE_BUFFER_MIB=1"}

// soakKeys shortens the time for which idempotency keys are remembered. Their tables are swept once in that time, so
// they take twice as long to reach their size.
const soakKeys = "COUNTER_DEDUPE_WINDOW=3m"

// TestSoak runs without any fault for the duration given by the flag -soak, and looks for
// growth of memory, goroutines, open files and disk. [history.flat] applies
// the rule below. The judge checks the counts and the pairs, as it does in TestKafka.
//
// Some things grow for hours or days before they reach their bounds, so the soak lowers these bounds:
//
//   - The stores of pairs may fill 4 MiB instead of 128, and idempotency keys stay for three minutes. A processor's
//     memory then levels off at 40 to 60 MB.
//   - The repartition topic keeps the sums of two minutes instead of an hour, about 20 MB.
//   - viewer_likes is compacted within two minutes, and keeps tombstones for one instead of a week. It takes about 8 MB.
//
// The test fits a line through each measure, from minute 10 on. The measure is flat if that line rises by less than a
// tenth of its mean, or by less than 8 MB, 5 goroutines or 10 files. Memory, goroutines, open files, stores and each
// cleaned topic must be flat. A soak of less than an hour only reports growth, because the bounds take ten minutes to reach.
func TestSoak(t *testing.T) {
	if *soakFor == 0 {
		t.Skip("this test needs a duration in the flag -soak; run it with make soak DURATION=1h")
	}
	s := shortSetup(testSeed(t))
	// Use the default settings, except for the pane length and the lower bounds above. The machine
	// may be busy, so the judge tolerates a generous extra delay (s.slack) of final counts.
	s.grace, s.deadline, s.slack = 5*time.Second, 4*time.Second, 10*time.Second
	s.rate, s.videos, s.zipf, s.viewers = soakRate, soakVideos, soakZipf, soakViewers
	s.judgeWithin, s.host, s.unobserved = 10*time.Minute, true, true
	var sources []program.Edit
	for _, m := range soakSources {
		sources = append(sources, m.edit())
	}
	s.store, s.bin = append([]string{soakKeys}, soakStores...), programs(t, sources)
	w := newWorld(t, s)
	w.addProcessors(3)
	w.startLoad()
	w.calm()
	w.cleanSooner()
	h := &history{settled: time.Duration(settling * float64(*soakFor))}
	defer func() { // log and save the samples even if the test fails midway
		t.Logf("after %v:\n%s", h.last(), h.table(*soakFor))
		if err := os.WriteFile(filepath.Join(w.dir, "samples.csv"), h.csv(), 0o644); err != nil {
			t.Errorf("write samples.csv: %v", err)
		}
	}()
	w.record(h, *soakFor)
	holds, verdict := w.judge()
	t.Logf("the judge:\n%s", verdict)
	if !holds {
		t.Error("the judge found violations")
	}
	w.mustBeExact()
	w.mustMatchPairs()
	if *soakFor < time.Hour { // the bounds take ten minutes to reach
		t.Log("growth fails only a soak of an hour or more: in this one, it may be the filling of bounded memory")
		return
	}
	for _, grown := range h.grown() {
		t.Errorf("%s has grown during the soak test, which suggests a leak", grown)
	}
}

// cleanSooner gives the settings in soakTopics to the topics that are cleaned, including Kafka's own.
func (w *world) cleanSooner() {
	w.Helper()
	var settings []kadm.AlterConfig
	for name, d := range soakTopics {
		settings = append(settings, kadm.AlterConfig{Name: name, Value: new(strconv.FormatInt(d.Milliseconds(), 10))})
	}
	var topics []string
	for _, t := range topicKinds() {
		if t.cleaned {
			topics = append(topics, t.name)
		}
	}
	changed, err := w.admin.AlterTopicConfigs(w.Context(), settings, topics...)
	if err != nil {
		w.Fatal(err)
	}
	for _, c := range changed {
		if c.Err != nil {
			w.Fatalf("change the settings of %s: %v %s", c.Name, c.Err, c.ErrMessage)
		}
	}
}

// record takes samples for the given duration, and adds them to h. It fails the test
// if a process has ended, or if likes are no longer acknowledged.
func (w *world) record(h *history, span time.Duration) {
	w.Helper()
	began := time.Now()
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	for time.Since(began) < span {
		w.checkProcesses()
		w.checkLoad()
		h.add(time.Since(began), w.sample())
		if n := len(h.samples); n%30 == 0 {
			w.Logf("%v: %v", h.last(), w.load)
		}
		<-tick.C
	}
	h.add(time.Since(began), w.sample())
	w.checkLeaks()
}
