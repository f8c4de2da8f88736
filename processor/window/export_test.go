package window

import "fmt"

// Index is the index of a counter's videos. Its methods let a test choose the hashes.
type Index struct{ x index }

func NewIndex() *Index { return &Index{newIndex()} }

// Insert inserts an id that is not in the index.
func (x *Index) Insert(hash uint64, id string) { x.x.insert(hash, &tally{details: &details{id: id}}) }

// Find reports whether an id is in the index.
func (x *Index) Find(hash uint64, id string) bool { return x.x.find(hash, []byte(id)) != nil }

// Remove removes an id that is in the index.
func (x *Index) Remove(hash uint64, id string) { x.x.remove(hash, x.x.find(hash, []byte(id))) }

// Slots returns the number of slots, and how many of them have a tally.
func (x *Index) Slots() (all, used int) {
	for _, s := range x.x.slots {
		if s.t != nil {
			used++
		}
	}
	return len(x.x.slots), used
}

// Deltas returns the unpublished counts of all partitions together. The key of a count
// names the video, the kind, the pane in which the likes happened, and the pane in which they count.
func Deltas(all []*Unpublished) map[string]Count {
	sum := make(map[string]Count)
	for _, u := range all {
		for at, n := range u.deltas {
			sum[fmt.Sprintf("%s %v %d→%d", at.id, at.kind, at.own, at.counts)] = n
		}
	}
	return sum
}

// VideoBytes is the memory that a counter assumes for a video that has details.
const VideoBytes = videoBytes + detailsBytes

// RecountedMemory is like Memory, but adds up the memory of all videos anew.
func (c *Counter) RecountedMemory() int {
	sum := c.videos.byID.grownBy()
	for _, p := range c.videos.packed {
		for _, b := range p.blocks {
			sum += packedOverhead + len(b.last) + cap(b.entries)
		}
	}
	for _, s := range c.videos.byID.slots {
		if s.t == nil {
			continue
		}
		counts := len(s.t.panes(new([2]paneCount)))
		sum += videoBytes + counts*countBytes
		if d := s.t.details; d != nil {
			sum += detailsBytes + len(d.id) + len(d.panes)*wideBytes
		}
	}
	return sum
}

// These bounds are exported for the tests of the encodings.
const (
	MaxSumPanes            = maxSumPanes
	MaxIngestionPartitions = maxIngestionPartitions
)
