package broker

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

var idleDays = flag.Int("idle-days", 3, "how many days TestIdleDays covers")

// An idle processor writes watermarks and positions in each pane, and deletes them an hour later. A start must not pay
// for those of earlier days.
func TestIdleDays(t *testing.T) {
	race.SkipDetector(t)
	f := newForward(t)
	var first uint64
	for day := 1; day <= *idleDays; day++ {
		f.idleDay()
		allocated, took := f.runOnce()
		t.Logf("day %d: the start has allocated %d MB in %v", day, allocated/1e6, took.Round(time.Millisecond))
		if day == 1 {
			first = allocated
		}
		if allocated > first*3/2 {
			t.Errorf("day %d: the start has allocated %d bytes, and %d after the first day", day, allocated, first)
		}
	}
}

// idleDay appends what an idle processor writes in a day to the files, as kfake would.
func (f *forward) idleDay() {
	for range 24 * 60 {
		f.now = f.now.Add(time.Minute)
		for p := range int32(topicPartitions) {
			f.commit(f.logs[f.dirOf(f.topics.Positions, p)], nil, make([]byte, 90))
			f.commit(f.logs[f.dirOf(f.topics.Changelog, p)], []byte("position"), make([]byte, 190))
			for range topicPartitions { // from each ingestion partition
				f.commit(f.logs[f.dirOf(f.topics.Repartition, p)], nil, make([]byte, 55))
			}
		}
	}
	parts, err := readPartitions(f.root)
	must(f.t, err)
	for _, p := range parts {
		full, err := strconv.ParseInt(p.topic.Configs["segment.bytes"], 10, 64)
		if err != nil {
			full = defaultSegmentBytes
		}
		f.appendTo(p, full)
	}
}

// appendTo appends the buffered batches of a partition to its last segment, or to a new one if that is full.
func (f *forward) appendTo(p *partition, full int64) {
	l := f.logs[p.dir]
	path := filepath.Join(p.dir, fmt.Sprint(l.from, segmentSuffix))
	if n := len(p.segments); n > 0 && p.segments[n-1].size < full {
		path = p.segments[n-1].path
	}
	if len(l.raw) > 0 {
		must(f.t, appendFile(f.root, path, l.raw))
		must(f.t, appendFile(f.root, indexOf(path), l.index))
		l.raw, l.index, l.from = l.raw[:0], l.index[:0], l.end
	}
}

// runOnce starts the broker as after a kill, and returns what that has cost. It then deletes old records as a processor
// does, lets the broker clean if that is due, and checks that the newer records are still there.
func (f *forward) runOnce() (allocated uint64, took time.Duration) {
	for dir := range f.logs {
		must(f.t, unlessMissing(os.Remove(filepath.Join(dir, snapshotFile))))
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	began := time.Now()
	b := openSized(f.t, f.dir, 0)
	defer b.close()
	took = time.Since(began)
	runtime.ReadMemStats(&after)

	const kept = 60 // transactions, of two offsets each
	trimmed := []string{f.topics.Positions, f.topics.Repartition}
	for _, topic := range trimmed {
		for p, l := range f.logsOf(topic) {
			must(f.t, b.running.cluster.DeleteRecords(topic, int32(p), l.end-2*kept))
		}
	}
	b.cleaner = f.cleaner // as if the broker had never stopped
	must(f.t, b.clean(f.t.Context(), f.now))
	for _, topic := range trimmed {
		if got := len(b.committed(topic, 0)); got != kept {
			f.t.Errorf("%s has %d records, want %d", topic, got, kept)
		}
	}
	return after.TotalAlloc - before.TotalAlloc, took
}
