package window_test

import (
	"strings"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// change is a record of the changelog. A change without a key is a position.
type change struct {
	key       string
	value     []byte
	txn       *txn
	compacted bool
}

// barrierKey is the record key of barriers. No video has this id.
const barrierKey = "\xff"

type txn struct {
	epoch int
	state txnState
}

type txnState int

const (
	opened txnState = iota
	committed
	aborted
)

type finalKey struct {
	id     string
	window int
	pane   likes.Pane // the last pane of the window
}

func (w *world) open(epoch int) *txn {
	t := &txn{epoch: epoch}
	w.txns = append(w.txns, t)
	return t
}

func (w *world) write(t *txn, c change) {
	c.txn = t
	w.changelog = append(w.changelog, c)
}

// stable returns the changelog's last stable offset: readers stop at an open
// transaction.
func (w *world) stable() int {
	for i, c := range w.changelog {
		if c.txn.state == opened {
			return i
		}
	}
	return len(w.changelog)
}

// stepTxn takes the next step of a leader's transaction: it writes a record,
// or ends the transaction, or applies the transaction once it is committed.
func (w *world) stepTxn(m *member) bool {
	switch {
	case m.txn.state == aborted: // fenced or expired
		w.Zombies++
		w.stepDown(m)
	case m.txn.state == committed:
		w.apply(m)
	case m.plan == nil:
		w.end(m)
	case m.stage < len(m.values):
		v := m.values[m.stage]
		w.write(m.txn, change{key: strings.Clone(v.ID), value: v.Video.Append(nil)})
		m.stage++
	case m.stage == len(m.values):
		w.write(m.txn, change{value: m.plan.Position.Append(nil)})
		m.written = len(w.changelog)
		m.stage++
	case w.storeFirst && m.stage == len(m.values)+1:
		m.store.put(m.plan)
		m.stage++
	default:
		w.end(m)
	}
	return true
}

// end aborts the open transaction, or commits it. Sometimes the leader
// does not learn that the transaction has committed.
func (w *world) end(m *member) {
	if w.oneIn(12) {
		w.Aborts++
		w.note("member %d aborts", m.name)
		m.txn.state = aborted
		if m.running != nil && !w.forgetRunning {
			w.stepDown(m) // drop the counter, because it treats the aborted running counts as sent
			return
		}
		m.plan, m.running, m.txn = nil, nil, nil
		return
	}
	m.txn.state = committed
	if m.plan != nil {
		w.checkChunk(m, m.plan)
	}
	for _, r := range m.running {
		w.RunningSent++
		w.note("member %d sends running counts %+v", m.name, r)
		w.live[r.ID] = r
	}
	if w.oneIn(10) {
		w.LostAnswers++
		w.stepDown(m)
	}
}

// apply applies what is committed, to the store first, then to the counter.
func (w *world) apply(m *member) {
	chunk := m.plan
	m.plan, m.running, m.txn = nil, nil, nil
	if chunk == nil {
		return
	}
	if !w.storeFirst {
		m.store.put(chunk)
	}
	m.store.next = m.written // the member need not read back the changelog records that it has just written
	m.counter.Apply(chunk)
}

// expire aborts a transaction that has been open for too long.
func (w *world) expire() {
	for _, t := range w.txns {
		if t.state == opened {
			t.state = aborted
			return
		}
	}
}

// compact cleans the changelog up to a random offset, as Kafka's log cleaner
// does: before this offset, it keeps only the newest committed record of each key.
func (w *world) compact() {
	w.Compactions++
	seen := map[string]bool{}
	for i := w.rng.IntN(w.stable()+1) - 1; i >= 0; i-- {
		c := &w.changelog[i]
		if c.txn.state != committed {
			continue
		}
		c.compacted = c.compacted || seen[c.key]
		seen[c.key] = true
	}
}

// truncate deletes the records of the repartition topic that the last committed position does not need.
func (w *world) truncate() {
	for i := w.stable() - 1; i >= 0; i-- {
		c := &w.changelog[i]
		if c.key != "" || c.txn.state != committed {
			continue
		}
		if pos, err := window.ParsePosition(c.value); err == nil && pos.Replay > w.logStart {
			w.Truncations++
			w.logStart = pos.Replay
			w.note("the repartition topic now begins at offset %d", w.logStart)
		}
		return
	}
}

// mutate makes the deliberate mistakes of a test.
func (w *world) mutate(m *member, chunk *window.Chunk) {
	pos := &chunk.Position
	switch {
	case w.newestMarks:
		pos.At = w.oracle.progress(m.counter.Next())
	case w.skipBegun && pos.Cursor != "":
		pos.Replay = max(min(w.oracle.replay(pos.Published+1, ""), m.counter.Next()), pos.Replay)
		pos.At = w.oracle.progress(pos.Replay)
	case w.noNumber:
		for _, p := range chunk.Panes {
			for i := range p.Values {
				v := &p.Values[i]
				own, old := v.Video.At(p.Pane), m.store.videos[v.ID]
				if old.Liked() && own != (window.Count{}) {
					old.Add(old.Newest+1, own)
					v.Video = old
				}
			}
		}
	}
}
