//go:build cgo

package rocksdb

import (
	"distributed-counter/processor/internal/pairrocks"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/pipeline"
)

// Engine returns the stores in RocksDB.
func Engine() pipeline.Engine {
	return pipeline.Engine{Counts: rocks.InFolder, Pairs: pairrocks.InFolder}
}
