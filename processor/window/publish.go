// This file closes windows. Once a pane is due, Counter.Plan lists the final counts of the windows that end with it,
// and the videos' new state, in chunks that each fit into one transaction. The counter changes only when Apply reports
// a chunk as committed, so it is never ahead of Kafka. doc.go shows the loop that calls both.

package window

import (
	"fmt"
	"strings"

	"distributed-counter/likes"
)

// Chunk is what one transaction of a publication writes. It is written completely or not at all.
// Panes that are due at the same time share one chunk if they fit. A large pane
// takes several chunks. A chunk is a plan: the counter does not change until Apply.
// After Apply, only the chunk's position may be used, since later chunks reuse the chunk's memory.
type Chunk struct {
	// Panes has one entry for each pane that the chunk publishes, in ascending order. It is empty if
	// the chunk contains only a position.
	Panes []ChunkPane
	// Running holds running counts for those videos in Panes that got likes or unlikes
	// since their running counts were last sent. Each video appears at most once. One that has likes in a
	// due pane of a later chunk is left to that chunk.
	Running []RunningCounts
	// Position is written last.
	Position Position

	endsPart bool // true if the counter holds only a [part] of the videos and can plan no chunk after this one
	records  int  // number of records, not counting the position
	// last maps a video to its newest state in Panes. The map has only
	// the videos that also have likes in a later due pane.
	last   map[*tally]*Video
	memory *chunkMemory
}

// ChunkPane is what a chunk publishes of one pane.
type ChunkPane struct {
	Pane likes.Pane
	// Finals are the final counts of the windows that end with the pane. They are sorted by video in byte order, and
	// then from the shortest window to the longest. A final count is left out if [Position.Written] covers it.
	Finals []Final
	// Values are the published states of the videos that have likes in the pane, sorted by video
	// in byte order. They are written to the changelog and to the store. Each state is as of the
	// end of the pane. A later pane of the chunk may have a newer state of the same video. If none of a video's
	// likes in the pane counts in windows, its state has no count in the pane.
	Values []Value

	own  []*tally // the tallies of Values
	sent []uint16 // for each of Values, how many of the video's likes Chunk.Running reports for the first time
}

// Final is the final count of one video in the window likes.Windows[Window]
// that ends with the pane of its [ChunkPane].
type Final struct {
	ID     string
	Window int
	Count  Count
	Total  int64 // lifetime total, likes minus unlikes, as of the end of the window
}

// Value is the published state of a video.
type Value struct {
	ID    string
	Video Video
}

// Records returns the number of records in the chunk.
func (p *Chunk) Records() int { return p.records + 1 }

// Plan returns the next chunk to publish, or nil if no pane is due. The chunk has the due panes in
// ascending order, and the videos of each pane in byte order. It ends after about limit records,
// but has at least one video. If no due pane has anything to publish, the chunk contains only a
// position.
//
// The argument published is the task's store. It must be up to date with the counter's position, and not ahead of it.
//
// All records of one video in one pane are in the same chunk.
func (c *Counter) Plan(published Table, limit int) (*Chunk, error) {
	if !c.Due() {
		return nil, nil
	}
	chunk := c.newChunk()
	chunk.Position = Position{Identity: c.pos.Identity, Running: c.pos.Running, Imports: c.pos.Imports}
	from := c.pos.Published
	for {
		number, ok, err := c.firstDue(chunk, published, from)
		if err != nil {
			return nil, fmt.Errorf("plan publication: %w", err)
		}
		if !ok {
			c.setPosition(chunk, c.progress.Frontier, "")
			return chunk, nil
		}
		if c.part.lacks(number) {
			c.setPosition(chunk, number, "")
			return chunk, nil
		}
		done, err := c.planPane(chunk, published, number, limit)
		if err != nil {
			return nil, fmt.Errorf("plan publication of pane %d: %w", number, err)
		}
		if done {
			return chunk, nil
		}
		from = number + 1
	}
}

// planPane adds a pane to the chunk. It reports whether the chunk is complete. If so,
// it has also set the chunk's position.
func (c *Counter) planPane(chunk *Chunk, published Table, number likes.Pane, limit int) (done bool, err error) {
	end := "" // the last id of the counter's [part]; "" means no end
	if c.panes.find(number) != nil {
		end = c.part.last
	}
	last, more, err := c.fill(chunk, published, number, limit, end)
	switch {
	case err != nil:
		return false, err
	case more:
		c.setPosition(chunk, number, last)
	case end != "":
		chunk.endsPart = true
		c.setPosition(chunk, number, end)
	case c.part.limited || number+1 == c.progress.Frontier || chunk.Records() > limit:
		// If a partial counter began at a cursor, it lacks the videos up to that cursor. The next pane may have likes
		// of these videos, so this counter cannot publish that pane.
		chunk.endsPart = c.part.after != ""
		c.setPosition(chunk, number+1, "")
	default:
		return false, nil
	}
	return true, nil
}

func (c *Counter) setPosition(chunk *Chunk, published likes.Pane, cursor string) {
	pos := &chunk.Position
	pos.Published, pos.Cursor = published, strings.Clone(cursor)
	pos.Replay, pos.At = c.replayFrom(published)
	if c.part.cut {
		pos.Running = TopicID{}
		chunk.endsPart = chunk.endsPart || c.part.lacks(published)
	}
	for i, last := range c.pos.Written {
		if !pos.covers(last.Pane, []byte(last.Video)) {
			pos.Written[i] = last
		}
	}
}

