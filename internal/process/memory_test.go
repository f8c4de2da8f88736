package process

import (
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"
)

func TestContainerMemory(t *testing.T) {
	const v2, v1 = "0::/\n", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n"
	for _, tt := range []struct {
		name  string
		files map[string]string
		want  int64 // 0: no limit
	}{
		{"no control groups", nil, 0},
		{"a container", map[string]string{"proc/self/cgroup": v2, "sys/fs/cgroup/memory.max": "536870912\n"}, 512 << 20},
		{"a container without a limit", map[string]string{"proc/self/cgroup": v2, "sys/fs/cgroup/memory.max": "max\n"}, 0},
		{"a service of systemd", map[string]string{
			"proc/self/cgroup":                                      "0::/system.slice/counter.service\n",
			"sys/fs/cgroup/system.slice/memory.max":                 "1073741824\n",
			"sys/fs/cgroup/system.slice/counter.service/memory.max": "max\n",
		}, 1 << 30},
		{"control groups of version 1",
			map[string]string{"proc/self/cgroup": v1, "sys/fs/cgroup/memory/memory.limit_in_bytes": "268435456\n"},
			256 << 20},
		{"control groups of version 1, without a limit", map[string]string{"proc/self/cgroup": v1,
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n"}, 0},
	} {
		root := rootWith(t, tt.files)
		got, limited := ContainerMemory(root)
		if limited != (tt.want > 0) || limited && got != tt.want {
			t.Errorf("%s: got %d, %v, want %d", tt.name, got, limited, tt.want)
		}
	}
}

func TestLimitMemory(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	root := rootWith(t, map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "1000000000\n"})
	for _, tt := range []struct {
		name         string
		before, want int64
	}{
		{"without GOMEMLIMIT", math.MaxInt64, 900_000_000},
		{"with GOMEMLIMIT", 950_000_000, 950_000_000},
	} {
		debug.SetMemoryLimit(tt.before)
		limitMemory(root)
		if got := debug.SetMemoryLimit(-1); got != tt.want {
			t.Errorf("%s: the limit is %d, want %d", tt.name, got, tt.want)
		}
	}
}

// rootWith returns the root of a file system with these files.
func rootWith(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return root
}
