//go:build !unix

package openfiles

// Limit returns 0, because the limit is not known on this system.
func Limit() uint64 { return 0 }
