package feed

import (
	"cmp"
	"encoding/json"
	"maps"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// Store keeps rows outside of memory, with the methods Get, Write and Clear. Its counts are a copy of what is
// in Kafka, but its history outlasts the retention of the topics.
type Store = kv.Store

// Scanner is a Store that can list its rows. With any other Store, [Feed.MostLiked] fails, [Feed.AllTime] may be
// too short, and rows of format 1 are cleared.
type Scanner = kv.Scanner

// Row is a Key and a Value in a Store. Writing a Row whose Value is nil deletes the row.
type Row = kv.Row

const (
	// storeFormat is the version of all rows. Format 1 lacks hours, days and the all-time ranking, which
	// are made from its rows. A store with any other version is set aside.
	storeFormat = 2
	saveEvery   = time.Second
	saveAgain   = 10 * time.Second       // the wait after the store has refused a write
	pollEvery   = 250 * time.Millisecond // the longest poll while the reader of the past may wait for a save
)

// On a busy gateway, most changed videos soon change again. So if manyUnsaved have changed, they are saved less often.
const (
	manyUnsaved   = 5000
	mostUnsaved   = 4 * kv.MaxUnsaved // at most 40 MiB
	saveManyEvery = 5 * time.Second
)

// savedState holds the offsets up to which the topics have been read. It is written to the store
// together with the counts from those records. After a restart, a feed goes on from these offsets.
type savedState struct {
	Format int                   `json:"format"`
	Pane   time.Duration         `json:"pane"`
	At     time.Time             `json:"at"`
	Topics map[string]savedTopic `json:"topics"`
	Videos int64                 `json:"videos"`
	// Boards holds two rankings for each window length: for the newest window, and for the window before it.
	Boards [len(likes.Windows)][2]savedRanking `json:"boards"`
	// History describes the final counts of closed windows.
	History history.State `json:"history"`
	Away    awayErasures  `json:"away,omitempty"`
	AllTime top           `json:"all_time"`
	// Newest is the latest timestamp before the offsets, in Unix milliseconds. Earlier releases leave it out.
	Newest int64 `json:"newest,omitempty"`
	// Rewound is set if Kafka has lost records while the feed was running.
	Rewound bool `json:"rewound,omitempty"`
	// Restored takes the place of Topics in a history that an operator has put back from a copy, without counts.
	Restored map[string]savedTopic `json:"restored,omitempty"`
}

// newest returns Newest, or else a bound for it that allows for clocks that differ.
func (s *savedState) newest() int64 {
	return cmp.Or(s.Newest, s.At.Add(time.Minute).UnixMilli())
}

type savedTopic struct {
	ID     string          `json:"id"`
	Next   map[int32]int64 `json:"next"`   // offset by partition
	Epochs map[int32]int32 `json:"epochs"` // leader epoch of the record before that offset
}

type savedRanking struct {
	Start  time.Time `json:"start"`
	End    time.Time `json:"end"`
	Videos []Ranked  `json:"videos"`
	More   bool      `json:"more"`
}

// saving is what a feed with a store remembers between two saves.
type saving struct {
	at     time.Time
	failed bool
	past   history.State // the history as of the last save
	// resumed reports whether the feed has begun with saved counts and has not caught up yet.
	resumed  bool
	outdated bool         // the saved counts must not be used again
	away     awayErasures // nil without a store
	newest   int64        // as in savedState
	rewound  bool
}

// saveIfDue saves the changes from time to time. Until they are saved, changes are in
// memory only. After a crash, the feed reads the unsaved changes from Kafka again.
func (f *Feed) saveIfDue() {
	wait, most := saveEvery, kv.MaxUnsaved
	if f.saving.failed {
		wait = saveAgain
	} else if f.caughtUp && len(f.values.unsaved) >= manyUnsaved {
		wait, most = saveManyEvery, mostUnsaved
	}
	full := len(f.values.unsaved) >= most || f.history.IsFull()
	if time.Since(f.saving.at) >= wait || full && !f.saving.failed {
		f.save()
	}
}

// save moves all changes from memory into the store. If that fails, they stay in memory.
func (f *Feed) save() {
	if f.cfg.Store == nil || f.layout == nil {
		return
	}
	f.saving.at = time.Now()
	if f.caughtUp {
		f.saving.away.forget(f.saving.at.Add(-keepErasures))
	}
	rows, videos := f.values.changed()
	closed, past := f.history.Changed()
	rows = append(append(rows, closed...), Row{Key: []byte{kv.StateKey}, Value: f.state(videos, past)})
	err := f.cfg.Store.Write(rows)
	f.history.Saved(err == nil)
	if err == nil {
		f.values.markSaved(videos)
		err = f.history.ClearDropped(&f.saving.past, &past)
	}
	if err == nil {
		f.saving.past = past
	}
	if failed := err != nil; failed != f.saving.failed {
		f.saving.failed = failed
		f.unsavable.Store(failed)
		if failed {
			f.cfg.Log.Warn("cannot write counts to disk: changes stay in memory, and final counts may wait in Kafka", "err", err)
		} else {
			f.cfg.Log.Info("counts are written to disk again")
		}
	}
}

// state encodes the state of the feed. The argument 'videos' is the number of videos that
// have counts, and the argument 'past' describes the history.
func (f *Feed) state(videos int64, past history.State) []byte {
	s := savedState{Format: storeFormat, Pane: f.cfg.Pane, At: f.saving.at.UTC(), Topics: make(map[string]savedTopic),
		Videos: videos, History: past, Away: f.saving.away, AllTime: f.allTime.top,
		Newest: f.saving.newest, Rewound: f.saving.rewound}
	for name, topic := range f.layout {
		s.Topics[name] = savedTopic{topic.id.String(), make(map[int32]int64), make(map[int32]int32)}
	}
	for at, next := range f.next { // no lock is needed: only this goroutine writes f.next
		s.Topics[at.topic].Next[at.n] = next
	}
	for at, epoch := range f.epochs {
		s.Topics[at.topic].Epochs[at.n] = epoch
	}
	if f.saving.outdated {
		delete(s.Topics, f.cfg.Topics.Live) // so that no release resumes from this state
	}
	for i := range f.boards {
		for j, r := range [...]Ranking{f.boards[i].newest, f.boards[i].before} { // only this goroutine writes them
			s.Boards[i][j] = savedRanking{r.Start, r.End, r.Videos, r.more}
		}
	}
	text, err := json.Marshal(s)
	if err != nil {
		panic("feed: encode state: " + err.Error()) // numbers, texts and times can be encoded
	}
	return text
}

func (b *board) restore(saved [2]savedRanking) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, into := range []*Ranking{&b.newest, &b.before} {
		*into = Ranking{saved[i].Start, saved[i].End, saved[i].Videos, saved[i].More}
	}
}

