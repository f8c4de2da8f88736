package state

import (
	"encoding/binary"
	"fmt"
	"iter"
	"math"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// WriteBatch is a set of changes that become visible together. It builds
// RocksDB's own encoding of a write batch in Go memory, so that RocksDB receives
// the whole batch in one call. In an experiment with a call into C for every key,
// these calls took half of the time. The encoding is:
//
//	uint64   sequence number; RocksDB fills it in
//	uint32   number of records, little endian
//	per record:
//	  byte     1 put; 0 delete; 15 delete the range of keys from the first key
//	           up to, but not including, the second
//	  uvarint  length of the key, then its bytes
//	  uvarint  length of the value or second key, then its bytes; a delete has neither
//
// The zero WriteBatch is empty and ready to use. It is not safe for concurrent use. It
// keeps its memory when it is reset. It takes about 100 bytes for a video, 50
// for a row added by Publish, and 100 for a row added by Put. While RocksDB
// applies the batch, it needs additional memory of twice the batch's size.
type WriteBatch struct {
	rep     []byte // header, body, then the records that [WriteBatch.seal] added
	body    int    // where the body ends in rep; 0 at first
	videos  int
	records uint32     // number of records in the body
	oldest  likes.Pane // oldest pane of the added rows; valid if the field rows is true
	rows    bool
	follows bool        // Put or erase was called
	scratch []byte      // a key and its value
	block   blockWriter // published rows that are not in rep yet
	// single holds the rows from Put that are not in rep yet, grouped by pane. Since a changelog
	// has long runs of ascending ids, the grouping puts most keys in order. RocksDB inserts a key faster if
	// it is adjacent to the previous one. A standby's batches are often too small for ingestion, which would sort them.
	single  [16][]byte
	singles uint32

	head         *Head // nil before SetHead and SetChangelog
	keepPosition bool  // leave the stored position as it is
}

const (
	recordDelete      = 0x0
	recordPut         = 0x1
	recordDeleteRange = 0xf

	batchHeader = 8 + 4
)

// Reset empties the batch.
func (b *WriteBatch) Reset() {
	loan.End(b.rep)
	b.block.reset()
	for i := range b.single {
		b.single[i] = b.single[i][:0]
	}
	*b = WriteBatch{rep: b.rep[:0], scratch: b.scratch[:0], block: b.block, single: b.single}
}

// Videos returns the number of calls to Put and Publish since the batch was
// created or last reset.
func (b *WriteBatch) Videos() int { return b.videos }

// Size returns the length of the encoded changes, in bytes.
func (b *WriteBatch) Size() int {
	n := len(b.rep) + len(b.block.key) + len(b.block.value)
	for _, run := range b.single {
		n += len(run)
	}
	return n
}

// Publish stores the published state of a video, and its row in pane p if it has a
// count there. Publish is for the active task, which publishes the videos of a
// pane in ascending order of their ids, each once. Publish packs consecutive rows into blocks,
// and readers of the pane assume that the blocks' ranges of ids do not overlap. Therefore no
// later call may write a row of this pane whose id lies within the range of a block.
func (b *WriteBatch) Publish(id string, v *window.Video, p likes.Pane) {
	b.video(id, v)
	count := v.At(p)
	if count == (window.Count{}) {
		return
	}
	if len(b.block.key) > 0 && b.block.pane == p && id <= b.block.last {
		panic(fmt.Sprintf("state: video %q was published after %q, but ids must ascend", id, b.block.last))
	}
	if !b.block.takes(p) {
		b.endSingles() // rows from Put go first, so that a block replaces such a row if their keys are equal
		b.endBlock()
	}
	b.block.add(p, id, count, v.PublishedTotal(p))
	b.has(p)
}

// Put stores the published state of a video, and the video's rows in the given pane and in all later panes.
// Each row becomes a block of its own. The video must have been published. Put is for a [Follower], whose
// store may lack not only the video's newest row but also its earlier rows. If Publish has already stored rows of the
// video, the given pane must be later than the panes of these rows. The caller may also use this argument to leave out
// the old panes that the store no longer keeps. If the given pane is [likes.Never], Put stores all rows.
func (b *WriteBatch) Put(id string, v *window.Video, since likes.Pane) {
	b.video(id, v)
	b.follows = true
	for i := range likes.Pane(likes.LongestWindow) {
		p := v.Newest - i
		if p < since {
			break
		}
		c := v.At(p)
		if c == (window.Count{}) {
			continue
		}
		b.scratch = AppendRowKey(b.scratch[:0], p, id)
		n := len(b.scratch)
		b.scratch = appendRow(b.scratch, c, v.PublishedTotal(p))
		run := &b.single[uint64(p)%uint64(len(b.single))]
		*run = appendRecord(*run, recordPut, b.scratch[:n], b.scratch[n:])
		b.singles++
		b.has(p)
	}
}

// erase deletes a video and its rows. The video's newest pane must be earlier than the given pane. For each block in
// which it shares rows with other videos, the argument rests has a block with only the others.
func (b *WriteBatch) erase(id string, before likes.Pane, rests []blockWriter) {
	b.open()
	b.endSingles() // the deletions must come after these rows
	b.follows = true
	for _, rest := range rests {
		b.put(rest.key, rest.value)
	}
	b.scratch = AppendVideoKey(b.scratch[:0], id)
	b.delete(b.scratch)
	for i := range likes.Pane(likes.LongestWindow) { // older rows are deleted with their panes
		b.scratch = AppendRowKey(b.scratch[:0], before-1-i, id)
		b.delete(b.scratch)
	}
}

func (b *WriteBatch) delete(key []byte) {
	b.rep = appendRecord(b.rep, recordDelete, key, nil)
	b.body = len(b.rep)
	b.records++
}

func (b *WriteBatch) video(id string, v *window.Video) {
	if !v.Published() {
		panic(fmt.Sprintf("state: cannot add video %q to a write batch: the video has no published counts", id))
	}
	b.open()
	b.videos++
	b.scratch = AppendVideoKey(b.scratch[:0], id)
	n := len(b.scratch)
	b.scratch = v.Append(b.scratch)
	b.put(b.scratch[:n], b.scratch[n:])
}

// has notes that the batch has a row in pane p. It keeps the field oldest up to date.
func (b *WriteBatch) has(p likes.Pane) {
	if !b.rows || p < b.oldest {
		b.rows, b.oldest = true, p
	}
}

// endBlock moves the current block of published rows into rep, if there is such a block.
func (b *WriteBatch) endBlock() {
	if len(b.block.key) > 0 {
		b.put(b.block.key, b.block.value)
		b.block.reset()
	}
}

// endSingles moves the rows that Put has collected into rep.
func (b *WriteBatch) endSingles() {
	for i, run := range b.single {
		b.rep, b.single[i] = append(b.rep, run...), run[:0]
		if cap(run) > 2*len(run) {
			b.single[i] = nil // otherwise each run would keep the memory for a whole batch, as panes come and go
		}
	}
	b.body, b.records, b.singles = len(b.rep), b.records+b.singles, 0
}

// SetHead sets the head that the store has once the batch is applied. The batch
// then also deletes the rows of all panes that are older than the last ten published
// panes; see [Head.FirstKept]. If SetHead is called several times, only the last call
// takes effect. SetHead may be called before or after Put and Publish. The head's slices must not
// change until the batch is applied.
func (b *WriteBatch) SetHead(h Head) {
	if h.Changelog < 0 {
		panic(fmt.Sprintf("state: SetHead was called with the negative changelog offset %d", h.Changelog))
	}
	b.head, b.keepPosition = &h, false
}

// SetChangelog is like SetHead, but for a batch without a new position: the store keeps
// the position that it has.
func (b *WriteBatch) SetChangelog(next int64, epoch int32) {
	b.SetHead(Head{Changelog: next, Epoch: epoch})
	b.keepPosition = true
}

// isPublication reports whether the batch has a position, and all of its changes come from Publish.
func (b *WriteBatch) isPublication() bool { return !b.follows && b.head != nil && b.head.HasPosition }

// puts returns the keys and values of a publication, without those of its head.
func (b *WriteBatch) puts() iter.Seq2[[]byte, []byte] {
	b.open()
	b.endBlock()
	return func(yield func(key, value []byte) bool) {
		for rest := b.rep[batchHeader:b.body]; len(rest) > 0; {
			var key, value []byte
			key, rest, _ = cutBytes(rest[1:])
			value, rest, _ = cutBytes(rest)
			if !yield(key, value) {
				return
			}
		}
	}
}

// open makes room for the header, and removes what [WriteBatch.seal] added.
func (b *WriteBatch) open() {
	if b.body == 0 {
		b.rep = append(b.rep[:0], make([]byte, batchHeader)...)
		b.body, b.records = batchHeader, 0
	}
	b.rep = b.rep[:b.body]
}

// put appends a record to the body.
func (b *WriteBatch) put(key, value []byte) {
	b.rep = appendRecord(b.rep, recordPut, key, value)
	b.body = len(b.rep)
	b.records++
}

func appendRecord(rep []byte, kind byte, key, value []byte) []byte {
	rep = append(rep, kind)
	rep = binary.AppendUvarint(rep, uint64(len(key)))
	rep = append(rep, key...)
	if kind == recordDelete {
		return rep
	}
	rep = binary.AppendUvarint(rep, uint64(len(value)))
	return append(rep, value...)
}

// noRows is the oldest pane of a store without rows.
const noRows likes.Pane = math.MaxInt64

// Seal completes the batch for a store. The argument oldest is the oldest pane in which the store may have rows. Seal
// returns the encoded batch, and the store's oldest pane afterwards.
//
// When a batch deletes old rows, the deleted range begins at the pane in the argument oldest. If each batch with a
// position deleted everything up to some pane, RocksDB would accumulate deleted ranges that all begin at the same key,
// and the cost of each read would grow with the square of the number of ranges. So each deletion begins where the
// previous one ended, and most batches have no deletion.
func (b *WriteBatch) Seal(oldest likes.Pane) ([]byte, likes.Pane) {
	if b.head == nil {
		panic("state: a write batch was applied without a call of SetHead or SetChangelog")
	}
	b.open()
	b.endSingles()
	b.endBlock()
	rep, n := b.rep, b.records+1
	b.scratch = appendChangelog(b.scratch[:0], b.head.Changelog, b.head.Epoch)
	rep = appendRecord(rep, recordPut, []byte{tagChangelog}, b.scratch)
	if b.rows {
		oldest = min(oldest, b.oldest)
	}
	if !b.keepPosition {
		n++
		if b.head.HasPosition {
			b.scratch = b.head.Position.Append(b.scratch[:0])
			rep = appendRecord(rep, recordPut, []byte{tagPosition}, b.scratch)
		} else {
			rep = appendRecord(rep, recordDelete, []byte{tagPosition}, nil)
		}
		if steps := b.head.Position.Imports.Steps; steps > 0 && !b.head.Unchecked {
			n++
			b.scratch = binary.AppendUvarint(b.scratch[:0], steps)
			rep = appendRecord(rep, recordPut, []byte{tagChecked}, b.scratch)
		}
		if keep := b.head.FirstKept(); oldest < keep {
			n++
			b.scratch = AppendRowKey(b.scratch[:0], oldest, "")
			from := len(b.scratch)
			b.scratch = AppendRowKey(b.scratch, keep, "")
			rep = appendRecord(rep, recordDeleteRange, b.scratch[:from], b.scratch[from:])
			oldest = keep
		}
	}
	binary.LittleEndian.PutUint32(rep[8:], n)
	b.rep = rep
	return rep, oldest
}
