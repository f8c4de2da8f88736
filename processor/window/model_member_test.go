package window_test

import (
	"maps"
	"slices"
	"strings"

	"distributed-counter/processor/window"
)

// member is a processor with one COUNT task.
type member struct {
	name    int
	store   *shelf          // survives most crashes
	counter *window.Counter // nil before a position is known
	role    role
	epoch   int  // epoch in which the member last fenced the others
	barrier int  // changelog offset of the barrier that it must read before it leads
	passed  bool // whether the barrier was read
	caught  int  // repartition offset up to which it must fold before it publishes running counts

	plan    *window.Chunk          // the chunk that is being published
	planned int64                  // how far the repartition topic was folded when the plan was made
	running []window.RunningCounts // the running counts that are being published
	txn     *txn
	values  []window.Value // the plan's values, for the changelog
	stage   int            // how many changelog records are written: first the values, then the position
	written int            // changelog offset after the last of these records
}

type role int

const (
	follows role = iota
	fenced       // has fenced the others, and reads up to its barrier
	leads
)

// stepMember lets a member take one of its possible steps. It reports whether any step was possible.
func (w *world) stepMember(m *member) bool {
	if c := m.counter; c != nil && m.role == leads && c.Memory() != c.RecountedMemory() {
		w.fault("I10: member %d reports %d bytes of memory, but takes %d", m.name, c.Memory(), c.RecountedMemory())
	}
	if m.role == fenced && m.passed {
		m.role, m.caught = leads, len(w.log)
		m.counter.Limit(w.room)
		w.note("member %d leads", m.name)
		return true
	}
	if m.role != leads {
		if w.oneIn(3) {
			return w.follow(m) || w.fold(m)
		}
		return w.fold(m) || w.follow(m)
	}
	if m.txn != nil {
		if w.oneIn(4) && w.fold(m) {
			w.FoldedInPart++
			return true
		}
		return w.stepTxn(m)
	}
	if m.counter.Full() && m.counter.Pack() {
		w.note("member %d packs its videos", m.name)
		w.Packs++
	} else if m.counter.Full() {
		if next := m.counter.Successor(); next != nil {
			w.note("member %d replaces its full counter; the new one begins to fold at offset %d", m.name, next.Next())
			w.Parts++
			m.caught = max(m.caught, int(m.counter.Next()))
			m.counter = next
			return true
		}
	}
	switch w.rng.IntN(4) {
	case 0:
		return w.running(m) || w.fold(m) || w.publish(m)
	case 1:
		return w.publish(m) || w.fold(m) || w.running(m)
	default:
		return w.fold(m) || w.publish(m) || w.running(m)
	}
}

// fold folds the next data record of the repartition topic, if there is one.
func (w *world) fold(m *member) bool {
	if m.counter == nil {
		return false
	}
	at := m.counter.Next()
	if at < w.logStart {
		if m.role != follows {
			return false
		}
		if m.store.position.Replay < w.logStart {
			return false // a follower waits for a position that it can start from
		}
		w.note("member %d starts again at offset %d", m.name, m.store.position.Replay)
		w.Restarts++
		m.counter = window.NewCounter(*m.store.position)
		return true
	}
	for at < int64(len(w.log)) && w.log[at] == nil {
		at++
	}
	if at == int64(len(w.log)) {
		return false
	}
	if _, err := m.counter.Fold(at, w.log[at]); err != nil {
		w.fault("member %d: %v", m.name, err)
	}
	if got, want := m.counter.Frontier(), w.oracle.progress(at+1).Frontier; got != want {
		w.fault("member %d: frontier %d after offset %d, want %d", m.name, got, at, want)
	}
	w.note("member %d folds offset %d", m.name, at)
	return true
}

// follow applies the next record of the changelog, if it can be read.
func (w *world) follow(m *member) bool {
	if m.store.next >= w.stable() {
		return false
	}
	c := w.changelog[m.store.next]
	m.store.next++
	if c.txn.state != committed || c.compacted {
		return true
	}
	if c.key == barrierKey {
		m.passed = m.passed || m.store.next-1 == m.barrier
		return true
	}
	if c.key != "" {
		v, err := window.ParseVideo(c.value)
		if err != nil {
			w.fault("member %d: %v", m.name, err)
		}
		m.store.videos[c.key] = v
		return true
	}
	pos, err := window.ParsePosition(c.value)
	if err != nil {
		w.fault("member %d: %v", m.name, err)
		return true
	}
	w.note("member %d follows to pane %d cursor %q replay %d", m.name, pos.Published, pos.Cursor, pos.Replay)
	m.store.position = &pos
	switch {
	case m.counter == nil:
		m.counter = window.NewCounter(pos)
	default:
		if m.counter.Frontier() < pos.Published {
			w.FollowedAhead++
		}
		m.counter.Follow(pos)
	}
	return true
}

