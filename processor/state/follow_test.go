package state_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// changelog holds what an active task has written, one record per offset.
// Records that compaction has removed are marked as gone.
type changelog struct {
	records []logged // by offset
}

// logged is the record of a video, or of a position if id is empty.
type logged struct {
	id       string
	video    window.Video
	position window.Position
	gone     bool
	erases   bool // it is a tombstone; position is that of the erasure
}

// leader publishes panes in chunks, as a counter does.
type leader struct {
	log    changelog
	store  state.Store
	videos map[string]window.Video
	pane   likes.Pane
	cursor string
	steps  uint64 // how many erasures there were
}

var followIDs = []string{"a", "b", "c", "cc", "d", "e", "f"}

// publish publishes one chunk: some of the videos after the cursor, or none.
func (l *leader) publish(t *rapid.T) {
	if rapid.IntRange(0, 9).Draw(t, "skip 20 panes if 0") == 0 {
		l.pane, l.cursor = l.pane+20, ""
	}
	var b state.WriteBatch
	last := l.cursor
	for _, id := range followIDs {
		if id <= l.cursor || rapid.IntRange(0, 2).Draw(t, "liked") > 0 {
			continue
		}
		v := l.videos[id]
		v.Add(l.pane, window.Count{Likes: rapid.Uint64Range(1, 9).Draw(t, "likes")})
		l.videos[id] = v
		b.Publish(id, &v, l.pane)
		l.log.records = append(l.log.records, logged{id: id, video: v})
		if last = id; rapid.IntRange(0, 3).Draw(t, "full") == 0 {
			break
		}
	}
	pos := statetest.HistoryHead(0).Position
	pos.To = window.TopicID{1} // or a standby would take it for the position of an unfinished rewrite
	pos.Published, pos.Cursor, pos.Imports = l.pane, last, window.Imports{Steps: l.steps}
	if last == l.cursor || rapid.Bool().Draw(t, "pane ends") {
		l.pane, last = l.pane+1, ""
		pos.Published, pos.Cursor = l.pane, ""
	}
	l.cursor = last
	l.log.records = append(l.log.records, logged{position: pos})
	b.SetHead(state.Head{Position: pos, HasPosition: true, Changelog: int64(len(l.log.records))})
	if err := l.store.Apply(&b); err != nil {
		t.Fatalf("apply: %v", err)
	}
}

// erase erases some videos, as an operator does. The leader's store is built anew from the other videos.
func (l *leader) erase(t *rapid.T) {
	head, _, err := l.store.Head()
	if err != nil || !head.HasPosition {
		t.Skip("nothing is published")
	}
	for _, id := range followIDs {
		if rapid.IntRange(0, 2).Draw(t, "erased if 0") == 0 {
			delete(l.videos, id)
			l.log.records = append(l.log.records, logged{id: id, erases: true, position: head.Position})
		}
	}
	l.steps++
	head.Position.Imports.Steps = l.steps
	l.log.records = append(l.log.records, logged{position: head.Position})
	var b state.WriteBatch
	for id, v := range l.videos {
		b.Put(id, &v, likes.Never)
	}
	head.Changelog, l.store = int64(len(l.log.records)), state.NewMemory()
	b.SetHead(head)
	if err := l.store.Apply(&b); err != nil {
		t.Fatalf("apply: %v", err)
	}
}

// expire removes all tombstones, and what they have erased.
func (c *changelog) expire() {
	erased := map[string]bool{}
	for i := len(c.records) - 1; i >= 0; i-- {
		r := &c.records[i]
		erased[r.id] = erased[r.id] || r.erases
		r.gone = r.gone || erased[r.id]
	}
}

// compact removes some of the records that have a later record of the same key.
func (c *changelog) compact(t *rapid.T) {
	seen := map[string]bool{}
	for i := len(c.records) - 1; i >= 0; i-- {
		r := &c.records[i]
		if seen[r.id] && rapid.IntRange(0, 3).Draw(t, "compacted") > 0 {
			r.gone = true
		}
		seen[r.id] = true
	}
}

