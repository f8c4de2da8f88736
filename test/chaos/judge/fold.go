package judge

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// partitionFold recounts one repartition partition, from its first record on, by the documented
// rule: a like counts in its own pane, the pane of its timestamp. But if the frontier had already
// passed that pane when the like's record came, the like is late, and counts in the frontier's pane.
type partitionFold struct {
	partition  int
	cfg        Config
	next       []int64 // per ingestion partition: the place in its chain where the next batch begins; initially −1
	covered    []int64 // per ingestion partition: the first offset that no batch covers yet; −1 before any batch
	watermarks []int64 // per ingestion partition: the watermark, with the grace already subtracted
	frontier   int64
	steps      []step // moves of the frontier, in order

	own     map[cell]record.Count // all likes, each filed under its own pane
	ownLate map[cell]uint64       // only the late likes, each filed under its own pane
	counted map[cell]record.Count // all likes, each filed under the pane in which it was counted
	shares  map[string]int64      // by video: the likes less the unlikes that name viewers as their source

	windows map[key]struct{} // the windows that have likes
	last    int64            // the first pane after the end of the latest window that has likes
}

// step is a move of the frontier, and the timestamp of the record that caused it.
type step struct {
	frontier int64
	at       time.Time
}

func newPartitionFold(partition int, cfg Config) *partitionFold {
	f := &partitionFold{
		partition: partition, cfg: cfg, frontier: record.Never,
		own: make(map[cell]record.Count), ownLate: make(map[cell]uint64), counted: make(map[cell]record.Count),
		windows: make(map[key]struct{}), last: record.Never, shares: make(map[string]int64),
	}
	for range cfg.IngestionPartitions {
		f.next, f.covered = append(f.next, -1), append(f.covered, -1)
		f.watermarks = append(f.watermarks, 0)
	}
	return f
}

// add folds the batch in r into the recount, and returns the number of new cells (pairs of a video
// and a pane). The batches from each ingestion partition form a chain. A batch that does not
// continue its chain reveals a gap or a duplicate, and add returns an error for it.
func (f *partitionFold) add(r *kgo.Record) (fresh int, err error) {
	b, err := record.ParseBatch(r.Value)
	switch {
	case err != nil:
		return 0, err
	case b.PaneMS != f.cfg.ms() || b.IngestionPartitions != f.cfg.IngestionPartitions:
		return 0, fmt.Errorf("the batch was made for panes of %d ms and %d ingestion partitions, want %d and %d",
			b.PaneMS, b.IngestionPartitions, f.cfg.ms(), f.cfg.IngestionPartitions)
	case b.From != max(0, f.next[b.IngestionPartition]):
		err = fmt.Errorf("ingestion partition %d continues at place %d of its chain, want %d",
			b.IngestionPartition, b.From, max(0, f.next[b.IngestionPartition]))
	}
	sum := uint64(0)
	for _, d := range b.Deltas {
		if f.cfg.owner(d.Video) != f.partition {
			err = errors.Join(err, fmt.Errorf("video %s is in the wrong repartition partition, want partition %d",
				d.Video, f.cfg.owner(d.Video)))
		}
		f.shares[d.Video] += d.Share
		own, in := cell{d.Video, d.Pane}, cell{d.Video, max(d.Pane, f.frontier)}
		n := f.own[own]
		n.Add(d.Count)
		f.own[own] = n
		c, open := f.counted[in]
		c.Add(d.Count)
		if own != in {
			c.Late += d.Count.Likes
			f.ownLate[own] += d.Count.Likes
		}
		if f.counted[in] = c; !open {
			fresh++
			f.open(in)
		}
		sum += d.Count.Likes + d.Count.Unlikes
	}
	if sum > 1_000_000*uint64(b.To-b.From) {
		err = errors.Join(err, fmt.Errorf(
			"the batch has %d likes from %d ingestion records, want at most a million per record", sum, b.To-b.From))
	}
	if b.Last {
		f.advance(&b, r.Timestamp)
	}
	return fresh, err
}

// open adds the windows that contain a new cell to f.windows.
func (f *partitionFold) open(c cell) {
	for w, window := range windows {
		f.windows[key{c.video, w, record.First(c.pane, window.panes)}] = struct{}{}
	}
	f.last = max(f.last, record.First(c.pane, longest)+longest)
}

// advance raises the watermark of the batch's ingestion partition, and moves
// the frontier once the watermarks of all ingestion partitions are known.
func (f *partitionFold) advance(b *record.Batch, at time.Time) {
	if f.next[b.IngestionPartition] < 0 {
		f.watermarks[b.IngestionPartition] = b.Watermark
	}
	f.next[b.IngestionPartition], f.covered[b.IngestionPartition] = b.To, b.To-b.Base
	f.watermarks[b.IngestionPartition] = max(f.watermarks[b.IngestionPartition], b.Watermark)
	low := f.watermarks[0]
	for s, m := range f.watermarks {
		if f.next[s] < 0 {
			return
		}
		low = min(low, m)
	}
	if pane := record.Pane(low, f.cfg.ms()); pane > f.frontier {
		f.frontier = pane
		f.steps = append(f.steps, step{pane, at})
	}
}

// due returns the time at which the frontier passed a pane, or false if the frontier
// has not passed the pane yet.
func (f *partitionFold) due(pane int64) (time.Time, bool) {
	i := sort.Search(len(f.steps), func(i int) bool { return f.steps[i].frontier > pane })
	if i == len(f.steps) {
		return time.Time{}, false
	}
	return f.steps[i].at, true
}

// expected returns the final records that the recount yields: one for each
// video and window that has likes and that the frontier has passed.
func (f *partitionFold) expected() map[key]record.Final {
	want := make(map[key]record.Final)
	for c, n := range f.counted {
		for w, window := range windows {
			k := key{c.video, w, record.First(c.pane, window.panes)}
			if k.first+window.panes > f.frontier {
				continue
			}
			e := want[k]
			e.Count += n.Likes
			e.Late += n.Late
			e.Unlikes += n.Unlikes
			want[k] = e
		}
	}
	for k, total := range f.totals() {
		if e, ok := want[k]; ok {
			e.Total = total
			want[k] = e
		}
	}
	return want
}

// totals returns each video's lifetime total as of the end of each window.
func (f *partitionFold) totals() map[key]int64 {
	panes := make(map[string][]int64)
	for c := range f.counted {
		panes[c.video] = append(panes[c.video], c.pane)
	}
	totals := make(map[key]int64)
	for video, ps := range panes {
		slices.Sort(ps)
		total := int64(0)
		for _, p := range ps {
			total += f.counted[cell{video, p}].Net()
			for w, window := range windows {
				// A later pane of the same window overwrites this entry.
				totals[key{video, w, record.First(p, window.panes)}] = total
			}
		}
	}
	return totals
}

// finished reports whether the frontier has passed the windows of all likes.
func (f *partitionFold) finished() bool { return f.frontier >= f.last }

const longest = 10
