//go:build unix

package openfiles

import "syscall"

// Limit returns how many files the process may open, or 0 if that is not known. Go raises the soft limit to the hard
// one when a program starts.
func Limit() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return limit.Cur
}
