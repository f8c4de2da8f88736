package window

import (
	"slices"
	"unsafe"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// chunkMemory is the memory of an applied chunk, kept for reuse by the next one. A chunk may
// take megabytes, and allocating that memory would take longer than filling it.
type chunkMemory struct {
	panes   []ChunkPane // their slices are reused, too
	running []RunningCounts
	last    map[*tally]*Video
	lent    loan.Book // the ids, since those in an earlier array of the field ids are out of reach
	ids     []byte
}

// newChunk returns an empty chunk, which reuses the memory of the last applied chunk.
func (c *Counter) newChunk() *Chunk {
	m := c.spare
	if c.spare = nil; m == nil {
		m = &chunkMemory{last: make(map[*tally]*Video)}
	}
	return &Chunk{Panes: m.panes[:0], Running: m.running[:0], last: m.last, memory: m}
}

// addPane adds a pane to the chunk, with room for the given number of videos.
func (p *Chunk) addPane(number likes.Pane, videos int) *ChunkPane {
	p.Panes = slices.Grow(p.Panes, 1)[:len(p.Panes)+1]
	p.Running = slices.Grow(p.Running, videos)
	pane := &p.Panes[len(p.Panes)-1]
	*pane = ChunkPane{
		Pane: number, Finals: slices.Grow(pane.Finals[:0], videos), Values: slices.Grow(pane.Values[:0], videos),
		own: slices.Grow(pane.own[:0], videos), sent: slices.Grow(pane.sent[:0], videos),
	}
	return pane
}

// sparePanes bounds the number of panes whose memory is kept. Each pane may
// be as large as a whole chunk.
const sparePanes = 2

// recycle empties a chunk except for its position, and keeps its memory for the next one.
func (c *Counter) recycle(p *Chunk) {
	if m := p.memory; m != nil {
		m.lent.End()
		loan.Clear(p.Running)
		for i := range p.Panes {
			loan.Clear(p.Panes[i].Finals)
			loan.Clear(p.Panes[i].Values)
		}
		clear(m.last)
		clear(p.Panes[min(len(p.Panes), sparePanes):])
		m.panes, m.running, m.ids = p.Panes, p.Running, m.ids[:0]
		c.spare = m
	}
	*p = Chunk{Position: p.Position}
}

// keep returns a copy of an id. The copy is valid until the chunk is applied. The original
// ids are scattered over the heap, so each access would be a cache miss. The copies lie next
// to each other in memory, which avoids most misses.
func (m *chunkMemory) keep(id string) string {
	m.ids = append(m.ids, id...) // if append reallocates, earlier copies still point to the old array
	return m.lent.String(unsafe.String(&m.ids[len(m.ids)-len(id)], len(id)))
}
