package window

import (
	"cmp"
	"iter"
	"slices"
)

// sums holds the likes and unlikes of one commit, with one sum for each video and pane that has any. Its memory
// depends only on the number of sums, not on how they are spread over videos and panes.
type sums struct {
	list  []sum      // in the order in which they were created
	panes []paneSums // likewise
}

// sum holds the likes and the unlikes of one video in one pane. It cannot overflow in practice, because an overflow
// would take 2⁴⁴ records in one commit.
type sum struct {
	likes, unlikes uint64
	id             idPlace
	to             int32 // repartition partition
	pane           int32 // index in sums.panes
	earlier        int32 // index of the video's previous sum, or noSum
}

const noSum = -1

// paneSums locates the sums of a pane and kind: they are all in list[from:end]. If likes
// are out of order, that range also has sums of other panes.
type paneSums struct {
	section
	from, end int32
}

// pane returns the index of a pane and kind, which it adds if they are new.
func (s *sums) pane(at section) int32 {
	i := slices.IndexFunc(s.panes, func(p paneSums) bool { return p.section == at })
	if i < 0 {
		i = len(s.panes)
		s.panes = append(s.panes, paneSums{at, int32(len(s.list)), int32(len(s.list))})
	}
	return int32(i)
}

// of returns the sum of a video in the pane with the given index. It adds the sum if it is new. The result
// is valid until the next call.
func (s *sums) of(v *knownVideo, pane int32) *sum {
	// An index from an earlier commit is beyond the list, or points to a sum of another video. So the
	// videos need not be visited when the sums are reset.
	newest := v.sum
	if int(newest) >= len(s.list) || s.list[newest].id != v.id {
		newest = noSum
	}
	p := &s.panes[pane]
	for i := newest; i >= p.from; i = s.list[i].earlier {
		if s.list[i].pane == pane {
			return &s.list[i]
		}
	}
	v.sum = int32(len(s.list))
	s.list = append(withRoom(s.list, 1), sum{id: v.id, to: v.to, pane: pane, earlier: newest})
	p.end = v.sum + 1
	return &s.list[v.sum]
}

// all returns all sums with their panes, in ascending order of the panes.
func (s *sums) all() iter.Seq2[section, *sum] {
	return func(yield func(section, *sum) bool) {
		byPane := func(a, b paneSums) int { return cmp.Or(cmp.Compare(a.pane, b.pane), cmp.Compare(a.kind, b.kind)) }
		for _, p := range slices.SortedFunc(slices.Values(s.panes), byPane) {
			for i := p.from; i < p.end; i++ {
				if t := &s.list[i]; s.panes[t.pane].section == p.section && !yield(p.section, t) {
					return
				}
			}
		}
	}
}

// reset drops all sums, and keeps their memory.
func (s *sums) reset() { s.list, s.panes = s.list[:0], s.panes[:0] }
