//go:build !cgo

package rocksdb

import "distributed-counter/processor/pipeline"

// Engine returns no stores, since RocksDB needs cgo.
func Engine() pipeline.Engine { return pipeline.Engine{} }
