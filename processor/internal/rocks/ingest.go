//go:build cgo

package rocks

import (
	"errors"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strconv"

	"distributed-counter/processor/state"

	"github.com/linxGnu/grocksdb"
)

// A large write batch bypasses RocksDB's memtable: the store sorts the batch, writes it as a table, and
// has RocksDB ingest that table. That takes far less CPU time than inserting unsorted keys. Insert hints and a vector
// memtable save little, and pausing compactions during a restore only postpones them.
const (
	// A batch is large if it would fill at least 1/ingestShare of a write buffer, and has at least
	// leastIngested bytes. An ingestion waits for the disk several times, which does not pay off for less.
	ingestShare   = 4
	leastIngested = 512 << 10
	// slowdownTables is the number of tables in level 0 at which RocksDB slows down writes, so that
	// compactions can catch up. It is RocksDB's default.
	slowdownTables = 20
	// ingestName is the name of the table in the store's directory until RocksDB has ingested the table.
	ingestName = "ingest.tmp"
)

// mayIngest reports whether a batch of the given size, in bytes, should be ingested.
func (r *rocksStore) mayIngest(size int) bool {
	// RocksDB puts an ingested table as deep as it can without passing a table with overlapping keys. In an empty
	// store, that would be the deepest level. No compaction reaches that level, so deleted rows would stay there.
	if size < r.shared.ingestFrom || !r.hasHead {
		return false
	}
	// RocksDB never slows down ingestions. So while compactions are behind, batches go through the memtable.
	tables, err := strconv.Atoi(r.db.GetProperty("rocksdb.num-files-at-level0"))
	return err == nil && tables < slowdownTables
}

// ingest applies sorted changes atomically. The changes include the store's head, which every earlier batch has
// written too. So RocksDB flushes its memtable first, and a crash cannot lose an earlier batch but keep this one.
func (r *rocksStore) ingest(changes iter.Seq[state.Change]) (err error) {
	defer func() { err = errors.Join(err, removeIngested(r.dir)) }()
	path := filepath.Join(r.dir, ingestName)
	if err := r.writeTable(path, changes); err != nil {
		return Classify(err)
	}
	// RocksDB copies the file. Moving it would need a hard link, which some file systems lack. Also, unlike
	// the original file, the copy stays in the kernel's page cache, so later look-ups need not wait for the disk.
	return Classify(r.db.IngestExternalFile([]string{path}, r.shared.ingest))
}

func (r *rocksStore) writeTable(path string, changes iter.Seq[state.Change]) error {
	w := grocksdb.NewSSTFileWriter(r.shared.env, r.shared.options)
	defer w.Destroy()
	if err := w.Open(path); err != nil {
		return err
	}
	for c := range changes {
		var err error
		if c.Deletes() {
			err = w.Delete(c.Key)
		} else {
			err = w.Put(c.Key, c.Value)
		}
		if err != nil {
			return err
		}
	}
	return w.Finish()
}

// removeIngested removes the temporary file of an ingestion, if there is one.
func removeIngested(dir string) error {
	if err := os.Remove(filepath.Join(dir, ingestName)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
