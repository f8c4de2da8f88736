package pipeline

import (
	"errors"

	"distributed-counter/processor/state"
)

// hold returns the reason why the task must not write now, or nil if it may write.
func (t *task) hold() error {
	if t.w.cfg.Hold == nil {
		return nil
	}
	return t.w.cfg.Hold()
}

// checkSpace tells the group of COUNT whether the disk of the stores is full, so that other processors
// take the partitions over. It needs a Config.Stores with the method Space, as package disk makes them.
func (m *member) checkSpace() {
	disk, ok := m.w.cfg.Stores.(interface{ Space() error })
	if !ok || m.stage.name != stageCount {
		return
	}
	full := errors.Is(disk.Space(), state.ErrNoSpace)
	if m.group.SetUnable(full) && full {
		m.w.cfg.Log.Info("the disk is full: processors with space take over the counts; if there is none, counting waits")
	}
}

// damaged reports whether a store has to be deleted and restored. A full disk
// is not damage, even if the error also wraps state.ErrDamaged.
func damaged(err error) bool {
	return errors.Is(err, state.ErrDamaged) && !errors.Is(err, state.ErrNoSpace)
}
