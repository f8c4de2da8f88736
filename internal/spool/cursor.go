package spool

import (
	"errors"
	"iter"
)

// A Cursor steps through what a function such as [Sorter.Each] yields, so that two sorted sequences can be merged.
type Cursor[T any] struct {
	Value T
	OK    bool  // false after the last value
	Err   error // why the values have ended early

	next  func() (T, bool)
	Close func() // must be called
}

var errClosed = errors.New("the cursor is closed")

// NewCursor returns a cursor at the first value.
func NewCursor[T any](each func(func(T) error) error) *Cursor[T] {
	c := new(Cursor[T])
	c.next, c.Close = iter.Pull(func(yield func(T) bool) {
		c.Err = each(func(v T) error {
			if !yield(v) {
				return errClosed
			}
			return nil
		})
	})
	c.Next()
	return c
}

// Next moves to the next value.
func (c *Cursor[T]) Next() { c.Value, c.OK = c.next() }
