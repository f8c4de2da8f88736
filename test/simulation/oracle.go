package simulation

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// oracle computes the expected counts from the bytes of the repartition topic. It uses plain
// maps and none of the processor's code. The frontier is the pane of the smallest watermark of all
// ingestion partitions. A pane is final once the frontier has passed it. A like counts in its own pane,
// unless that pane was already final when the like's record came. Then the like is late, and
// counts in the frontier's pane.
type oracle struct {
	pane   time.Duration
	videos map[string]*videoCounts
	// frontier is the first open pane, by repartition partition.
	frontier    map[int32]int64
	home        map[string]int32              // the repartition partition of a video
	likeOffsets map[int32]*likeOffsets        // offsets of likes, by repartition partition
	progress    map[int32][]ingestionProgress // the progress of each ingestion partition, by repartition partition
	violations  []string
}

// videoCounts holds the oracle's counts of one video, by pane.
type videoCounts struct {
	counted map[int64]uint64 // all likes, in the pane in which they count
	late    map[int64]uint64 // late likes, in the pane in which they count
	own     map[int64]uint64 // all likes, in the pane of their event time
	unlikes map[int64]uint64 // all unlikes, in the pane in which they count
	taken   map[int64]uint64 // all unlikes, in the pane of their event time

	imported map[int64]uint64 // the likes of imported pairs, which are in no window and in none of the maps above
}

func newVideoCounts() *videoCounts {
	type byPane = map[int64]uint64
	return &videoCounts{byPane{}, byPane{}, byPane{}, byPane{}, byPane{}, byPane{}}
}

// panes returns the panes with likes or unlikes.
func (t *videoCounts) panes() map[int64]uint64 {
	all := maps.Clone(t.counted)
	for p, n := range t.unlikes {
		all[p] += n
	}
	return all
}

const noFrontier = -1 << 62

// recount reads a repartition partition from its first record.
func (o *oracle) recount(partition int32, log []*seen) {
	var progress []ingestionProgress
	offsets := new(likeOffsets)
	o.likeOffsets[partition] = offsets
	frontier := int64(noFrontier)
	for _, r := range log {
		if isStrangers(r) || string(r.Key) == "\x00i" { // judge.shares checks what parcels have done
			continue
		}
		b, err := decode(r.Value)
		if err != nil {
			o.addViolation("repartition partition %d offset %d: %v", partition, r.Offset, err)
			return
		}
		if b.pane != o.pane {
			o.addViolation("repartition partition %d offset %d has panes of %v, want %v", partition, r.Offset, b.pane, o.pane)
		}
		for _, d := range b.deltas {
			if home, ok := o.home[d.video]; ok && home != partition {
				o.addViolation("video %q is in repartition partitions %d and %d", d.video, home, partition)
			}
			o.home[d.video] = partition
			t := o.videos[d.video]
			if t == nil {
				t = newVideoCounts()
				o.videos[d.video] = t
			}
			in := max(d.pane, frontier)
			offsets.add(in, d.video, r.Offset)
			if d.kind == imported {
				t.imported[in] += d.likes
			}
			if !d.kind.inWindows() {
				continue
			}
			if d.likes > 0 {
				t.own[d.pane] += d.likes
				t.counted[in] += d.likes
			}
			if d.likes > 0 && in != d.pane {
				t.late[in] += d.likes
			}
			if d.unlikes > 0 {
				t.taken[d.pane] += d.unlikes
				t.unlikes[in] += d.unlikes
			}
		}
		for len(progress) < b.ingestions {
			progress = append(progress, ingestionProgress{})
		}
		m := &progress[b.ingestion]
		if m.next != b.from {
			o.addViolation("repartition partition %d offset %d: ingestion partition %d continues at place %d, not at %d: likes are missing or repeated", partition, r.Offset, b.ingestion, b.from, m.next)
		}
		if !b.last {
			continue
		}
		if m.known {
			m.watermark = max(m.watermark, b.watermark)
		} else {
			m.known, m.watermark = true, b.watermark
		}
		m.next = b.to
		frontier = max(frontier, reached(progress, o.pane))
	}
	o.frontier[partition], o.progress[partition] = frontier, progress
}

// ingestionProgress describes the batches that one repartition partition has received from
// one ingestion partition: their highest watermark, and the place at which the next batch must begin.
type ingestionProgress struct {
	known           bool
	watermark, next int64
}

func reached(progress []ingestionProgress, pane time.Duration) int64 {
	least := progress[0].watermark
	for _, m := range progress {
		if !m.known {
			return noFrontier
		}
		least = min(least, m.watermark)
	}
	return paneOf(least, pane)
}

func (o *oracle) addViolation(format string, args ...any) {
	o.violations = append(o.violations, fmt.Sprintf(format, args...))
}

// span identifies a window of a video, and so a final count.
type span struct {
	video string
	panes int64 // 1, 5 or 10
	first int64 // the window's first pane
}

type count struct {
	likes, late, unlikes uint64
	total                int64
}

