// Package broker is the Kafka broker that is embedded in `make run`. It runs kfake, the
// test broker of franz-go, with the data on disk. It adds four guarantees that kfake lacks.
//
// First, a transaction survives kill -9 as a whole or not at all. kfake ends a transaction
// with one write per partition, so a kill between these writes would commit only a part of
// the transaction. This package therefore saves the decision to commit in a file before
// kfake writes anything. After a kill, the next start commits the transaction named in that
// file, and aborts all other open transactions (recover.go).
//
// Second, the size of the data is bounded. kfake's own cleaner can lose committed records, so
// it is turned off. Instead, this package deletes expired segments, compacts the topics
// that are configured for compaction, cuts deleted records off, and compresses other topics (clean.go). One round of
// this work is a cleaning. A cleaning prepares new files while kfake runs, and then restarts kfake with these
// files. Clients see their connections close, and repeat their requests. Cleaning only at the start would let a
// long run fill the disk. Compacting through the Kafka protocol would change the records' offsets, and processors
// would take the copies for another program's records.
//
// Third, what the broker has answered survives a power cut. Each answer waits until the changed files
// are synced, and concurrent answers share their syncs (sync.go). A failed sync ends the program. kfake's own
// SyncWrites syncs two files for each batch while all other requests wait, and ignores a failure.
//
// Fourth, readers notice if the folder has lost its end, as when it is put back from a copy. Each
// opening of the folder has a new leader epoch (epoch.go).
//
// A cleaning waits until the data has grown by at least 64 MiB, or once a day by 2 MiB. Likes wait during its restart,
// and with gigabytes of data they may get a 503. Offsets that another program commits in a transaction are not
// protected against a kill.
//
// Kafka's own commands work on this broker, because it corrects the answers on which they would fail (lists.go).
//
// A consumer group recovers if a member dies while it joins, because package keepalive corrects kfake's sessions.
//
// If its folder is removed, moved or replaced, the broker answers no further request, and saves nothing. Its own
// repairs and cleanings go through a handle, and so stay in the folder that it has opened.
//
// Each data folder has a cluster id of its own, by which processors tell folders apart.
//
// kfake renames files while it has them open, and Windows does not allow that. On Windows, the
// broker must therefore keep its data in memory (memory.go), and loses the data at each stop.
//
// Callers need not care about any of this. The package depends on the layout of kfake's files;
// only files.go and state.go know that layout.
//
// A fork of kfake would have to follow its frequent changes.
package broker
