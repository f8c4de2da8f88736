//go:build !linux && !darwin

package folder

import "math"

// DiskBytes returns 0, because the size of a disk is not known on this system.
func DiskBytes(string) uint64 { return 0 }

func freeBytes(string) uint64 { return math.MaxUint64 }
