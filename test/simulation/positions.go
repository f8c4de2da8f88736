package simulation

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
)

// position holds the fields that the judge reads from a position record of the changelog: how far the panes
// are published, and the replay offset. A replay of the repartition topic has to begin at that offset.
type position struct {
	published int64  // all panes before it are published
	cursor    string // the last published video of the pane that is being published; "" if none
	replay    int64
}

// decodePosition parses the beginning of a position: version, group, pane
// length, two topic ids, published pane, cursor, replay offset.
func decodePosition(b []byte) (p position, err error) {
	defer func() {
		if recover() != nil {
			err = errShort
		}
	}()
	uvarint := func() int {
		v, n := binary.Uvarint(b)
		b = b[n:]
		return int(v)
	}
	text := func() string {
		n := uvarint()
		s := string(b[:n])
		b = b[n:]
		return s
	}
	b = b[1:]
	text() // the group
	uvarint()
	b = b[16+16:]
	published, n := binary.Varint(b)
	b = b[n:]
	p.published = published
	p.cursor = text()
	p.replay = int64(uvarint())
	return p, nil
}

// positions compares every committed position with the repartition topic.
// Neither the published pane nor the replay offset may decrease. All likes before the replay
// offset must be published, because the records before that offset may be deleted.
func (j *judge) positions() {
	for _, partition := range j.snapshot.partitions(j.w.topics.Changelog) {
		likeOffsets := j.oracle.likeOffsets[partition]
		last := position{published: math.MinInt64}
		for _, r := range j.snapshot.read(topicPartition{j.w.topics.Changelog, partition}) {
			if string(r.Key) != "\x00p" || isStrangers(r) {
				continue
			}
			p, err := decodePosition(r.Value)
			switch {
			case err != nil:
				j.addViolation("cannot decode the position %x in the changelog: %v", r.Value, err)
				continue
			case p.replay < last.replay:
				j.addViolation("the replay offset of partition %d goes back from %d to %d", partition, last.replay, p.replay)
			case p.published < last.published || p.published == last.published && p.cursor < last.cursor:
				j.addViolation("the position of partition %d goes back from %+v to %+v", partition, last, p)
			}
			if first, ok := likeOffsets.firstAfter(p); ok && first < p.replay {
				j.addViolation("the replay offset of partition %d is %d, but the like at the earlier offset %d is not published; the position is %+v", partition, p.replay, first, p)
			}
			if p.cursor != "" {
				j.w.counters.add("publications in chunks")
			}
			last = p
		}
	}
}

// likeOffsets holds the offset of the first like of each video in each pane.
type likeOffsets struct {
	of     map[int64]map[string]int64 // by the pane in which the like counts, and by video
	panes  []int64                    // ascending
	firsts []int64                    // firsts[i] is the lowest offset of a like in panes[i] or in a later pane
}

func (p *likeOffsets) add(pane int64, video string, offset int64) {
	if p.of == nil {
		p.of = make(map[int64]map[string]int64)
	}
	if p.of[pane] == nil {
		p.of[pane] = make(map[string]int64)
	}
	if _, ok := p.of[pane][video]; !ok {
		p.of[pane][video] = offset
	}
}

// firstAfter returns the offset of the first like that is still unpublished at the given
// position. It returns false if all likes are published.
func (p *likeOffsets) firstAfter(at position) (int64, bool) {
	if p == nil || len(p.of) == 0 {
		return 0, false
	}
	if p.panes == nil {
		p.index()
	}
	first := int64(math.MaxInt64)
	i, found := slices.BinarySearchFunc(p.panes, at.published, cmp.Compare[int64])
	if found {
		for video, offset := range p.of[at.published] {
			if video > at.cursor {
				first = min(first, offset)
			}
		}
		i++
	}
	if i < len(p.panes) {
		first = min(first, p.firsts[i])
	}
	return first, first < math.MaxInt64
}

func (p *likeOffsets) index() {
	for pane := range p.of {
		p.panes = append(p.panes, pane)
	}
	slices.Sort(p.panes)
	p.firsts = make([]int64, len(p.panes))
	first := int64(math.MaxInt64)
	for i := len(p.panes) - 1; i >= 0; i-- {
		for _, offset := range p.of[p.panes[i]] {
			first = min(first, offset)
		}
		p.firsts[i] = first
	}
}