// firstDue returns the first pane with something to publish, between a given pane and the
// frontier. Such a pane has likes of its own, or is the last pane of a window whose earlier panes have likes.
// firstDue skips any number of empty panes in one step. All panes before the given one must be published, or
// planned in the given chunk.
func (c *Counter) firstDue(chunk *Chunk, published Table, from likes.Pane) (likes.Pane, bool, error) {
	open := c.panes.byNumber[c.panes.search(from):]
	p := from
	if p == likes.Never {
		if len(open) == 0 {
			return 0, false, nil
		}
		p = open[0].number
	}
	if c.pos.after(p) != "" {
		return p, true, nil // the rest of a pane that is partly published
	}
	for last := from + likes.LongestWindow; p < c.progress.Frontier; p++ {
		if len(open) > 0 && open[0].number == p {
			return p, true, nil
		}
		if from != likes.Never && p < last {
			filled, err := c.windowFilled(chunk, published, p)
			if filled || err != nil {
				return p, true, err
			}
			continue
		}
		// The windows that end here contain no published pane, so skip to the next open pane.
		if len(open) == 0 || open[0].number >= c.progress.Frontier {
			return 0, false, nil
		}
		p = open[0].number - 1
	}
	return 0, false, nil
}

// windowFilled reports whether any window that ends with pane p has
// likes. The pane p itself must have no likes.
func (c *Counter) windowFilled(chunk *Chunk, published Table, p likes.Pane) (bool, error) {
	for q := longestEnding(p); q < p; q++ {
		rows := c.rows(chunk, published, q, "")
		filled := rows.Next()
		if err := rows.Close(); err != nil {
			return false, err
		}
		if filled {
			return true, nil
		}
	}
	return false, nil
}

// longestEnding returns the first pane of the longest window that ends with p.
func longestEnding(p likes.Pane) likes.Pane {
	first := p
	for _, w := range likes.Windows {
		if w.EndsWith(p) {
			first = w.First(p)
		}
	}
	return first
}

// fill adds videos of a pane to the chunk until the chunk has about limit records. If the
// argument end is not "", fill adds no video whose id is greater than end. It returns the
// last video that it added, and whether more videos remain.
func (c *Counter) fill(
	chunk *Chunk, published Table, number likes.Pane, limit int, end string,
) (last string, more bool, err error) {
	most := limit/2 + 1 // of the pane's own videos: each takes two records or more, its state and a count
	packed := ""        // the first video that the merge lacks
	if own := c.panes.find(number); own != nil {
		packed = c.unpackFirst(own, most)
	}
	m := c.newMerge(chunk, published, number, c.pos.after(number))
	defer func() {
		if e := m.close(); err == nil {
			err = e
		}
	}()
	p := chunk.addPane(number, min(len(m.videos), most))
	for m.next() && (end == "" || m.id <= end) && (packed == "" || m.id < packed) {
		if last != "" && chunk.Records() > limit {
			return last, true, nil
		}
		last = m.id
		total := m.total
		if m.own != nil {
			if total, err = c.publishOwn(chunk, p, m); err != nil {
				return "", false, err
			}
		}
		for i, w := range likes.Windows {
			if !w.EndsWith(number) || c.pos.Written[i].covers(number, m.id) {
				continue
			}
			if count := m.sum(w.First(number)); count != (Count{}) {
				p.Finals = append(p.Finals, Final{ID: m.id, Window: i, Count: count, Total: total})
				chunk.records++
			}
		}
	}
	return last, packed != "", nil
}

// publishOwn adds the merge's current video to the chunk, and returns the total for its final counts. The video must
// have likes in the pane p, of any kind.
func (c *Counter) publishOwn(chunk *Chunk, p *ChunkPane, m *merge) (int64, error) {
	var buffer [2]paneCount
	id, t := m.id, m.own
	open := t.panes(&buffer)
	at, _ := open.search(p.Pane)
	video, count, next := *m.states[0], open[at].Count, open[at+1:]
	if at > 0 { // the chunk has an earlier pane of the video
		video = *chunk.last[t]
	}
	if !video.fits(count) {
		return 0, fmt.Errorf("video %q has %d likes and %d unlikes: adding %d likes and %d unlikes would overflow",
			id, video.Likes, video.Unlikes, count.Likes, count.Unlikes)
	}
	video.publish(p.Pane, count, open[at].shift)
	// Of several due panes, only the video's last one needs running counts. Nothing has to be stored for that: after a
	// crash, the replay finds its likes again. A partial counter sends no other running counts, so it must not wait.
	again := len(next) > 0 && next[0].pane < c.progress.Frontier
	sent := uint16(0)
	if t.unsent > 0 && (!again || c.Partial()) {
		sent = min(t.unsent, maxUnsent-1)
		chunk.Running = append(chunk.Running, c.running(id, &video, next))
		chunk.records++
	}
	p.Values = append(p.Values, Value{id, video})
	p.own = append(p.own, t)
	p.sent = append(p.sent, sent)
	chunk.records++
	if again {
		chunk.last[t] = &p.Values[len(p.Values)-1].Video
	}
	if count == (Count{}) {
		return m.total, nil // a longer window has the total of its last pane with a count
	}
	return video.Total(), nil
}

// after returns the last video whose count in a pane is published, if the pane is
// published only in part. Otherwise it returns "".
func (p *Position) after(pane likes.Pane) string {
	if p.Published == pane {
		return p.Cursor
	}
	return ""
}
