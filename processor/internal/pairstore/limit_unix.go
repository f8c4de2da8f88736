//go:build cgo && unix

package pairstore

import "syscall"

// fileLimit returns how many files the process may open, or 0 if that is not known.
func fileLimit() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return limit.Cur
}
