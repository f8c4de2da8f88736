package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
	"github.com/bits-and-blooms/bloom/v3"
)

// cache holds the rows of a history, and knows their sizes. With a disk, only those that have changed since the last
// save are in memory. It has no lock, and treats each row alone: keeping sums in step is the job of the [summer].
type cache struct {
	scale
	usage
	disk           kv.Store // nil: everything stays in memory
	keepsSiteHours bool
	version        *atomic.Uint64 // grows with each change

	periods map[period]*videoRows
	unsaved int           // rows in memory
	dropped [levels]int64 // windows that begin before this instant were dropped; in ms
}

// videoRows are the rows of all videos in a period.
type videoRows struct {
	size     int // estimated bytes of these rows, including those in the store
	inMemory map[likes.VideoID][]byte
	roomy    bool   // inMemory has kept its room through the last save
	version  uint64 // that of the cache, at the last change of these rows
	// lastID is an upper bound of the ids that have a row, so a greater id needs no lookup in the store. A backfill
	// adds videos in ascending order, which spares it most reads.
	lastID likes.VideoID
	ids    *bloom.BloomFilter // of the videos that have a row; nil until [cache.periodsWith] has made it
	// site is the row of the [Site], once it has changed. It outlasts saves, since each change of a video needs it.
	site []byte
}

// replace replaces the row 'before' of a video.
func (c *cache) replace(p period, id likes.VideoID, before, after []byte) {
	if len(after) == 0 {
		after = nil // only nil deletes a row from the store
	}
	r := c.periods[p]
	if r == nil {
		r = &videoRows{inMemory: make(map[likes.VideoID][]byte)}
		c.periods[p] = r
	}
	r.version = c.version.Add(1)
	r.lastID = max(r.lastID, id)
	if len(before) == 0 {
		// The video is new in this period, so the Bloom filter lacks it. The next erasure makes a new one.
		r.ids = nil
	}
	c.unsaved -= len(r.inMemory)
	r.inMemory[id] = after
	c.unsaved += len(r.inMemory)
	if id == Site {
		r.site = after
	}
	if len(after) == 0 && c.disk == nil {
		delete(r.inMemory, id)
	}
	if !c.outlasts(p, id) {
		c.resize(p, r, r.size+rowSize(id, after)-rowSize(id, before))
	}
}

// row returns the row of a video, or nothing if it has none.
func (c *cache) row(p period, id likes.VideoID) ([]byte, error) {
	if row, known := c.known(p, id); known {
		return row, nil
	}
	return c.disk.Get(p.key(id))
}

// nextRow is like [cache.row], for videos that come sorted by id, as final counts do.
func (c *cache) nextRow(p period, id likes.VideoID) ([]byte, error) {
	if row, known := c.known(p, id); known {
		return row, nil
	}
	return c.disk.GetNext(p.key(id))
}

// known returns the row of a video from memory. It reports false if the row has to be
// looked up in the store.
func (c *cache) known(p period, id likes.VideoID) ([]byte, bool) {
	r := c.periods[p]
	if r == nil || id > r.lastID || c.isDropped(p, id) {
		return nil, true
	}
	if id == Site && r.site != nil {
		return r.site, true
	}
	row, is := r.inMemory[id]
	return row, is || c.disk == nil
}

// markSaved drops all rows from memory, since the disk has them.
func (c *cache) markSaved() {
	for _, r := range c.periods {
		// During a large window, the map would only grow again. It is freed by the first save that finds it unused.
		if len(r.inMemory) > 0 {
			clear(r.inMemory)
			r.roomy = true
		} else if r.roomy {
			r.inMemory = make(map[likes.VideoID][]byte)
			r.roomy = false
		}
	}
	c.unsaved = 0
}

// isDropped reports whether a video's row in a period was dropped. The period itself may still be listed, because its
// row of the [Site] outlasts the others.
func (c *cache) isDropped(p period, id likes.VideoID) bool {
	return c.end(p) <= c.dropped[p.level] && !c.outlasts(p, id)
}

// outlasts reports whether a row stays when its period is dropped. Such a row does not count toward the size. This
// holds for the hours of the [Site] in a history that keeps all days. They are tiny, and the site's days in zones other
// than UTC are summed from them.
func (c *cache) outlasts(p period, id likes.VideoID) bool {
	return id == Site && p.level == hours && c.keepsSiteHours
}

// unsavedRows returns a copy of the map of a period's rows in memory, or nil if there is no such period. With the copy,
// a caller can scan the period after it has released the lock.
func (c *cache) unsavedRows(p period) map[likes.VideoID][]byte { return c.unsavedWithPrefix(p, "") }

// unsavedWithPrefix is like [cache.unsavedRows], for the ids with a prefix.
func (c *cache) unsavedWithPrefix(p period, prefix string) map[likes.VideoID][]byte {
	r := c.periods[p]
	if r == nil || c.isDropped(p, anyVideo) {
		return nil
	}
	if prefix == "" {
		return maps.Clone(r.inMemory)
	}
	rows := make(map[likes.VideoID][]byte)
	for id, row := range r.inMemory {
		if strings.HasPrefix(string(id), prefix) {
			rows[id] = row
		}
	}
	return rows
}

// scan calls the function 'use' with each video's row in a period, given the result of [cache.unsavedRows]. A row
// is valid only during the call.
func (c *cache) scan(p period, unsaved map[likes.VideoID][]byte, use func(likes.VideoID, []byte)) error {
	return c.scanWithPrefix(p, "", unsaved, use)
}