// keepErasures is how long a feed that has caught up remembers an erasure. It must
// exceed the time that the feed needs to read all tombstones of the erasure.
const keepErasures = 10 * time.Minute

// awayErasures holds the videos whose tombstones have been read lately. With this map, the feed detects an
// erasure that it missed while the gateway was stopped. An erasure writes one tombstone for a video's running
// counts, and others for its final counts. Kafka soon deletes the tombstone of the running counts, but keeps
// the others. So if the feed finds only tombstones of final counts, its store may still hold erased running
// counts.
type awayErasures map[likes.VideoID]erasedCounts

// erasedCounts holds the cutoff times of a video's tombstones, in milliseconds since the epoch. A tombstone erases
// the counts up to its cutoff. Only the latest cutoffs are kept. All tombstones of an erasure have the same cutoff.
type erasedCounts struct {
	Running int64 `json:"running"`
	Final   int64 `json:"final"`
}

func (a awayErasures) add(id likes.VideoID, until time.Time, running bool) {
	if a == nil {
		return
	}
	e := a[id]
	if running {
		e.Running = max(e.Running, until.UnixMilli())
	} else {
		e.Final = max(e.Final, until.UnixMilli())
	}
	a[id] = e
}

// missed reports whether the feed has missed a tombstone of running counts. That happens if Kafka
// deletes the tombstone before the feed reads it.
func (a awayErasures) missed() bool {
	for _, e := range a {
		if e.Final > e.Running {
			return true
		}
	}
	return false
}

// forget drops the erasures that are older than the given instant.
func (a awayErasures) forget(before time.Time) {
	until := before.UnixMilli()
	maps.DeleteFunc(a, func(_ likes.VideoID, e erasedCounts) bool { return max(e.Running, e.Final) < until })
}
