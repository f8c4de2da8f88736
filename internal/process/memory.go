package process

import (
	"math"
	"os"
	"path"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
)

// LimitMemory sets the memory limit of Go's runtime to nine tenths of the container's
// limit, unless GOMEMLIMIT is set. Without a limit, garbage could fill the container, and
// the kernel would kill the process. LimitMemory is for programs that use hardly any
// memory besides that of Go's runtime.
func LimitMemory() { limitMemory("/") }

func limitMemory(root string) {
	if limit, ok := ContainerMemory(root); ok && debug.SetMemoryLimit(-1) == math.MaxInt64 {
		debug.SetMemoryLimit(limit / 10 * 9)
	}
}

// ContainerMemory returns the memory limit of this process's control groups, in
// bytes, or false if there is none. There is usually no limit outside containers, and never
// one on systems other than Linux. The argument root is the root directory of the file system.
func ContainerMemory(root string) (int64, bool) {
	least := int64(math.MaxInt64)
	read := func(name string) {
		text, err := os.ReadFile(filepath.Join(root, name))
		if n, wrong := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && wrong == nil && n > 0 {
			least = min(least, n)
		}
	}
	groups, err := os.ReadFile(filepath.Join(root, "proc/self/cgroup"))
	if err != nil {
		return 0, false
	}
	for line := range strings.Lines(string(groups)) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(parts) < 3 {
			continue
		}
		var folder, limit string
		switch parts[1] {
		case "": // version 2
			folder, limit = "sys/fs/cgroup", "memory.max"
		case "memory": // version 1
			folder, limit = "sys/fs/cgroup/memory", "memory.limit_in_bytes"
		default:
			continue
		}
		// Walk up to the root, for two reasons. First, the limits of a group's parents also
		// apply to the group. Second, in some containers, /proc/self/cgroup shows the path that the
		// group has on the host, but the group's files are mounted at the root.
		for group := path.Clean("/" + parts[2]); ; group = path.Dir(group) {
			read(path.Join(folder, group, limit))
			if group == "/" {
				break
			}
		}
	}
	const none = 1 << 60 // if there is no limit, version 1 reports a number near the largest int64
	return least, least < none
}
