package state

import (
	"maps"
	"slices"
	"sync"
)

// memoryDisks are the memory stores of a process. A store keeps its content
// when it is closed, until it is destroyed or the process ends. So a task that
// returns to its partition restores only what it has missed.
type memoryDisks struct {
	mu          sync.Mutex // guards byPartition
	byPartition map[int]*Disk
}

func (d *memoryDisks) Open(partition int) (Store, error) {
	d.mu.Lock()
	disk := d.byPartition[partition]
	if disk == nil {
		disk = &Disk{lossless: true}
		d.byPartition[partition] = disk
	}
	d.mu.Unlock()
	m, err := disk.Open()
	if err != nil {
		return nil, err
	}
	return m, nil
}

func (d *memoryDisks) Destroy(partition int) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	disk := d.byPartition[partition]
	if disk == nil {
		return nil
	}
	if err := disk.Destroy(); err != nil {
		return err
	}
	delete(d.byPartition, partition)
	return nil
}

func (d *memoryDisks) Partitions() ([]int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(maps.Keys(d.byPartition)), nil
}

func (d *memoryDisks) Interrupt() {}

func (d *memoryDisks) Free() {}
