package feed

import (
	"hash/maphash"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// erasures remembers the videos that an operator has erased, so that the feed can ignore their old
// final counts. Kafka keeps these counts for a while, and the feed reads each partition at its own
// pace. So the feed may read a final count after the tombstone that has erased that count.
// There is one entry for each erased video, under a hash of the id.
type erasures struct {
	seed  maphash.Seed
	mu    sync.RWMutex // guards the map 'until'
	until map[uint64]time.Time
}

func (e *erasures) add(id likes.VideoID, until time.Time) {
	video := maphash.String(e.seed, string(id))
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.until == nil {
		e.until = make(map[uint64]time.Time)
	}
	if until.After(e.until[video]) {
		e.until[video] = until
	}
}

// erased reports whether the feed has already read a tombstone that erases the final count.
func (f *Feed) erased(final *likes.Final) bool {
	f.erasures.mu.RLock()
	defer f.erasures.mu.RUnlock()
	hash := maphash.String(f.erasures.seed, string(final.Video))
	return len(f.erasures.until) > 0 && !final.End.After(f.erasures.until[hash])
}

// takeErasure erases a video if the record is a tombstone, and reports whether the record is
// a tombstone. A tombstone in the topic of running counts also erases the video's running
// counts. takeErasure returns any error from the store.
func (f *Feed) takeErasure(r *kgo.Record) (bool, error) {
	id, until, is, err := f.eraseHistory(r)
	if !is || err != nil {
		return is, err
	}
	running := r.Topic == f.cfg.Topics.Live
	f.saving.away.add(id, until, running)
	if err := f.changeTotal(id, func(v *values) { v.erase(until, running) }); err != nil {
		return true, err
	}
	for i := range f.boards {
		f.boards[i].erase(id, until, running)
	}
	if running && f.caughtUp {
		none := likes.RunningCounts{Video: id, AsOf: r.Timestamp}
		for i := range none.Windows {
			none.Windows[i] = empty(i, r.Timestamp, f.cfg.Pane)
		}
		f.changes.add(change{running: none, window: runningCounts, written: r.Timestamp}, false)
	}
	return true, nil
}

// eraseHistory erases a video from the history if the record is a tombstone. It
// returns any error from the store.
func (f *Feed) eraseHistory(r *kgo.Record) (id likes.VideoID, until time.Time, is bool, err error) {
	at := slices.IndexFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == likes.ErasedUntil })
	if r.Value != nil || at < 0 {
		return "", until, false, nil
	}
	ms, err := strconv.ParseInt(string(r.Headers[at].Value), 10, 64)
	if err != nil || likes.CheckVideoID(r.Key) != nil {
		return "", until, false, nil // another program wrote this record
	}
	id, until = likes.VideoID(r.Key), time.UnixMilli(ms)
	f.erasures.add(id, until)
	return id, until, true, f.history.Erase(id, until)
}

// erase deletes the final counts of windows that have ended by the given instant.
// If the argument 'running' is true, erase also deletes the running counts.
func (v *values) erase(until time.Time, running bool) {
	if running {
		left := values{finals: v.finals, stored: v.stored, changed: v.changed}
		if v.rare != nil {
			left.rare = &rare{finalUnlikes: v.rare.finalUnlikes}
		}
		*v = left
	}
	for i := range v.finals {
		if v.finals[i].end <= until.UnixMilli() {
			v.finals[i] = final{}
			v.setRare(0, func(r *rare) *uint64 { return &r.finalUnlikes[i] })
		}
	}
}

// empty reports whether a video has no counts.
func (v *values) empty() bool { return !v.live && v.finals == [len(likes.Windows)]final{} }

func (b *board) erase(id likes.VideoID, until time.Time, running bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range []*Ranking{&b.newest, &b.before} {
		if running || !k.End.After(until) {
			k.Videos = slices.DeleteFunc(k.Videos, func(r Ranked) bool { return r.Video == id })
		}
	}
}
