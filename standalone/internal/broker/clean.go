package broker

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	// preparedDir is the folder that holds new segments until they replace the old ones.
	preparedDir = "prepared"
	// dueSegments is the number of segments by which the data must grow before a cleaning is
	// due. Each cleaning restarts kfake, so cleanings should be rare.
	dueSegments = 8
	// On a quiet site, that growth takes weeks, and consists of tiny batches, each of which makes a start dearer. So
	// once a day, a cleaning needs only this share of the growth.
	dailyShare = 32
	day        = 24 * time.Hour
	// firstDaily is the time from a start to its first daily cleaning, so that a broker which never runs for a whole
	// day has one too.
	firstDaily = time.Hour
)

// cleaner keeps the size of the data in a folder bounded.
type cleaner struct {
	root         *os.Root
	segmentBytes int64
	daily        time.Time        // when a small growth is enough
	sizes        map[string]int64 // each partition's size after the last cleaning, by folder
	sealed       map[string]bool  // segments that were complete at the last cleaning, and need no more compression
	seen         []*partition     // the partitions as they were when the current cleaning began
}

func newCleaner(root *os.Root, segmentBytes int64) *cleaner {
	return &cleaner{root: root, segmentBytes: segmentBytes, daily: time.Now().Add(firstDaily)}
}

// due reports whether the data has grown enough since the last cleaning to justify another one.
// The growth must be at least dueSegments segments. It must also be at least the size that the
// compacted topics had after the last cleaning. Compaction rewrites everything that it keeps, so
// without the second rule a small growth could cause a large rewrite.
func (c *cleaner) due(parts []*partition, now time.Time) bool {
	var grown, kept int64
	for _, p := range parts {
		grown += max(0, p.size()-c.sizes[p.dir])
		if p.topic.compacted() {
			kept += c.sizes[p.dir]
		}
	}
	needed := max(dueSegments*c.segmentBytes, kept)
	if !now.Before(c.daily) {
		needed /= dailyShare
	}
	return grown >= needed
}

// replacement is a new segment that can take the place of old ones.
type replacement struct {
	partition *partition
	path      string
	old       []segment
	// rest is a byte position in the last of the old segments. The batches from that position on are
	// not in the new segment yet, and [replacement.install] copies them. If nothing is left to copy,
	// rest is -1; any other value means that at least one batch is left.
	rest int64
	// abortedBelow is the offset below which the new segment has no records of aborted transactions.
	abortedBelow int64
}

// deleter deletes the records of a partition below an offset.
type deleter func(topic string, partition int32, below int64) error

