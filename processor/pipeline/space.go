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

// damaged reports whether a store has to be deleted and restored. A full disk
// is not damage, even if the error also wraps state.ErrDamaged.
func damaged(err error) bool {
	return errors.Is(err, state.ErrDamaged) && !errors.Is(err, state.ErrNoSpace)
}
