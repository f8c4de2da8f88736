package state_test

import (
	"testing"

	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
)

func TestMemory(t *testing.T) {
	statetest.Run(t, func(testing.TB) statetest.Disk { return statetest.InMemory() })
}

// The memory stores of a process pass the suite that TestMemory runs on a simulated disk.
func TestMemoryOfProcess(t *testing.T) {
	dir := openMemory(t)
	partition := 0
	statetest.Run(t, func(testing.TB) statetest.Disk {
		partition++
		return ofProcess{dir, partition}
	})
}

// ofProcess implements statetest.Disk.
type ofProcess struct {
	dir       *state.Dir
	partition int
}

func (p ofProcess) Open() (state.Store, error) { return p.dir.Open(p.partition) }
func (p ofProcess) Destroy() error             { return p.dir.Destroy(p.partition) }
