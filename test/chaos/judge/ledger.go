package judge

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// cell identifies one video in one pane.
type cell struct {
	video string
	pane  int64
}

// key identifies a final record: a video in a window.
type key struct {
	video  string
	window int // index into windows
	first  int64
}

// final holds a final record, and the times at which it was written and seen.
type final struct {
	record.Final
	at   time.Time // the record's timestamp, by its producer's clock
	seen time.Time // when a read_committed reader received it
}

// position holds a position of the changelog, and a time by which it was written.
type position struct {
	record.Position
	at time.Time
}

// origin is the partition and the offset of an ingestion record.
type origin struct {
	partition int32
	offset    int64
}

type digest = [sha256.Size]byte

// Ledger holds everything read so far. Only one goroutine may call its methods.
// Other goroutines may call the methods of its [Watch].
type Ledger struct {
	cfg    Config
	faults faults

	likes  map[cell]record.Count // the ingested likes, by event time
	read   []int64               // per ingestion partition: the offset after the last record read
	bad    map[origin]digest
	folds  []*partitionFold
	keys   []record.Keys // by ingestion partition
	finals map[key]final
	dead   map[origin][]digest // by the bad record's origin
	passed map[origin]int64    // for each batch that processors could not read, the offset after the batch

	published map[string]record.Published // newest changelog record per video
	positions []position                  // newest per repartition partition
	totals    map[string]int64            // newest running total per video
	unliked   map[string]bool             // videos with unlikes: their totals may fall
	writers   map[topicPartition]lastWriter
	viewers   viewerLedger
	watch     Watch
}

// New returns an empty Ledger.
func New(cfg Config) *Ledger {
	l := &Ledger{
		cfg:       cfg,
		likes:     make(map[cell]record.Count),
		read:      make([]int64, cfg.IngestionPartitions),
		bad:       make(map[origin]digest),
		finals:    make(map[key]final),
		dead:      make(map[origin][]digest),
		passed:    make(map[origin]int64),
		published: make(map[string]record.Published),
		positions: make([]position, cfg.RepartitionPartitions),
		totals:    make(map[string]int64),
		unliked:   make(map[string]bool),
		writers:   make(map[topicPartition]lastWriter),
		viewers:   newViewerLedger(cfg.ViewerPartitions),
	}
	for range cfg.IngestionPartitions {
		l.keys = append(l.keys, record.Keys{Window: keyWindow})
	}
	for p := range cfg.RepartitionPartitions {
		l.folds = append(l.folds, newPartitionFold(p, cfg))
		l.positions[p].Published = record.Never
	}
	l.watch.seen = make([][]Sighting, cfg.RepartitionPartitions)
	l.watch.open = make([]int, cfg.RepartitionPartitions)
	l.watch.chunks = make([]int, cfg.RepartitionPartitions)
	return l
}

// Watch returns a view of the ledger for other goroutines.
func (l *Ledger) Watch() *Watch { return &l.watch }

// Add takes in a committed record, and the time at which it was seen.
func (l *Ledger) Add(r *kgo.Record, seen time.Time) {
	t := l.cfg.Topics
	switch r.Topic {
	case t.Ingestion:
		l.addIngestion(r)
	case t.Repartition:
		l.addRepartition(r)
	case t.Positions:
		l.checkWriter(r)
	case t.Changelog:
		l.checkWriter(r)
		l.addChangelog(r, seen)
	case t.Live:
		l.checkWriter(r)
		l.addLive(r, seen)
	case t.Dead:
		l.addDead(r)
	case t.Intents:
		l.addIntent(r)
	case t.Pairs:
		l.checkWriter(r)
		l.addPairs(r)
	default:
		for w, topic := range t.Finals {
			if topic == r.Topic {
				l.addFinal(r, w, seen)
			}
		}
	}
}

func (l *Ledger) addIngestion(r *kgo.Record) {
	if r.Offset != l.read[r.Partition] && !l.cfg.hasViewers() { // VIEWER's transactions leave gaps
		l.faults.add(5, "%s/%d: offset %d follows offset %d", r.Topic, r.Partition, r.Offset, l.read[r.Partition]-1)
	}
	l.read[r.Partition] = r.Offset + 1
	l.passOver(r.Partition)
	n, repeats := record.Likes(r), l.keys[r.Partition].Repeats(r)
	if n == 0 {
		l.bad[origin{r.Partition, r.Offset}] = sum(r)
		return
	}
	const appendTime = 1
	if r.Attrs.TimestampType() != appendTime {
		l.faults.add(5, "%s/%d offset %d: timestamp type %d, want append time", r.Topic, r.Partition, r.Offset,
			r.Attrs.TimestampType())
	}
	if repeats {
		return
	}
	at := cell{string(r.Value), record.Pane(record.Time(r), l.cfg.ms())}
	addCount(l.likes, at, n)
	if slices.ContainsFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == "viewer-time" }) {
		l.addSum(r, at, n)
	}
}

// keyWindow is how long idempotency keys are remembered by default.
const keyWindow = 10 * time.Minute

// sum returns a digest of a record's value. A nil value and an empty value have different digests.
func sum(r *kgo.Record) digest {
	if r.Value == nil {
		return sha256.Sum256([]byte("no value"))
	}
	return sha256.Sum256(append([]byte("value:"), r.Value...))
}

func (l *Ledger) addRepartition(r *kgo.Record) {
	fold := l.folds[r.Partition]
	fresh, err := fold.add(r)
	if err != nil {
		l.faults.add(5, "%s/%d offset %d: %v", r.Topic, r.Partition, r.Offset, err)
	}
	l.watch.opened(int(r.Partition), fresh)
}

