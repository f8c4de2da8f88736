package store

import "github.com/cockroachdb/pebble/v2/vfs"

// These names serve the tests that run a whole gateway. They are external, because package server imports this one.
const (
	FlushEvery  = flushEvery
	TestReserve = testReserve
)

var (
	AllRows  = allRows
	SyncRoot = syncRoot
)

// OpenOn opens a store on another file system.
func OpenOn(fs vfs.FS, cfg Config) (*Store, error) {
	cfg.fs = fs
	return Open(cfg)
}
