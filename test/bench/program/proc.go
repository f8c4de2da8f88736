package program

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// clockTick is the unit of times in /proc/PID/stat, the same on every Linux.
const clockTick = 10 * time.Millisecond

// CPU returns the CPU time that a process has used so far, or 0 if it cannot be
// read.
func CPU(pid int) time.Duration {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(b), ") ")
	f := strings.Fields(rest)
	if len(f) < 13 {
		return 0
	}
	user, _ := strconv.ParseInt(f[11], 10, 64) // cannot fail: the kernel writes a number
	system, _ := strconv.ParseInt(f[12], 10, 64)
	return time.Duration(user+system) * clockTick
}

// Resident returns a process's resident memory in bytes, or 0 if it cannot be
// read.
func Resident(pid int) int64 { return status(pid, "VmRSS") }

// Peak returns the most resident memory in bytes that a process has had, or 0
// if that number cannot be read. Peak must be called before the process ends. The system
// also reports a peak for an ended process, but that number can be too high: it includes the memory
// that the benchmark itself had when it forked the process.
func Peak(pid int) int64 { return status(pid, "VmHWM") }

// status reads the named field of /proc/PID/status, and converts it from kilobytes to bytes.
func status(pid int, name string) int64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(text)) {
		if value, is := strings.CutPrefix(line, name+":"); is {
			kb, _ := strconv.ParseInt(strings.Fields(value)[0], 10, 64) // cannot fail: the kernel writes a number
			return kb << 10
		}
	}
	return 0
}

// ForgetPeak resets a process's Peak to its current memory.
func ForgetPeak(pid int) error {
	const peak = "5" // the value of clear_refs that resets the peak
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte(peak), 0o200); err != nil {
		return fmt.Errorf("reset peak memory of process %d: %w", pid, err)
	}
	return nil
}

// Network holds the system's TCP statistics, over all processes.
type Network struct {
	Bytes   int64 // the memory that socket buffers take
	Orphans int64 // connections that no process owns any more; they may still hold unsent bytes
}

// ReadNetwork returns the statistics, or zeros if they cannot be read.
func ReadNetwork() (n Network) {
	text, err := os.ReadFile("/proc/net/sockstat")
	if err != nil {
		return n
	}
	for line := range strings.Lines(string(text)) {
		numbers, is := strings.CutPrefix(line, "TCP:")
		if !is {
			continue
		}
		f := strings.Fields(numbers)
		for i := 0; i+1 < len(f); i += 2 {
			value, _ := strconv.ParseInt(f[i+1], 10, 64) // cannot fail: the kernel writes a number
			switch f[i] {
			case "mem":
				n.Bytes = value * int64(os.Getpagesize())
			case "orphan":
				n.Orphans = value
			}
		}
	}
	return n
}
