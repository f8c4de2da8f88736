// Package rocksdb links RocksDB into a program. No other package imports the stores that need it, so only programs
// that keep their state on a disk pay for linking it.
package rocksdb
