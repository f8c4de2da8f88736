package wait_test

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/wait"
)

func TestUntil(t *testing.T) {
	for name, tc := range map[string]struct {
		doneAt, failsAt int // the number of the call
		deadline        time.Duration
		calls           int
		want            error
	}{
		"at once":       {doneAt: 1, deadline: time.Hour, calls: 1},
		"later":         {doneAt: 3, deadline: time.Hour, calls: 3},
		"a failure":     {failsAt: 2, deadline: time.Hour, calls: 2, want: io.EOF},
		"never":         {deadline: time.Hour, calls: 6, want: wait.ErrTooLong},
		"a context end": {deadline: 1500 * time.Millisecond, calls: 2, want: context.DeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), tc.deadline)
			defer cancel()
			calls := 0
			err := wait.Until(ctx, time.Second, 4*time.Second, func() (bool, error) {
				calls++
				if calls == tc.failsAt {
					return false, io.EOF
				}
				return calls == tc.doneAt, nil
			})
			if calls != tc.calls || !errors.Is(err, tc.want) {
				t.Errorf("%s: %v after %d calls, want %v after %d", name, err, calls, tc.want, tc.calls)
			}
		})
	}
}
