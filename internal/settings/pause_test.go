package settings

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/kafka/kclient"
)

// After a refused connection, a client pauses before it dials again. It skips
// the pause if its context has been canceled.
func TestFailedDialsPause(t *testing.T) {
	cl, err := kclient.New(LoopbackDialer(time.Second))
	if err != nil {
		t.Fatal(err)
	}
	cl.Close()
	dial := kclient.DialerOf(cl)
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		dial(t.Context(), "tcp", "no port")
		if took := time.Since(began); took != failedDialPause {
			t.Errorf("a failed attempt is followed by a pause of %v, want %v", took, failedDialPause)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		began = time.Now()
		dial(ctx, "tcp", "no port")
		if took := time.Since(began); took != 0 {
			t.Errorf("after the end of ctx, the pause lasts %v, want 0", took)
		}
	})
}
