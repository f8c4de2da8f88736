// Package wait sleeps and polls, until a context ends.
package wait

import (
	"context"
	"errors"
	"time"
)

// Sleep waits until d has passed or ctx has ended. It reports whether ctx is
// still alive.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
	return ctx.Err() == nil
}

// ErrTooLong means that [Until] has lost its patience.
var ErrTooLong = errors.New("waited too long")

// Until calls done, with a pause between the calls, until it reports true or fails. If that takes longer than
// patience, Until returns [ErrTooLong].
func Until(ctx context.Context, pause, patience time.Duration, done func() (bool, error)) error {
	began := time.Now()
	for {
		ok, err := done()
		switch {
		case ok || err != nil:
			return err
		case time.Since(began) > patience:
			return ErrTooLong
		case !Sleep(ctx, pause):
			return ctx.Err()
		}
	}
}
