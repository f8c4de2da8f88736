package simulation

import (
	"fmt"
	"os"
	"path/filepath"

	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
)

// folder is a data folder that no host has at the moment.
type folder struct {
	dir   string
	disks map[int]*state.Disk
	pairs pipeline.PairStores
}

func (o *careless) emptyFolder() folder {
	f := folder{dir: o.t.TempDir(), disks: make(map[int]*state.Disk)}
	for p := range o.plan.repartitionPartitions {
		f.disks[p] = new(state.Disk)
	}
	return f
}

// swap gives a stopped host another folder, and returns the one that it had.
func (h *host) swap(f folder) folder {
	had := folder{h.dir, h.disks, h.pairs}
	h.dir, h.disks, h.pairs = f.dir, f.disks, f.pairs
	return had
}

// forgetOrigins makes the host's folder look like one of a release that recorded no origins.
func (h *host) forgetOrigins() {
	files, _ := filepath.Glob(filepath.Join(h.dir, "changelog-*-origin"))
	for _, file := range files {
		if err := os.Remove(file); err != nil {
			h.w.addViolation("forget the origins of %s: %v", h.name, err)
		}
	}
}

// listedStores are stores that a starting processor finds in its folder.
type listedStores struct{ stores }

func (s listedStores) Partitions() (found []int, err error) {
	for p := range s.l.h.w.plan.repartitionPartitions {
		store, err := s.Open(p)
		if err != nil {
			return nil, err
		}
		if _, filled, _ := store.Head(); filled {
			found = append(found, p)
		}
		if err := store.Close(); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// setAside implements [pipeline.Config.SetAside]. No operator fetches the store back, so it is dropped.
func (l *life) setAside(p int) (string, error) {
	l.h.w.counters.add("stores set aside")
	return fmt.Sprint("aside-", p), stores{l}.Destroy(p)
}
