// Package disk watches the space on the disk that holds a process's state. If the disk
// is full, the process does not end: it waits for space, and reports why it is waiting.
//
// Callers need not care how free space is measured, or how much of it is
// enough. RocksDB cannot be trusted with a full disk: in Debian's build of RocksDB, an
// assertion fails when a store is opened on a full disk. That ends the process,
// and after a few such crashes, the store would count as damaged. So a [Guard]
// keeps a reserve of free space. While less space than this reserve is free, no store is
// opened and no write batch is applied. The reserve leaves room for open stores to
// flush what they have in memory. Nothing is lost: what was not applied can
// still be read from Kafka. The scratch files of [Keys] keep the same reserve.
//
// This package is public only for compatibility, and is not meant for other modules.
package disk
