package window

import (
	"bytes"
	"unsafe"

	"distributed-counter/likes"
)

// merge iterates over videos in the order of their ids. It visits the videos of the pane that is being published.
// If longer windows end with this pane, it also visits the videos of their earlier panes. The videos of each pane
// form a sorted range, and up to ten ranges are merged.
type merge struct {
	c         *Counter
	chunk     *Chunk
	published Table
	pane      likes.Pane

	id    string
	total int64  // the current video's total, taken from the newest range that has the video; 0 if none has it
	own   *tally // the current video's tally if the video has likes in the pane that is being published

	ranges []earlierPane // in ascending order of panes
	hits   []int         // the ranges that have the current video
	counts [likes.LongestWindow]Count

	videos []*tally // the videos of the pane being published that have not been visited yet
	states []*Video // the published states of videos[:len(states)], which are looked up together
	failed error
}

// earlierPane iterates over the counts of a pane that is published, or planned in the
// same chunk.
type earlierPane struct {
	pane likes.Pane
	rows Rows
	row  Row
	ok   bool
}

// lookup is the number of videos that are looked up in the table at once. The number is small enough that the
// tallies of these videos stay in the CPU's cache until the videos are published.
const lookup = 256

func (c *Counter) newMerge(chunk *Chunk, published Table, p likes.Pane, after string) *merge {
	m := &merge{c: c, chunk: chunk, published: published, pane: p}
	for q := longestEnding(p); q < p; q++ {
		rows := c.rows(chunk, published, q, after)
		if rows.Next() {
			m.ranges = append(m.ranges, earlierPane{pane: q, rows: rows, row: rows.Row(), ok: true})
		} else if err := rows.Close(); err != nil && m.failed == nil {
			m.failed = err
		}
	}
	if own := c.panes.find(p); own != nil {
		m.videos = own.ordered()
	}
	return m
}

// next advances to the next video. It reports false at the end or after
// an error. [merge.close] returns that error.
func (m *merge) next() bool {
	m.step()
	var least []byte
	m.hits = m.hits[:0]
	for i := range m.ranges {
		r := &m.ranges[i]
		if !r.ok {
			continue
		}
		switch c := bytes.Compare(r.row.ID, least); {
		case len(m.hits) == 0 || c < 0:
			least = r.row.ID
			m.hits = append(m.hits[:0], i)
		case c == 0:
			m.hits = append(m.hits, i)
		}
	}
	m.own = nil
	if len(m.videos) > 0 {
		switch t := m.videos[0]; {
		case len(m.hits) == 0 || t.id() < string(least):
			m.hits = m.hits[:0]
			m.own = t
		case t.id() == string(least):
			m.own = t
		}
	}
	if m.failed != nil || m.own == nil && len(m.hits) == 0 {
		return false
	}
	return m.load(least)
}

// load sets the fields of the current video, which [merge.next] has found. It reports whether it succeeded.
func (m *merge) load(id []byte) bool {
	m.counts, m.total = [likes.LongestWindow]Count{}, 0
	for _, i := range m.hits {
		r := &m.ranges[i]
		m.counts[slot(r.pane)] = r.row.Count
		m.total = r.row.Total
	}
	if m.own == nil {
		m.id = m.chunk.memory.keep(unsafe.String(&id[0], len(id)))
		return true
	}
	if len(m.states) == 0 {
		m.states, m.failed = m.c.lookUp(m.published, m.videos[:min(lookup, len(m.videos))])
		if m.failed != nil {
			return false
		}
	}
	m.id = m.chunk.memory.keep(m.own.id())
	m.counts[slot(m.pane)] = m.own.in(m.pane)
	return true
}

// step moves past the current video.
func (m *merge) step() {
	if m.own != nil {
		m.videos, m.states = m.videos[1:], m.states[1:]
	}
	for _, i := range m.hits {
		r := &m.ranges[i]
		if r.ok = r.rows.Next(); r.ok {
			r.row = r.rows.Row()
		}
	}
}

// sum returns the current video's count over a range of panes. The range begins
// with the argument first, and ends with the pane that is being published.
func (m *merge) sum(first likes.Pane) Count {
	var c Count
	for q := first; q <= m.pane; q++ {
		c.add(m.counts[slot(q)])
	}
	return c
}

func (m *merge) close() error {
	for i := range m.ranges {
		if err := m.ranges[i].rows.Close(); err != nil && m.failed == nil {
			m.failed = err
		}
	}
	return m.failed
}

// rows returns the counts of a pane that is published, or planned in the given chunk.
func (c *Counter) rows(chunk *Chunk, published Table, p likes.Pane, after string) Rows {
	i := len(chunk.Panes) - 1
	for i >= 0 && chunk.Panes[i].Pane > p {
		i--
	}
	if i < 0 || chunk.Panes[i].Pane != p {
		return published.Pane(p, after)
	}
	planned := &plannedRows{pane: p, values: chunk.Panes[i].Values}
	if c.pos.after(p) != "" {
		planned.before = published.Pane(p, after)
	}
	return planned
}

// plannedRows iterates over the counts of a pane that is planned in a chunk, as if it
// were published.
type plannedRows struct {
	before Rows // the pane's first videos, if an earlier chunk has published them; nil once they are read
	pane   likes.Pane
	values []Value
	id     []byte
	row    Row
	failed error
}

func (r *plannedRows) Next() bool {
	if r.before != nil {
		if r.before.Next() {
			r.row = r.before.Row()
			return true
		}
		r.failed, r.before = r.before.Close(), nil
	}
	for len(r.values) > 0 && r.values[0].Video.At(r.pane) == (Count{}) {
		r.values = r.values[1:]
	}
	if r.failed != nil || len(r.values) == 0 {
		return false
	}
	v := &r.values[0]
	r.values = r.values[1:]
	r.id = append(r.id[:0], v.ID...)
	r.row = Row{ID: r.id, Count: v.Video.At(r.pane), Total: v.Video.Total()}
	return true
}

func (r *plannedRows) Row() Row { return r.row }

func (r *plannedRows) Close() error {
	if r.before != nil {
		r.failed, r.before = r.before.Close(), nil
	}
	return r.failed
}
