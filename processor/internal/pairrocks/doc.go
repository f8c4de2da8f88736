// Package pairrocks keeps the stores of package pairstore in RocksDB.
package pairrocks
