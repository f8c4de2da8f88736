package rig

import (
	"fmt"
	"syscall"
)

// MostClients raises the limit on open files as far as allowed, and returns how many clients fit within it.
func MostClients() (int, error) {
	const others = 500 // descriptors reserved for everything but the clients' sockets
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0, fmt.Errorf("read the limit on open files: %w", err)
	}
	limit.Cur = limit.Max
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0, fmt.Errorf("raise the limit on open files: %w", err)
	}
	return int(min(limit.Max, 1<<30)) - others, nil
}
