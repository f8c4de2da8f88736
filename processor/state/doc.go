// Package state stores the counts that one COUNT task has published for its partition of the repartition topic. A store
// is kept in memory, or on disk by package rocks. [OpenDir] opens the stores of a process; a [Disk] is a memory store
// that outlives a simulated process and fails on demand. All stores take the same write batches, and one
// test suite (package statetest) checks that they all behave alike.
//
// This package lays out the keys and values (see below), and needs no cgo. To write less to RocksDB, a store packs rows
// into blocks, and buffers recent publications (writeback.go).
//
// # What survives
//
// Kafka is the write-ahead log, so RocksDB keeps none of its own. A write batch becomes visible at
// once, either all of it or nothing. After a crash, the store is as it was after one of its batches,
// though perhaps not the last one. The store's [Head] identifies that batch. All later changes are
// read from the changelog again. These are the changes that the store held only in memory. Their size is at most about
// twice [Config.WriteBufferBytes] plus four times [Config.WriteBackBytes]. [Store.Close] writes everything, so a clean
// restart reads nothing again.
//
// A store is a copy of the changelog, and the last one if Kafka loses that. If a store is damaged, or has a layout
// that this program cannot read, it is reported as [ErrDamaged]; the caller destroys it and
// restores it from the changelog. For another layout, see [LayoutError].
//
// # Layout
//
// There is only one column family. Without RocksDB's own log, a batch that
// spanned several column families would not be atomic. Keys begin with a tag:
//
//	'c'                  → byte version, 4; uvarint next changelog offset;
//	                       varint leader epoch, which version 3 lacks
//	'e'                  → uvarint Imports.Steps up to which no erasure was
//	                       missed; absent if 0. Releases up to 0.16.0 ignore it
//	'p'                  → the position, as window.Position.Append writes it;
//	                       absent if none is known
//	'r' pane[8] video id → a block of rows of one pane, in ascending order of
//	                       their ids. The id of the first row is in the key.
//	                       A row is a count, as window.Count.Append writes it;
//	                       varint lifetime total at the end of the pane.
//	                       Each row after the first is preceded by its id:
//	                       a uvarint length, then the bytes.
//	'v' video id         → the video, as window.Video.Append writes it
//
// A pane is a 64-bit big-endian number with its sign bit flipped, so that byte
// order is the order of the panes, including panes before 1970. The rows of a
// pane are adjacent, ordered by the bytes of their ids.
//
// The active task publishes videos in the order of their ids, and packs rows into blocks. A [Follower]
// gets videos in the order of the changelog. It writes each row as a block of its own, and
// skips the rows that an active task has already packed into this store. So blocks never
// overlap: all ids in a block are less than the first id of the next block. Merging a Follower's rows into
// existing blocks would cost a read per write, and having no blocks would double the active task's inserts.
//
// The version under the key 'c' covers the whole layout. Every batch writes the version
// again, so every store that is not empty has a version.
package state
