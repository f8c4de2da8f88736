package window_test

import (
	"bytes"
	"reflect"
	"slices"
	"strings"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// checkChunk compares a committed chunk with the oracle.
func (w *world) checkChunk(m *member, chunk *window.Chunk) {
	w.Chunks++
	if chunk.Position.Cursor != "" {
		w.Splits++
	}
	if len(chunk.Panes) > 1 {
		w.Together++
	}
	for _, p := range chunk.Panes {
		w.checkPane(m, &p)
	}
	pos := &chunk.Position
	w.note("member %d moves to pane %d cursor %q replay %d", m.name, pos.Published, pos.Cursor, pos.Replay)
	if f := w.oracle.progress(m.planned).Frontier; pos.Published > f {
		w.fault("I4: published up to pane %d while the frontier is %d", pos.Published, f)
	}
	for _, r := range chunk.Running {
		r.ID = strings.Clone(r.ID)
		w.live[r.ID] = r
	}
	if !w.newestMarks && !w.skipBegun {
		w.checkReplay(m, &chunk.Position)
	}
}

// checkPane compares the final counts of a pane with the oracle.
func (w *world) checkPane(m *member, p *window.ChunkPane) {
	w.note("member %d commits pane %d: %v", m.name, p.Pane, p.Finals)
	if f := w.oracle.progress(m.planned).Frontier; len(p.Finals) > 0 && p.Pane >= f {
		w.fault("I4: pane %d published while the frontier is %d", p.Pane, f)
	}
	for _, f := range p.Finals {
		key := finalKey{strings.Clone(f.ID), likes.Windows[f.Window].Panes, p.Pane}
		if w.finals[key] != (window.Count{}) {
			w.fault("I3: final count %+v is published twice", key)
		}
		w.finals[key] = f.Count
		count, total := w.oracle.final(key.id, key.pane, key.window)
		if f.Count != count || f.Total != total || count == (window.Count{}) {
			w.fault("final %+v: got %v total %d, want %v total %d", key, f.Count, f.Total, count, total)
		}
	}
	for _, v := range p.Values {
		w.checkVideo(v.ID, &v.Video, p.Pane)
		if v.Video.Share != 0 {
			w.Shares++
		}
		if v.Video.At(p.Pane) == (window.Count{}) {
			w.Quiet++
		}
	}
}

// checkVideo compares a video's record, and the rows that a store makes of it, with the oracle at the end of pane p.
func (w *world) checkVideo(id string, v *window.Video, p likes.Pane) {
	if total, share := w.oracle.account(id, p); v.Total() != total || v.Share != share || v.Last() != p {
		w.fault("%s after pane %d: got %+v, want the total %d and the share %d", id, p, v, total, share)
	}
	for q := p; q > p-likes.LongestWindow; q-- {
		count, total := w.oracle.final(id, q, 1)
		if v.At(q) != count || count != (window.Count{}) && v.PublishedTotal(q) != total {
			w.fault("%s after pane %d: %+v lacks the row %v with the total %d in pane %d", id, p, v, count, total, q)
		}
	}
}

// checkReplay compares the replay offset of pos with the oracle. pos is
// about to replace the last committed position.
func (w *world) checkReplay(m *member, pos *window.Position) {
	if first := w.oracle.replay(pos.Published, pos.Cursor); pos.Replay > first {
		w.fault("replay offset %d is after the unpublished like at offset %d", pos.Replay, first)
	}
	if pos.Replay < w.logStart || pos.Replay < m.counter.Position().Replay {
		w.fault("replay offset %d lies before the previous replay offset (%d) or before the log's start (%d)",
			pos.Replay, m.counter.Position().Replay, w.logStart)
	}
	want := w.oracle.progress(pos.Replay)
	if pos.At.Frontier != want.Frontier || !slices.Equal(pos.At.Ingestion, want.Ingestion) {
		w.fault("progress at replay offset %d: got %+v, want %+v", pos.Replay, pos.At, want)
	}
}

func (w *world) checkRunning(m *member, running []window.RunningCounts) {
	for _, r := range running {
		if want := w.oracle.running(r.ID, m.counter.Next()); r != want {
			w.fault("running counts as of offset %d: got %+v, want %+v", m.counter.Next(), r, want)
		}
	}
}

// finish runs the model until nothing is left to do. It does so twice:
// first while panes are open, and again after all panes have closed.
func (w *world) finish() {
	w.room = 0 // so that all counters print the same state
	for _, p := range w.partitions {
		w.read(p, len(p.records))
	}
	w.rest()
	for len(w.errs) == 0 && !w.closed() {
		w.clock += modelPane.Milliseconds()
		for _, p := range w.partitions {
			w.read(p, len(p.records))
			w.idle(p)
			w.commit(p)
		}
	}
	w.rest()
	if len(w.errs) == 0 {
		w.checkComplete()
	}
}

// closed reports whether every like is in the repartition topic, in windows that are due.
func (w *world) closed() bool {
	for _, p := range w.partitions {
		if p.task.Dirty() || p.task.Next() < int64(len(p.records)) {
			return false
		}
		for _, r := range p.records {
			if !w.counted[r.number] {
				w.fault("ingestion %d: record %d was never counted", p.number, r.number)
			}
		}
	}
	for _, c := range w.oracle.counts {
		if w.oracle.now.Frontier < w.oracle.first(c.pane, 10)+10 {
			return false
		}
	}
	return true
}

// rest lets the members take steps until none has anything left to do.
func (w *world) rest() {
	for range 1000 {
		w.settle()
		lead := w.members[w.rng.IntN(len(w.members))]
		w.stepDown(lead)
		w.elect(lead)
		for range 400 {
			if !w.stepMember(lead) && lead.txn == nil && !w.stepMember(lead) {
				break
			}
			if len(w.errs) > 0 {
				return
			}
		}
		if lead.role == leads && lead.txn == nil && !lead.counter.Due() && !lead.counter.HasRunning() && !lead.resends() && !w.fold(lead) {
			w.settle()
			w.checkMembers(lead)
			return
		}
	}
	w.fault("the members still have work to do after 1000 rounds")
}

// settle ends all leaderships, and lets all members read the changelog and the repartition topic to the end.
func (w *world) settle() {
	for _, t := range w.txns {
		if t.state == opened {
			t.state = aborted
		}
	}
	for _, m := range w.members {
		if m.txn != nil || m.role != follows && m.epoch != w.epoch {
			w.stepDown(m)
		}
		for w.follow(m) {
		}
		for m.role == follows && w.fold(m) && len(w.errs) == 0 {
		}
	}
}

// checkMembers checks that all members end in the same state. It must not matter whether a member kept or restored
// its store, or whether the member read the repartition topic or the changelog first.
func (w *world) checkMembers(lead *member) {
	fresh := &member{name: len(w.members), store: newShelf()}
	for w.follow(fresh) {
	}
	for w.fold(fresh) && len(w.errs) == 0 {
	}
	for _, m := range append(w.members, fresh) {
		if !reflect.DeepEqual(m.store.videos, lead.store.videos) {
			w.fault("I5: member %d has stored %+v, but the leader has stored %+v",
				m.name, m.store.videos, lead.store.videos)
		}
		if !bytes.Equal(m.store.position.Append(nil), lead.store.position.Append(nil)) {
			w.fault("I5: member %d is at %+v, the leader at %+v", m.name, m.store.position, lead.store.position)
		}
		if got, want := m.counter.String(), lead.counter.String(); got != want && m != lead {
			w.fault("I5: member %d has\n%sbut the leader has\n%s", m.name, got, want)
		}
	}
}

// checkComplete checks that everything that must be published was published.
func (w *world) checkComplete() {
	next, last := int64(len(w.log)), map[string]likes.Pane{}
	for _, c := range w.oracle.counts {
		if p, ok := last[c.id]; !ok || c.pane > p {
			last[c.id] = c.pane
		}
	}
	for id, p := range last {
		v := w.members[0].store.videos[id]
		w.checkVideo(id, &v, p)
	}
	for _, c := range w.oracle.counts {
		count := func(first likes.Pane, n int) window.Count { // the final count of a window of n panes
			return w.finals[finalKey{c.id, n, first + likes.Pane(n) - 1}]
		}
		for _, n := range [...]int{1, 5, 10} {
			if count(w.oracle.first(c.pane, n), n) == (window.Count{}) && c.inWindows() {
				w.fault("I1: %s has likes in pane %d, but no final count of its window of %d panes", c.id, c.pane, n)
			}
		}
		ten := w.oracle.first(c.pane, 10)
		ones, fives := window.Count{}, plus(count(ten, 5), count(ten+5, 5))
		for i := range likes.Pane(10) {
			ones = plus(ones, count(ten+i, 1))
		}
		if tens := count(ten, 10); ones != tens || fives != tens {
			w.fault("I2: %s from pane %d: %v in 1-minute counts, %v in 5-minute counts, %v in the 10-minute count",
				c.id, ten, ones, fives, tens)
		}
		if got, want := w.live[c.id].Total, w.oracle.running(c.id, next).Total; got != want {
			w.fault("running counts of %s are stale: total %d, want %d", c.id, got, want)
		}
	}
}

func plus(a, b window.Count) window.Count {
	return window.Count{Likes: a.Likes + b.Likes, Late: a.Late + b.Late, Unlikes: a.Unlikes + b.Unlikes}
}