// prepare deletes expired segments, and writes new segments. kfake may run meanwhile: it
// only appends to its files or deletes them, so the bytes that prepare has read never change.
func (c *cleaner) prepare(ctx context.Context, parts []*partition, now time.Time, del deleter) ([]*replacement, error) {
	c.seen = parts
	// Delete first, because deleting works even on a full disk.
	for _, p := range parts {
		if err := unlessMissing(expire(p, now, del)); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(c.root.RemoveAll(preparedDir), c.root.Mkdir(preparedDir, 0o755)); err != nil {
		return nil, err
	}
	var ready []*replacement
	files := 0
	for _, p := range parts {
		for _, old := range c.candidates(p) {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			files++
			path := filepath.Join(preparedDir, fmt.Sprint(files, segmentSuffix))
			r, rewrite := &replacement{partition: p, path: path, old: old, rest: -1}, pack
			if p.topic.compacted() {
				rewrite = func(r *replacement) (bool, error) { return compact(r, now) }
			} else if _, bounded := p.topic.retention(); !bounded {
				rewrite = trim
			}
			if worth, err := rewrite(r); unlessMissing(err) != nil {
				return nil, err
			} else if err == nil && worth {
				ready = append(ready, r)
			}
		}
	}
	return ready, nil
}

// candidates returns the segments to rewrite. Each inner slice becomes one new segment.
func (c *cleaner) candidates(p *partition) (all [][]segment) {
	if len(p.segments) == 0 {
		return nil
	}
	if p.topic.compacted() && p.size() > c.sizes[p.dir] {
		return [][]segment{p.segments}
	}
	// Pack (compress) only topics that have a retention time. The repartition topic, for example, has none.
	// The processors soon delete its records themselves, so packing these records would be wasted work.
	if _, bounded := p.topic.retention(); bounded {
		for _, s := range p.segments[:len(p.segments)-1] {
			if s.size >= c.segmentBytes && !c.sealed[p.topic.ID+s.path] {
				all = append(all, []segment{s})
			}
		}
	} else if !p.topic.compacted() && p.start > p.segments[0].base {
		all = append(all, p.segments[:1])
	}
	return all
}

// expire deletes the oldest segments of a partition once they have expired, but never
// the last segment. The age of a segment is measured from its newest timestamp, or from
// the last change of its file if that is earlier. A timestamp in the future therefore
// cannot keep a segment from expiring.
func expire(p *partition, now time.Time, del deleter) error {
	retention, bounded := p.topic.retention()
	expired := 0
	for ; bounded && expired < len(p.segments)-1; expired++ {
		s, newest := p.segments[expired], int64(math.MinInt64)
		_, err := s.scan(0, func(b *batch, _ int64) error {
			newest = max(newest, b.MaxTimestamp)
			return nil
		})
		if err != nil {
			return err
		}
		if min(newest, s.modified.UnixMilli()) > now.UnixMilli()-retention {
			break
		}
	}
	if expired == 0 {
		return nil
	}
	p.segments = p.segments[expired:]
	// The error is ignored: the call fails only if a client has already deleted the topic or these records.
	_ = del(p.topic.Name, p.number, p.segments[0].base)
	return nil
}

// replace replaces old segments with the new ones. kfake must have stopped. A new
// segment is skipped if a client has deleted the topic or the old segments since [cleaner.prepare] ran.
func (c *cleaner) replace(ready []*replacement) error {
	parts, err := readPartitions(c.root)
	if err != nil {
		return err
	}
	for _, r := range ready {
		i := slices.IndexFunc(parts, func(p *partition) bool {
			return p.topic.ID == r.partition.topic.ID && p.number == r.partition.number
		})
		if i < 0 {
			continue
		}
		present := parts[i].segments
		if at := slices.IndexFunc(present, func(s segment) bool { return s.base == r.old[0].base }); at >= 0 {
			r.old = present[at:min(at+len(r.old), len(present))] // the last old segment may have grown
			if err := r.install(); err != nil {
				return err
			}
		}
	}
	return nil
}

// install replaces the old segments. Renaming the new segment is the commit point: if the
// process is killed after the rename, [recoverData] rebuilds the index and removes the
// remaining old segments.
func (r *replacement) install() error {
	root := r.partition.root
	if r.rest >= 0 {
		last := r.old[len(r.old)-1]
		err := appendSegment(root, r.path, func(write func(*batch) error) error {
			end, err := last.scan(r.rest, func(b *batch, _ int64) error { return write(b) })
			if err == nil && (end == r.rest || end < last.size) {
				err = last.damaged(end)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	if err := root.Rename(r.path, r.old[0].path); err != nil {
		return err
	}
	if err := root.Rename(indexOf(r.path), indexOf(r.old[0].path)); err != nil {
		return err
	}
	// A power cut must not keep the removals and lose the rename.
	if err := syncPath(root.Open, r.partition.dir, (*os.File).Sync); err != nil {
		return err
	}
	for _, s := range r.old[1:] {
		if err := s.remove(); err != nil {
			return err
		}
	}
	return updateSnapshot(root, r.partition.dir, r.abortedBelow)
}

func (s segment) damaged(at int64) error {
	return fmt.Errorf("%s is damaged at byte %d: the next start will truncate the file there", s.path, at)
}

// done must be called after each cleaning. It saves the size of each partition, and notes which segments are complete.
func (c *cleaner) done(now time.Time) error {
	c.daily = now.Add(day)
	parts, err := readPartitions(c.root)
	if err != nil {
		return err
	}
	c.sizes, c.sealed = make(map[string]int64), make(map[string]bool)
	for _, p := range parts {
		c.sizes[p.dir] = p.size()
	}
	for _, p := range c.seen {
		for _, s := range p.segments[:max(0, len(p.segments)-1)] {
			c.sealed[p.topic.ID+s.path] = true
		}
	}
	return nil
}

// discard removes new segments that were not used.
func (c *cleaner) discard() {
	_ = c.root.RemoveAll(preparedDir) // if this fails, the next cleaning removes them
}
