// Package broker is the Kafka broker that is embedded in `make run`: franz-go's
// kfake with its data on disk, and with two things that kfake lacks.
//
// A transaction survives kill -9 as a whole or not at all. kfake ends a transaction
// with one write per partition. So this package first writes down the decision to
// commit. After a kill, the next start commits that transaction and aborts all other
// open ones (recover.go).
//
// The data is bounded. kfake's own cleaner can lose committed records, so it is turned
// off. Instead, this package deletes expired segments, compacts the compacted topics,
// and compresses the others (clean.go). A cleaning prepares new files while kfake runs, and
// then restarts kfake on them. Clients see their connections close, and repeat their
// requests.
//
// Like Kafka, the broker writes each batch to a file before it answers, and does not
// wait for the disk. But there is no second copy, so a power failure may lose the last
// seconds, and may leave a transaction incomplete.
//
// kfake renames files that it has open, which Windows refuses. There, the broker must keep
// its data in memory (memory.go), and loses it at each stop.
//
// Callers need not care about any of this. The package depends on the layout of kfake's files;
// only files.go and state.go know that layout. Decision 33 in docs/decisions explains this design.
package broker
