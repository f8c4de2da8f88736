//go:build unix

package main

import (
	"context"
	"syscall"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// throttle stops a process whenever it has used more than throttledShare, as a container's quota does. Unlike a
// cgroup, that needs no privileges.
func throttle(ctx context.Context, pid int, until time.Time) error {
	began := time.Now()
	before := program.CPU(pid)
	for time.Now().Before(until) && wait.Sleep(ctx, 2*time.Millisecond) {
		signal := syscall.SIGCONT
		if used := program.CPU(pid) - before; used.Seconds() > throttledShare*time.Since(began).Seconds() {
			signal = syscall.SIGSTOP
		}
		if err := syscall.Kill(pid, signal); err != nil {
			return err
		}
	}
	return syscall.Kill(pid, syscall.SIGCONT)
}
