package ledger

import "distributed-counter/internal/format/pairs"

// table has the rows that the next transaction has read or changed. Rows are named by their index, which a caller
// gets first, and may use once load has read all new rows in one lookup.
type table struct {
	committed Rows
	rows      []pairs.Row
	links     []link // beside rows
	loaded    int    // how many rows have been read
	tallies   map[string]int32
	pairs     map[pairKey]int32
}

type link struct {
	tally   int32
	next    int32 // the viewer's next pair, in a list that begins at the tally and ends with noRow
	changed bool
}

type pairKey struct {
	tally int32
	video string
}

func newTable(committed Rows) table {
	return table{committed: committed, tallies: make(map[string]int32), pairs: make(map[pairKey]int32)}
}

func (t *table) tally(viewer string) int32 {
	i, ok := t.tallies[viewer]
	if !ok {
		i = int32(len(t.rows))
		t.tallies[viewer] = i
		t.rows, t.links = append(t.rows, pairs.Row{Viewer: viewer}), append(t.links, link{tally: i, next: noRow})
	}
	return i
}

func (t *table) pair(viewer, video string) int32 {
	tally := t.tally(viewer)
	i, ok := t.pairs[pairKey{tally, video}]
	if !ok {
		i = int32(len(t.rows))
		t.pairs[pairKey{tally, video}] = i
		t.rows = append(t.rows, pairs.Row{Viewer: viewer, Video: video})
		t.links = append(t.links, link{tally: tally, next: t.links[tally].next})
		t.links[tally].next = i
	}
	return i
}

func (t *table) load() error {
	fresh := t.rows[t.loaded:]
	if t.loaded = len(t.rows); len(fresh) == 0 {
		return nil
	}
	return t.committed.Lookup(fresh)
}

// loadPairs loads some pairs and their tallies, and returns the indexes of the pairs.
func (t *table) loadPairs(rows []pairs.Row) ([]int32, error) {
	places := make([]int32, len(rows))
	for i, r := range rows {
		places[i] = t.pair(r.Viewer, r.Video)
	}
	return places, t.load()
}

// likesOf passes on the likes that a viewer has now. First come those after a video that only the store has, in its
// order, until see returns false. Then come all that the table holds, in any order.
func (t *table) likesOf(tally int32, after string, see func(r pairs.Row, held bool) bool) error {
	err := t.committed.Likes(t.rows[tally].Viewer, after, func(r pairs.Row) bool {
		_, held := t.pairs[pairKey{tally, r.Video}]
		return held || see(r, false)
	})
	for i := t.links[tally].next; i != noRow; i = t.links[i].next {
		if t.rows[i].Exists {
			see(t.rows[i], true)
		}
	}
	return err
}

// tallyOf returns the tally of a pair's viewer. Like that of change, the result is valid until a row is added.
func (t *table) tallyOf(row int32) *pairs.Row { return &t.rows[t.links[row].tally] }

func (t *table) change(row int32) *pairs.Row {
	t.links[row].changed = true
	return &t.rows[row]
}

func (t *table) changed(to []pairs.Row) []pairs.Row {
	for i, l := range t.links {
		if l.changed {
			to = append(to, t.rows[i])
		}
	}
	return to
}

func (t *table) reset() {
	t.rows, t.links, t.loaded = t.rows[:0], t.links[:0], 0
	clear(t.tallies)
	clear(t.pairs)
}