// follow applies the records after a store's head. The parameter stop is
// the offset at which it is interrupted; -1 means no interruption.
func (c *changelog) follow(t *rapid.T, s state.Store, stop int) {
	head, _, err := s.Head()
	if err != nil {
		t.Fatalf("head: %v", err)
	}
	// If the last record that a store has applied is a position, the store is expected to
	// have that position. Otherwise the store seems to belong to another changelog.
	if head.HasPosition {
		had, last := &head.Position, &c.records[head.Changelog-1]
		if last.id == "" && (last.position.Published != had.Published || last.position.Cursor != had.Cursor) {
			t.Fatalf("the last applied record is a position in pane %d, but the store's position is in pane %d",
				last.position.Published, had.Published)
		}
	}
	since := likes.Never
	if rapid.Bool().Draw(t, "the end is known") {
		since = state.Head{HasPosition: true, Position: c.records[len(c.records)-1].position}.FirstKept()
	}
	f := state.Follow(s, head, since, drawBatchSize(t))
	for i := head.Changelog; i < int64(len(c.records)) && err == nil; i++ {
		switch r := &c.records[i]; {
		case i == int64(stop):
			return
		case r.gone:
		case r.id == "":
			err = f.Position(r.position, i+1, 0)
		default:
			err = f.Video([]byte(r.id), &r.video, i+1, 0)
		}
	}
	if err == nil {
		_, _, err = f.End()
	}
	if err != nil {
		t.Fatalf("follow: %v", err)
	}
}

// A follower ends up with the same content as its leader, despite compaction and interruptions.
// The follower's store need not be empty at first. The follower can then become the leader.
func TestFollowerEqualsLeader(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := &leader{store: state.NewMemory(), videos: map[string]window.Video{}, pane: likes.Pane(rapid.IntRange(-15, 5).Draw(t, "first pane"))}
		other := state.Store(state.NewMemory())
		for range rapid.IntRange(1, 6).Draw(t, "rounds") {
			for range rapid.IntRange(1, 12).Draw(t, "parts") {
				l.publish(t)
			}
			l.log.compact(t)
			for range rapid.IntRange(0, 2).Draw(t, "interruptions") {
				l.log.follow(t, other, rapid.IntRange(0, len(l.log.records)).Draw(t, "interrupted at"))
			}
			l.log.follow(t, other, -1)
			if got, want := content(t, other, l.pane), content(t, l.store, l.pane); got != want {
				t.Fatalf("follower's store:\n%s\nleader's store:\n%s", got, want)
			}
			if rapid.Bool().Draw(t, "change places") {
				l.store, other = other, l.store
			}
			if rapid.IntRange(0, 3).Draw(t, "lose the follower's store if 0") == 0 {
				other = state.NewMemory()
			}
		}
	})
}

// content returns everything that a counter may read of a store while pane upTo is being
// published: that pane and the nine before it, which together make up the longest window. The pane before these ten is
// left out, because a follower may lack the rows of that pane. Once a video is published in pane upTo, the video's
// record no longer includes the count of that old pane.
func content(t *rapid.T, s state.Store, upTo likes.Pane) string {
	var out bytes.Buffer
	head, _, err := s.Head()
	fmt.Fprintf(&out, "head %+v %v\n", head, err)
	videos := make([]window.Video, len(followIDs))
	err = s.Videos(followIDs, videos)
	fmt.Fprintf(&out, "videos %+v %v\n", videos, err)
	for p := upTo - likes.LongestWindow + 1; p <= upTo; p++ {
		for _, after := range slices.Concat([]string{""}, followIDs) {
			rows := s.Pane(p, after)
			fmt.Fprintf(&out, "pane %d after %q:", p, after)
			for rows.Next() {
				fmt.Fprintf(&out, " %q %v %d", rows.Row().ID, rows.Row().Count, rows.Row().Total)
			}
			fmt.Fprintln(&out, rows.Close())
		}
	}
	return out.String()
}

func drawBatchSize(t *rapid.T) state.BatchSize {
	return state.BatchSize{Records: rapid.IntRange(1, 5).Draw(t, "records"), Bytes: rapid.IntRange(0, 150).Draw(t, "bytes")}
}

// batchSizes is a store that only notes how many videos each batch has.
type batchSizes struct {
	state.Store
	videos []int
}

func (s *batchSizes) Apply(b *state.WriteBatch) error {
	s.videos = append(s.videos, b.Videos())
	return nil
}

// RocksDB cannot ingest the first batch of an empty store, so that batch does not wait for BatchSize.Bytes.
func TestFirstBatchIsSmall(t *testing.T) {
	var v window.Video
	v.Add(0, window.Count{Likes: 1})
	for from, want := range [][]int{{2, 8}, {10}} {
		var s batchSizes
		f := state.Follow(&s, state.Head{Changelog: int64(from)}, likes.Never, state.BatchSize{Records: 2, Bytes: 1 << 20})
		for i := range 10 {
			if err := f.Video(fmt.Append(nil, i), &v, int64(from+i+1), 0); err != nil {
				t.Fatal(err)
			}
		}
		if _, _, err := f.End(); err != nil || !slices.Equal(s.videos, want) {
			t.Errorf("from offset %d: batches of %v videos and the error %v, want %v", from, s.videos, err, want)
		}
	}
}
