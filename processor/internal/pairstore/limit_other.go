//go:build cgo && !unix

package pairstore

func fileLimit() uint64 { return 0 }
