package counts

import (
	"slices"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// Summary is what is saved beside the rows.
type Summary struct {
	Videos int64 `json:"videos"`
	// Boards holds two rankings for each window length: for the newest window, and for the window before it.
	Boards  [len(likes.Windows)][2]savedRanking `json:"boards"`
	AllTime Top                                 `json:"all_time"`
}

// Save holds the unsaved counts of one moment. The writer may go on changing counts while another goroutine writes
// them: a change leaves the values of a Save alone, and puts a copy in their place.
//
// A Save must end with Written or Failed before the next one begins, and before [Counts.Resume] or [Counts.Clear].
type Save struct {
	Summary Summary

	table  *table
	videos []unsavedVideo
}

// BeginSave returns what a save must write. It is quick if [Counts.ReadAhead] has read the rows.
func (c *Counts) BeginSave() (*Save, error) {
	if err := c.Complete(); err != nil {
		return nil, err
	}
	t := c.values
	s := &Save{Summary: Summary{Videos: t.videos.Load(), AllTime: c.allTime.snapshot()}, table: t, videos: t.unsaved}
	for i := range c.boards {
		for j, r := range [...]Ranking{c.boards[i].newest, c.boards[i].before} {
			s.Summary.Boards[i][j] = savedRanking{r.Start, r.End, slices.Clone(r.Videos), r.more}
		}
	}
	t.unsaved = nil
	t.whole = 0
	t.lastAhead = 0
	t.generation++
	return s, nil
}

// Rows returns the rows of the changed videos. Any goroutine may call it.
func (s *Save) Rows() []kv.Row {
	rows := make([]kv.Row, 0, len(s.videos))
	text := make([]byte, 0, typicalRow*len(s.videos)) // one buffer for all rows is faster than an allocation per row
	for _, v := range s.videos {
		begin := len(text)
		text = append(text, v.id...)
		value := len(text)
		text = v.append(text)
		row := kv.Row{Key: text[begin:value:value]}
		if len(text) > value {
			row.Value = text[value:len(text):len(text)]
		}
		rows = append(rows, row)
	}
	return rows
}

// Written notes that the rows are on the disk, and that no rows of other Counts are. Any goroutine may call it.
//
// The videos stay in memory as copies, while they fit. But in a flood of changes, those that were used only once would
// just push out the popular ones.
func (s *Save) Written() {
	s.table.attached.Store(true)
	flood := len(s.videos) >= kv.MaxUnsaved/2
	for _, v := range s.videos {
		in := s.table.shard(v.hash)
		in.mu.Lock()
		switch {
		case v.replaced:
		case flood && !v.reused:
			in.remove(v.hash, v.id)
		default:
			v.changed = false
			in.copies++
			in.trim(s.table.mostCopies)
		}
		in.mu.Unlock()
	}
}

// Failed leaves the videos to the next save. Only the writer may call it.
func (s *Save) Failed() {
	t := s.table
	for _, v := range s.videos {
		if !v.replaced {
			v.generation = t.generation
			t.unsaved = append(t.unsaved, v)
		}
	}
}

// replace returns a copy of values that belong to a [Save]. The caller holds the shard's lock.
func (v *values) replace() *values {
	next := *v
	next.changed = false
	if v.rare != nil {
		next.rare = new(*v.rare)
	}
	v.replaced = true
	return &next
}
