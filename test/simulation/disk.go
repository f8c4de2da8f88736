package simulation

import (
	"errors"
	"fmt"

	"distributed-counter/processor/state"
)

// stores gives a processor the disks of its host, until the processor ends or is
// killed.
type stores struct{ l *life }

var errKilled = errors.New("this process was killed")

func (s stores) Open(p int) (state.Store, error) {
	s.l.h.w.waitForDisk(writesPerOpen)
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	if s.l.dead {
		return nil, errKilled
	}
	if s.l.h.full.Load() {
		return nil, errFull
	}
	disk := s.l.h.disks[p]
	m, err := disk.Open()
	if err != nil {
		return nil, err
	}
	s.l.open[p] = &store{Store: m, l: s.l, partition: p}
	return s.l.open[p], nil
}

func (s stores) Space() error {
	if s.l.h.full.Load() {
		return errFull
	}
	return nil
}

func (s stores) Destroy(p int) error {
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	if s.l.dead {
		return errKilled
	}
	s.l.h.w.counters.add("stores destroyed")
	return s.l.h.disks[p].Destroy()
}

func (s stores) Partitions() ([]int, error) { return nil, nil }

// errFull is the error of a full disk. It also wraps state.ErrDamaged, to test that a
// processor ignores reports of damage while the disk is full.
var errFull = fmt.Errorf("%w: %w", state.ErrNoSpace, state.ErrDamaged)

// store wraps a state.Store. Its method Apply offers two moments at which a test can kill the process:
// before and after the store applies what was committed to Kafka.
type store struct {
	state.Store
	l         *life
	partition int
}

func (s *store) Apply(b *state.WriteBatch) error {
	s.l.h.w.waitForDisk(1)
	s.l.mu.Lock()
	n, at := s.l.applies, s.l.atApply
	s.l.applies++
	s.l.mu.Unlock()
	if at != nil {
		at(2 * n)
	}
	if s.l.h.full.Load() {
		return errFull
	}
	err := s.Store.Apply(b)
	if at != nil {
		at(2*n + 1)
	}
	return err
}

func (s *store) Close() error {
	s.l.mu.Lock()
	delete(s.l.open, s.partition)
	s.l.mu.Unlock()
	return s.Store.Close()
}

// killAtApply calls the given function at the n-th step from now on, counted from 0. Each call of the store's
// Apply counts as two steps: an even step just before the call, and an odd step just after it.
func (l *life) killAtApply(n int, die func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n += 2 * l.applies
	l.atApply = func(at int) {
		if at == n {
			die()
		}
	}
}