// finals returns all final counts that follow from the repartition topic.
func (o *oracle) finals() map[span]count {
	out := make(map[span]count)
	for video, t := range o.videos {
		frontier := o.frontier[o.home[video]]
		for _, n := range []int64{1, 5, 10} {
			for p := range t.panes() {
				w := span{video, n, p - modulo(p, n)}
				if w.first+n > frontier {
					continue // still open
				}
				var c count
				last := p // the window's last pane with a count
				for q := range t.panes() {
					if q >= w.first && q < w.first+n {
						c.likes += t.counted[q]
						c.late += t.late[q]
						c.unlikes += t.unlikes[q]
						last = max(last, q)
					}
					if q < w.first+n {
						c.total += int64(t.counted[q]) - int64(t.unlikes[q])
					}
				}
				for q, n := range t.imported {
					if q <= last {
						c.total += int64(n)
					}
				}
				out[w] = c
			}
		}
	}
	return out
}

// total returns the number of likes minus the number of unlikes.
func (t *videoCounts) total() int64 { return int64(sum(t.counted) + sum(t.imported) - sum(t.unlikes)) }

func sum(counts map[int64]uint64) (n uint64) {
	for c := range maps.Values(counts) {
		n += c
	}
	return n
}

// windowCount returns the likes and unlikes in a window of a video, closed or
// not.
func (t *videoCounts) windowCount(first, panes int64) (likes, unlikes uint64) {
	for q := first; q < first+panes; q++ {
		likes += t.counted[q]
		unlikes += t.unlikes[q]
	}
	return likes, unlikes
}

func modulo(a, n int64) int64 { return ((a % n) + n) % n }

func paneOf(ms int64, pane time.Duration) int64 {
	return (ms - modulo(ms, pane.Milliseconds())) / pane.Milliseconds()
}

// entry is a decoded record of the repartition topic. It holds all or some of the deltas
// of one commit for an ingestion partition.
type entry struct {
	last                  bool
	pane                  time.Duration
	ingestion, ingestions int
	from, to              int64    // places in the chain of the ingestion partition
	watermark, base       int64    // base is a record's place in the chain minus its ingestion offset
	topic                 [16]byte // the id of the ingestion topic
	deltas                []delta
}

type delta struct {
	pane           int64
	video          string
	likes, unlikes uint64
	kind           kind
}

var errShort = errors.New("the record is truncated")

// decode parses a record of the repartition topic. Its layout is: version, a flag that marks
// the last batch of a commit, id of the repartition topic, pane length, ingestion partition,
// number of ingestion partitions, and the places 'from' and 'to' in the chain. In the last batch of
// a commit, the watermark, the ingestion topic's id, the base and the leader epoch follow. At the end
// come the panes, each with a kind (only in version 3) and a list of videos that ends with an empty id.
// Each video's id is followed by a number: four times its likes, plus 2 if a number of unlikes comes next.
func decode(b []byte) (e entry, err error) {
	defer func() {
		if recover() != nil {
			err = errShort
		}
	}()
	uvarint := func() uint64 {
		v, n := binary.Uvarint(b)
		b = b[n:]
		if n <= 0 {
			panic(errShort)
		}
		return v
	}
	varint := func() int64 {
		v, n := binary.Varint(b)
		b = b[n:]
		if n <= 0 {
			panic(errShort)
		}
		return v
	}
	version := b[0]
	if version != 2 && version != 3 {
		return e, fmt.Errorf("version %d", version)
	}
	e.last = b[1] == 1
	b = b[2+16:]
	e.pane = time.Duration(uvarint()) * time.Millisecond
	e.ingestion, e.ingestions = int(uvarint()), int(uvarint())
	e.from, e.to = int64(uvarint()), int64(uvarint())
	if e.last {
		e.watermark = varint()
		e.topic = [16]byte(b)
		b = b[16:]
		e.base = varint()
		varint()
	}
	for len(b) > 0 {
		p, k := varint(), other
		if version == 3 {
			k = []kind{other, clicked, imported, moved}[uvarint()]
		}
		for {
			n := int(uvarint())
			id := string(b[:n])
			b = b[n:]
			if n == 0 {
				break
			}
			d := delta{pane: p, video: id, kind: k}
			if d.likes = uvarint(); d.likes%4 == 2 {
				d.unlikes = uvarint()
			}
			d.likes /= 4
			e.deltas = append(e.deltas, d)
		}
	}
	return e, nil
}

// recountRepartition recounts all partitions of the repartition topic.
func recountRepartition(s snapshot, topic string, pane time.Duration) *oracle {
	o := &oracle{pane: pane, videos: map[string]*videoCounts{}, frontier: map[int32]int64{}, home: map[string]int32{}, likeOffsets: map[int32]*likeOffsets{}, progress: map[int32][]ingestionProgress{}}
	for _, p := range s.partitions(topic) {
		o.recount(p, s.read(topicPartition{topic, p}))
	}
	return o
}

// sortedVideos returns the videos with counts.
func (o *oracle) sortedVideos() []string { return slices.Sorted(maps.Keys(o.videos)) }