// publish plans a chunk and opens its transaction.
func (w *world) publish(m *member) bool {
	chunk, err := m.counter.Plan(m.store, w.limit)
	if err != nil {
		w.fault("member %d: %v", m.name, err)
	}
	if chunk == nil {
		return false
	}
	if w.oneIn(10) {
		return true // drop the plan; this is allowed, because Plan does not change the counter
	}
	w.checkRunning(m, chunk.Running)
	w.mutate(m, chunk)
	m.plan, m.planned, m.values, m.stage = chunk, m.counter.Next(), nil, 0
	for _, p := range chunk.Panes {
		m.values = append(m.values, p.Values...)
	}
	return w.openFor(m)
}

// running takes running counts and opens their transaction.
func (w *world) running(m *member) bool {
	if m.counter.Next() < int64(m.caught) && m.caught > 0 && w.behind(m) {
		return false
	}
	if m.resends() {
		return w.resend(m)
	}
	if !m.counter.HasRunning() {
		return false
	}
	running, err := m.counter.TakeRunning(m.store, 1+w.rng.IntN(5))
	for i := range running {
		running[i].ID = strings.Clone(running[i].ID) // the id is valid only until the next Fold
	}
	if err != nil {
		w.fault("member %d: %v", m.name, err)
	}
	if len(running) == 0 {
		return true
	}
	w.checkRunning(m, running)
	m.running = running
	return w.openFor(m)
}

func (m *member) resends() bool {
	return m.counter.Position().Running != modelLive && !m.counter.Partial()
}

// resend opens a transaction with the running counts of all videos in the store.
func (w *world) resend(m *member) bool {
	var all []window.Value
	for _, id := range slices.Sorted(maps.Keys(m.store.videos)) {
		all = append(all, window.Value{ID: id, Video: m.store.videos[id]})
	}
	w.Resends++
	m.running = m.counter.RunningOf(all)
	m.counter.AllRunningSent(modelLive)
	for _, r := range m.running { // a video without open likes has the counts of its own last pane
		if want := w.oracle.running(r.ID, m.counter.Next()).Total; r.Total != want {
			w.fault("the total of %s is sent again as %d, want %d", r.ID, r.Total, want)
		}
	}
	return w.openFor(m)
}

// behind reports whether there are data records that a leader has to fold before
// it may publish running counts.
func (w *world) behind(m *member) bool {
	for at := m.counter.Next(); at < int64(m.caught); at++ {
		if w.log[at] != nil {
			return true
		}
	}
	return false
}

func (w *world) openFor(m *member) bool {
	if m.epoch != w.epoch && !w.noFence {
		w.Zombies++
		w.stepDown(m)
		return true
	}
	m.txn = w.open(m.epoch)
	return true
}

// stepDown ends a leadership. Everything uncommitted is dropped.
func (w *world) stepDown(m *member) {
	w.note("member %d steps down", m.name)
	m.role, m.plan, m.running, m.txn, m.counter = follows, nil, nil, nil, nil
	if m.store.position != nil {
		m.counter = window.NewCounter(*m.store.position)
	}
}

// crash stops a member between any two of its steps and starts it again. The member's
// open transaction stays open until another member fences this one, or until
// the transaction expires.
func (w *world) crash(m *member) {
	if m.txn != nil && m.txn.state == opened {
		w.MidTxnCrashes++
	}
	if w.oneIn(3) {
		w.LostStores++
		m.store = newShelf()
	}
	w.stepDown(m)
}

// elect makes a follower fence the others and write a barrier. Once it has read the barrier, it leads.
// If another member is elected before then, compaction may remove the first member's barrier, since all barriers have
// the same key. The first member must then not lead: after compaction, its store may hold counts that are newer
// than the store's position.
func (w *world) elect(m *member) {
	if m.role != follows {
		return
	}
	w.epoch++
	m.epoch = w.epoch
	if !w.noFence {
		for _, t := range w.txns {
			if t.state == opened {
				t.state = aborted
			}
		}
	}
	t := w.open(w.epoch)
	w.write(t, change{key: barrierKey})
	t.state = committed
	m.barrier, m.passed, m.role = len(w.changelog)-1, false, fenced
	w.note("member %d is elected, epoch %d", m.name, m.epoch)
}