// scanWithPrefix is like [cache.scan], given the result of [cache.unsavedWithPrefix].
func (c *cache) scanWithPrefix(
	p period, prefix string, unsaved map[likes.VideoID][]byte, use func(likes.VideoID, []byte),
) error {
	for id, row := range unsaved {
		if len(row) > 0 && id != Site {
			use(id, row)
		}
	}
	if unsaved == nil || c.disk == nil {
		return nil
	}
	return c.scanSaved(p, prefix, func(id likes.VideoID, row []byte) {
		if _, newer := unsaved[id]; !newer {
			use(id, row)
		}
	})
}

// scanSaved calls the function 'use' with each row that the store has of a period, for the ids with a prefix.
func (c *cache) scanSaved(p period, prefix string, use func(likes.VideoID, []byte)) error {
	head := p.prefix()
	begin := slices.Concat(head, []byte(prefix))
	return c.disk.Scan(begin, kv.EndOfPrefix(begin), func(key, row []byte) {
		use(likes.VideoID(key[len(head):]), row)
	})
}

// scanInOrder is like [cache.scan], for the ids with a prefix, in their order. It may also pass empty rows, and it
// changes 'unsaved'. It merges the store's rows with the unsaved ones as they come.
func (c *cache) scanInOrder(
	p period, prefix string, unsaved map[likes.VideoID][]byte, use func(likes.VideoID, []byte),
) error {
	if unsaved == nil {
		return nil
	}
	delete(unsaved, Site)
	ids := slices.Sorted(maps.Keys(unsaved))
	var err error
	if c.disk != nil {
		err = c.scanSaved(p, prefix, func(id likes.VideoID, row []byte) {
			for ; len(ids) > 0 && ids[0] <= id; ids = ids[1:] {
				use(ids[0], unsaved[ids[0]])
			}
			if _, newer := unsaved[id]; !newer {
				use(id, row)
			}
		})
	}
	for _, id := range ids {
		use(id, unsaved[id])
	}
	return err
}

// resize sets the size of a period's rows.
func (c *cache) resize(p period, r *videoRows, size int) {
	// The size in an old state may not include the row of the Site, so subtracting that row can give less
	// than zero.
	size = max(size, 0)
	c.sizes[p.level] += size - r.size
	c.counts[p.level] += min(size, 1) - min(r.size, 1) // changes only if the period becomes empty, or stops being so
	r.size = size
}

// periodsOf returns the periods of a level that have rows, oldest first.
func (c *cache) periodsOf(level int) []period {
	var all []period
	for p, r := range c.periods {
		if p.level == level && r.size > 0 {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b period) int { return cmp.Compare(a.number, b.number) })
	return all
}

// drop forgets the rows of a period, except one that outlasts them.
func (c *cache) drop(p period, r *videoRows) {
	c.resize(p, r, 0)
	c.unsaved -= len(r.inMemory)
	maps.DeleteFunc(r.inMemory, func(id likes.VideoID, _ []byte) bool { return !c.outlasts(p, id) })
	c.unsaved += len(r.inMemory)
	if !c.outlasts(p, Site) {
		delete(c.periods, p)
	}
}

// halve drops the older half of the windows that a period has, and at least one. It has to rewrite each row.
func (c *cache) halve(p period) error {
	rows := make(map[likes.VideoID][]byte)
	first, last := byte(perPeriod-1), byte(0)
	err := c.scan(p, c.unsavedRows(p), func(id likes.VideoID, row []byte) {
		rows[id] = slices.Clone(row)
		eachCount(row, p.level, func(i byte, _ closedCount) { first, last = min(first, i), max(last, i) })
	})
	if err != nil {
		return err
	}
	keep := (first+last)/2 + 1
	if len(rows) == 0 {
		keep = perPeriod // the period's size is wrong; dropping it whole corrects that
	}
	if !c.outlasts(p, Site) {
		if rows[Site], err = c.row(p, Site); err != nil {
			return err
		}
	}
	for id, row := range rows {
		if after := keepFrom(row, p.level, keep); len(after) < len(row) {
			c.replace(p, id, row, slices.Clone(after))
		}
	}
	c.dropped[p.level] = max(c.dropped[p.level], (p.number*perPeriod+int64(keep))*c.length(p.level))
	return nil
}

// dropOldest drops the oldest period of a level, which is cheap, because no row is read. If the level has only one or
// two periods, that would leave little or nothing, so it drops only half of the period. Halving loads all the period's
// rows, so one of more than mostHalved bytes is dropped whole in any case.
func (c *cache) dropOldest(level, mostHalved int) error {
	all := c.periodsOf(level)
	oldest := all[0]
	if len(all) > 2 || c.periods[oldest].size > mostHalved {
		c.dropped[level] = max(c.dropped[level], c.end(oldest))
	} else if err := c.halve(oldest); err != nil {
		return err
	}
	c.dropBefore(level, c.dropped[level])
	return nil
}

// dropBefore gives up the windows of a level that begin before an instant, in ms.
func (c *cache) dropBefore(level int, until int64) {
	c.dropped[level] = max(c.dropped[level], until)
	for p, r := range c.periods {
		if p.level == level && c.end(p) <= c.dropped[level] {
			c.drop(p, r)
		}
	}
}
