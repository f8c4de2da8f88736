package broker

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
)

var (
	days    = flag.Int("days", 0, "how many days TestFastForward covers; 0 skips it")
	viewers = flag.Bool("viewers", false, "whether TestFastForward adds the sums of VIEWER tasks that never pause")
)

// The traffic that TestFastForward simulates.
const (
	likesPerSecond   = 100
	videos           = 1000
	topicPartitions  = 3
	commitsPerSecond = 10 // of each task
)

// TestFastForward measures the broker after it has received 100 likes a second for several
// days. Sending these likes in real time would take too long, so the test writes kfake's files itself, and
// cleans them on a simulated clock. At the end of each day, the test starts the broker on these files as if
// the broker had been killed, and then restarts the broker the way a cleaning does.
//
// The test writes every like and every final count. Sums, running counts and the
// changelog are written only in the last hour of each day, because earlier records of these
// topics would have been deleted or compacted by the end of the day.
func TestFastForward(t *testing.T) {
	if *days == 0 {
		t.Skip("takes minutes: go test ./standalone/internal/broker -run FastForward -v -timeout 0 -days 9")
	}
	f := newForward(t)
	var disk []int64
	for day := 1; day <= *days; day++ {
		var most int64
		for minute := range 24 * 60 {
			f.minute(minute >= 23*60)
			if minute%10 == 9 {
				most = max(most, f.clean())
			}
			if minute%60 == 59 {
				f.trimLikes()
			}
		}
		start, pause, memory := f.start()
		t.Logf("day %d: at most %d MB on disk, %d MB in memory; "+
			"starting after a kill took %v, and the restart for a cleaning took %v",
			day, most/1e6, memory/1e6, start.Round(10*time.Millisecond), pause.Round(10*time.Millisecond))
		disk = append(disk, most)
		for p := range int32(topicPartitions) { // delete the sums, as processors do after an hour
			must(t, f.delete(f.topics.Repartition, p, f.logs[f.dirOf(f.topics.Repartition, p)].end))
		}
	}
	// Final counts are kept for a week, so the data must stop growing after the first week. The check
	// allows for some growth, because records are deleted only in whole segments.
	if n := len(disk); n >= 9 && disk[n-1]-disk[n-2] > (disk[3]-disk[2])/2 {
		t.Errorf("the data still grows after a week: %d bytes", disk)
	}
}

// forward generates the records that the API and the processors would write.
type forward struct {
	root    *os.Root
	t       *testing.T
	dir     string
	topics  likes.Topics
	now     time.Time
	random  *rand.Rand
	cleaner *cleaner
	logs    map[string]*partitionLog // by folder
	ends    [][topicPartitions]int64 // of the likes, at the end of each hour
	ids     [videos][]byte
	totals  [videos]int64
	counts  [len(likes.Windows)][videos]uint64
	encoder likes.Encoder
}

// partitionLog holds the batches of a partition that are not in a file yet.
type partitionLog struct {
	end        int64
	from       int64 // the first offset that is not in a file yet
	raw, index []byte
}

func newForward(t *testing.T) *forward {
	f := &forward{t: t, dir: t.TempDir(), topics: likes.DefaultTopics(), random: rand.New(rand.NewPCG(1, 2)),
		now: time.Now().AddDate(0, 0, -*days).Truncate(time.Hour), logs: make(map[string]*partitionLog)}
	f.root = rootOf(t, f.dir)
	f.cleaner = newCleaner(f.root, defaultSegmentBytes)
	for v := range f.ids {
		r := f.random
		f.ids[v] = fmt.Appendf(nil, "%08x-%04x-%04x-%04x-%012x", r.Uint32(), r.UintN(1<<16), r.UintN(1<<16), r.UintN(1<<16), r.Uint64N(1<<48))
	}
	b := openSized(t, f.dir, 0)
	defer b.close()
	for _, topic := range (&schema.Config{Topics: f.topics, IngestionRetention: 24 * time.Hour}).All() {
		var settings []string
		for name, value := range topic.Settings {
			settings = append(settings, name, value)
		}
		b.create(topic.Name, topicPartitions, settings...)
		for p := range int32(topicPartitions) {
			f.logs[f.dirOf(topic.Name, p)] = new(partitionLog)
		}
	}
	return f
}

func (f *forward) dirOf(topic string, p int32) string {
	return filepath.Join("partitions", fmt.Sprint(topic, "-", p))
}

func (f *forward) logsOf(topic string) (logs [topicPartitions]*partitionLog) {
	for p := range logs {
		logs[p] = f.logs[f.dirOf(topic, int32(p))]
	}
	return logs
}

func (l *partitionLog) write(b *batch) {
	b.FirstOffset = l.end
	l.raw, l.index, l.end = b.encode(l.raw), appendIndex(l.index, b), b.End()
}

// commit writes a committed transaction. Its records are given as alternating keys and values.
func (f *forward) commit(l *partitionLog, records ...[]byte) {
	if len(records) == 0 {
		return
	}
	b := plainBatch(0, 0)
	b.Attributes, b.ProducerID, b.ProducerEpoch = recordbatch.TransactionalBit, 1, 0
	for i := 0; i < len(records); i += 2 {
		b.add(newRecord(int64(i/2), f.now.UnixMilli(), records[i], records[i+1]))
	}
	l.write(&b)
	b = marker(0, 0, producer{1, 0}, true, f.now)
	l.write(&b)
}

