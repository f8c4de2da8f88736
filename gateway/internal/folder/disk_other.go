//go:build !linux && !darwin

package folder

// DiskBytes returns 0, because the size of a disk is not known on this system.
func DiskBytes(string) uint64 { return 0 }
