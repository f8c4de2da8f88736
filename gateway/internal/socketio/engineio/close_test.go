package engineio_test

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// A client that reads slowly cannot delay Server.Close, however much is queued for that client.
func TestSlowReaderDoesNotDelayClose(t *testing.T) {
	inWorld(t, engineio.Config{PingInterval: time.Hour}, func(w *world) {
		client, _ := w.open()
		for range 400 {
			w.session(0).Send(engineio.NewMessage("", engineio.Part{Data: make([]byte, 1_000)}))
		}
		var reading sync.WaitGroup
		defer reading.Wait()
		reading.Go(func() {
			for { // 80 KB/s
				if _, err := io.CopyN(io.Discard, client.Conn.NetConn(), 8_000); err != nil {
					return
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
		ctx, cancel := context.WithTimeout(w.Context(), 2*time.Second)
		defer cancel()
		if err := w.server.Close(ctx); err != nil {
			t.Errorf("close: %v after two seconds, want nil", err)
		}
	})
}
