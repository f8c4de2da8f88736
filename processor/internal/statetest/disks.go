package statetest

import (
	"sync"

	"distributed-counter/processor/state"
)

// InMemory returns a new [Disk] in memory.
func InMemory() Disk { return memoryDisk{new(state.Disk)} }

type memoryDisk struct{ *state.Disk }

func (d memoryDisk) Open() (state.Store, error) { return d.Disk.Open() }

// BehindWriteBack returns a [Disk] whose stores have a write-back buffer of limit bytes.
func BehindWriteBack(d Disk, limit int) Disk { return behindWriteBack{d, limit} }

type behindWriteBack struct {
	Disk
	limit int
}

func (d behindWriteBack) Open() (state.Store, error) {
	s, err := d.Disk.Open()
	if err != nil {
		return nil, err
	}
	return state.NewWriteBack(s, d.limit, new(sync.Mutex))
}
