//go:build cgo

package pairrocks

import (
	"encoding/binary"
	"time"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
)

// A deleted row stays in older tables until a compaction meets it. RocksDB's own periodic compaction does not wake up
// in an idle store, so each open store is compacted in full once a day. The time of that is kept in the store, because
// a process may not live for a day.

// lastCompaction returns when the store was last compacted in full. A new store begins with the present.
func (s *rocksStore) lastCompaction() (time.Time, error) {
	value, err := s.get([]byte(compactedKey))
	if err != nil {
		return time.Time{}, err
	}
	if value == nil {
		now := time.Now()
		return now, s.noteCompaction(now)
	}
	ms, _ := binary.Varint(value) // if it is malformed, a compaction is due
	return time.UnixMilli(ms), nil
}

func (s *rocksStore) noteCompaction(t time.Time) error {
	return rocks.Classify(s.db.Put(s.write, []byte(compactedKey), binary.AppendVarint(nil, t.UnixMilli())))
}

// A scan of an erased viewer's likes passes over the deleted rows, which takes seconds for a million.
// So the rows of a viewer are compacted once a write has deleted manyDeleted of them, and no further such write has
// come for emptiedQuiet.
const manyDeleted, emptiedQuiet = 4096, 3 * time.Second

// noteEmptied takes the rows of a write, in which those of an erasure come one after the other.
func (s *rocksStore) noteEmptied(rows []pairs.Row) {
	run := 0
	for i, r := range rows {
		if r.Exists || i > 0 && r.Viewer != rows[i-1].Viewer {
			run = 0
		} else if run++; run == manyDeleted {
			select {
			case s.emptied <- r.Viewer:
			default: // a long compaction is under way, and the daily one takes the rest
			}
		}
	}
}

// maintain looks after the store until it is closed. It need not report errors: after a failed flush or compaction,
// RocksDB fails the next Apply.
func (s *rocksStore) maintain(compacted time.Time) {
	tick := time.NewTicker(every.PairStoreCheck)
	defer tick.Stop()
	emptied := make(map[string]bool)
	var quiet <-chan time.Time
	for {
		select {
		case viewer := <-s.emptied:
			emptied[viewer], quiet = true, time.After(emptiedQuiet)
			continue
		case <-quiet:
			for viewer := range emptied {
				_ = s.gate.Write(func() error {
					s.db.CompactRangeOpt(grocksdb.Range{Start: appendID(nil, viewer), Limit: endOf(viewer)}, s.compact)
					return nil
				})
			}
			clear(emptied)
			continue
		case <-tick.C:
		case <-s.closing:
			return
		}
		_ = s.gate.Write(s.trim) // the share shrinks when other stores are opened
		if now := time.Now(); now.Sub(compacted).Abs() >= every.PairCompaction && s.gate.Write(s.compactAll) == nil {
			compacted = now
		}
	}
}

// compactAll rewrites the store without its deleted rows. One store at a time does so, to spare the disk and the CPU.
func (s *rocksStore) compactAll() error {
	select {
	case s.folder.compacting <- struct{}{}:
		defer func() { <-s.folder.compacting }()
	case <-s.closing:
		return state.ErrClosed
	}
	began := time.Now()
	s.db.CompactRangeOpt(grocksdb.Range{}, s.compact)
	select {
	case <-s.closing: // which may have cut the compaction short
		return state.ErrClosed
	default:
	}
	if err := s.noteCompaction(began); err != nil {
		return err
	}
	// This also replaces the manifest that names the old tables.
	return rocks.Classify(s.db.Flush(s.flush))
}