func (l *Ledger) addChangelog(r *kgo.Record, seen time.Time) {
	var err error
	switch {
	case record.IsBarrier(r.Key):
	case record.IsPosition(r.Key):
		before := l.positions[r.Partition].Position
		var now record.Position
		if now, err = record.ParsePosition(r.Value); err == nil {
			// Watermarks are stamped by this machine's clock or by the broker's, whichever is ahead.
			l.positions[r.Partition] = position{now, slices.MaxFunc([]time.Time{r.Timestamp, seen}, time.Time.Compare)}
			if now.Cursor != "" {
				l.watch.chunk(int(r.Partition))
			}
			if now.Published < before.Published || now.Replay < before.Replay ||
				now.Published == before.Published && now.Cursor < before.Cursor {
				err = fmt.Errorf("a position went back from %+v to %+v", before, now)
			}
		}
	default:
		var p record.Published
		video := string(r.Key)
		if p, err = record.ParsePublished(r.Value); err == nil {
			if before, known := l.published[video]; known && (p.Newest <= before.Newest ||
				p.Ever.Likes+p.Ever.Unlikes <= before.Ever.Likes+before.Ever.Unlikes) {
				err = fmt.Errorf("the total of video %s went from %+v (newest pane %d) to %+v (newest pane %d), "+
					"want both the total and the newest pane to grow",
					video, before.Ever, before.Newest, p.Ever, p.Newest)
			}
			l.published[video] = p
		}
	}
	if err != nil {
		l.faults.add(5, "%s/%d offset %d: %v", r.Topic, r.Partition, r.Offset, err)
	}
}

func (l *Ledger) addLive(r *kgo.Record, seen time.Time) {
	live, err := record.ParseRunning(r.Value)
	for _, w := range live.Windows {
		l.unliked[live.Video] = l.unliked[live.Video] || w.Unlikes > 0
	}
	switch {
	case err != nil:
	case live.Video != string(r.Key) || l.cfg.owner(live.Video) != int(r.Partition):
		err = fmt.Errorf("the key or the partition is wrong: video %q belongs to partition %d, and the key is %q",
			live.Video, l.cfg.owner(live.Video), r.Key)
	case live.Total < l.totals[live.Video] && !l.unliked[live.Video] && !l.cfg.hasViewers():
		err = fmt.Errorf("the running total of %s fell from %d to %d", live.Video, l.totals[live.Video], live.Total)
	}
	if err != nil {
		l.faults.add(5, "%s/%d offset %d: %v", r.Topic, r.Partition, r.Offset, err)
		return
	}
	l.totals[live.Video] = live.Total
	l.watch.saw(int(r.Partition), r.Timestamp, seen)
}

func (l *Ledger) addFinal(r *kgo.Record, w int, seen time.Time) {
	f, err := record.ParseFinal(r.Value)
	if err != nil {
		l.faults.add(5, "%s/%d offset %d: %v", r.Topic, r.Partition, r.Offset, err)
		return
	}
	first := record.Pane(f.Start.UnixMilli(), l.cfg.ms())
	if f.Video != string(r.Key) || f.Type != windows[w].name ||
		!f.Start.Equal(l.cfg.start(record.First(first, windows[w].panes))) ||
		!f.End.Equal(l.cfg.start(first+windows[w].panes)) {
		l.faults.add(5, "%s/%d offset %d: the topic, the key %q and the value do not fit together: %s",
			r.Topic, r.Partition, r.Offset, r.Key, r.Value)
		return
	}
	k := key{f.Video, w, first}
	if before, twice := l.finals[k]; twice {
		l.faults.add(3, "%s: a second final record has count %d; the first had count %d",
			l.name(k), f.Count, before.Count)
		return
	}
	l.finals[k] = final{f, r.Timestamp, seen}
	p := l.cfg.owner(f.Video)
	l.watch.saw(p, r.Timestamp, seen)
	if w == 0 {
		l.watch.opened(p, -1)
	}
}

func (l *Ledger) addDead(r *kgo.Record) {
	letter, err := record.ParseLetter(r)
	if err == nil && (letter.Topic != l.cfg.Topics.Ingestion || letter.Partition >= len(l.read)) {
		err = fmt.Errorf("%s/%d is not an ingestion partition", letter.Topic, letter.Partition)
	}
	if err != nil {
		l.faults.add(6, "%s/%d offset %d: %v", r.Topic, r.Partition, r.Offset, err)
		return
	}
	from := origin{int32(letter.Partition), letter.Offset}
	if letter.Batch == 0 {
		l.dead[from] = append(l.dead[from], sum(r))
		return
	}
	if letter.Readable() {
		l.faults.add(6, "the batch at %d/%d was passed over, but can be read", from.partition, from.offset)
	}
	l.passed[from] = letter.Offset + letter.Batch
	l.passOver(from.partition)
}

// passOver advances the read offset of an ingestion partition for as long as the offset points at a
// record batch that processors could not read. The judge cannot read such a batch either.
func (l *Ledger) passOver(partition int32) {
	for {
		next, passed := l.passed[origin{partition, l.read[partition]}]
		if !passed {
			return
		}
		l.read[partition] = next
	}
}

func (l *Ledger) name(k key) string {
	return fmt.Sprintf("%s %s from %s", k.video, windows[k.window].name, l.cfg.start(k.first).Format("15:04:05.000"))
}