// minute writes the likes of one minute, each in a batch of its own, and the final counts that become
// due. If its argument is true, minute also writes sums, running counts and the changelog.
func (f *forward) minute(everything bool) {
	ingestion, sums, live := f.logsOf(f.topics.Ingestion), f.logsOf(f.topics.Repartition), f.logsOf(f.topics.Live)
	var like record
	var space []byte
	for range 60 * commitsPerSecond {
		var running [topicPartitions][][]byte
		for range likesPerSecond / commitsPerSecond {
			v := f.random.IntN(videos)
			f.now = f.now.Add(time.Second / likesPerSecond)
			f.totals[v]++
			for w := range f.counts {
				f.counts[w][v]++
			}
			b := plainBatch(0, 0)
			like.timestamp = f.now.UnixMilli()
			like.content = append(append(append(like.content[:0], 1, byte(2*len(f.ids[v]))), f.ids[v]...), 0) // no key, no headers
			b.Records = space[:0]
			b.add(like)
			space = b.Records
			ingestion[f.random.IntN(topicPartitions)].write(&b)
			if everything {
				counts := likes.RunningCounts{Video: likes.VideoID(f.ids[v]), Total: f.totals[v], AsOf: f.now}
				running[v%topicPartitions] = append(running[v%topicPartitions], f.ids[v], f.encoder.RunningCounts(nil, &counts))
			}
		}
		for p := 0; *viewers && p < topicPartitions; p++ {
			f.commit(ingestion[p], nil, make([]byte, 120))
		}
		for p := 0; everything && p < topicPartitions; p++ {
			f.commit(live[p], running[p]...)
			for range topicPartitions { // from each ingestion partition
				f.commit(sums[p], nil, make([]byte, 120))
			}
		}
	}
	for w, window := range likes.Windows {
		length := time.Duration(window.Panes) * time.Minute
		if !f.now.Truncate(length).Equal(f.now) {
			continue
		}
		var finals [topicPartitions][][]byte
		for v, n := range f.counts[w] {
			if n > 0 {
				final := likes.Final{Type: window.Name, Video: likes.VideoID(f.ids[v]), Count: n, Start: f.now.Add(-length), End: f.now, Total: f.totals[v]}
				finals[v%topicPartitions] = append(finals[v%topicPartitions], f.ids[v], f.encoder.Final(make([]byte, 0, 256), &final))
			}
		}
		clear(f.counts[w][:])
		for p, l := range f.logsOf(f.topics.Aggregations[w]) {
			f.commit(l, finals[p]...)
			if everything && w == 0 {
				f.commit(f.logsOf(f.topics.Changelog)[p], finals[p]...)
			}
		}
	}
}

// clean appends the buffered batches to the files, and cleans the files if a cleaning is due. It
// returns the size of all files before the cleaning.
func (f *forward) clean() (size int64) {
	parts, err := readPartitions(f.root)
	must(f.t, err)
	for _, p := range parts {
		f.appendTo(p, defaultSegmentBytes)
		files, err := os.ReadDir(filepath.Join(f.dir, p.dir))
		must(f.t, err)
		for _, file := range files {
			size += sizeOf(f.t, filepath.Join(f.dir, p.dir, file.Name()))
		}
	}
	parts, err = readPartitions(f.root)
	must(f.t, err)
	if f.cleaner.due(parts, f.now) {
		ready, err := f.cleaner.prepare(f.t.Context(), parts, f.now, f.delete)
		must(f.t, err)
		must(f.t, f.cleaner.replace(ready))
		must(f.t, f.cleaner.done(f.now))
	}
	return size
}

// trimLikes deletes the likes that are a day old, as processors do once an hour. kfake removes only whole segments.
func (f *forward) trimLikes() {
	var ends [topicPartitions]int64
	for p, l := range f.logsOf(f.topics.Ingestion) {
		ends[p] = l.end
	}
	f.ends = append(f.ends, ends)
	if len(f.ends) <= 24 {
		return
	}
	for number, below := range f.ends[len(f.ends)-25] {
		p := partition{root: f.root, dir: f.dirOf(f.topics.Ingestion, int32(number))}
		must(f.t, p.list())
		for i := 1; i < len(p.segments) && p.segments[i].base <= below; i++ {
			must(f.t, p.segments[i-1].remove())
		}
	}
}

func (f *forward) delete(topic string, number int32, below int64) error {
	p := partition{root: f.root, dir: f.dirOf(topic, number)}
	must(f.t, p.list())
	for _, s := range slices.DeleteFunc(p.segments, func(s segment) bool { return s.base >= below }) {
		must(f.t, s.remove())
	}
	return nil
}

// start starts the broker as after a kill, and then restarts it. It checks that each partition
// ends at the expected offset, and that the broker still has the likes of the last day.
func (f *forward) start() (start, pause time.Duration, memory uint64) {
	for dir := range f.logs {
		must(f.t, f.root.Remove(filepath.Join(dir, snapshotFile)))
	}
	began := time.Now()
	b := openSized(f.t, f.dir, 0)
	defer b.close()
	start, began = time.Since(began), time.Now()
	must(f.t, b.restart(nil))
	pause = time.Since(began)
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	var kept int64
	for _, p := range b.partitions() {
		info := b.running.cluster.PartitionInfo(p.topic.Name, p.number)
		if want := f.logs[p.dir].end; info.LastStableOffset != want {
			f.t.Errorf("%s/%d ends at %d, want %d", p.topic.Name, p.number, info.LastStableOffset, want)
		}
		if p.topic.Name == f.topics.Ingestion {
			kept += info.LastStableOffset - info.LogStartOffset
		}
	}
	perSecond := int64(likesPerSecond)
	if *viewers {
		perSecond += 2 * commitsPerSecond * topicPartitions // a sum and a marker
	}
	if day := 24 * 60 * 60 * perSecond; kept < day || kept > day*5/4 {
		f.t.Errorf("the broker keeps %d records of likes, want between %d (one day) and %d", kept, day, day*5/4)
	}
	return start, pause, stats.HeapAlloc
}
