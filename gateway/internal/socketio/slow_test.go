package socketio_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
)

// message prepares an event of the main namespace.
func (w *world) message(event string, args ...any) socketio.Message {
	w.Helper()
	m, err := w.main.Prepare(event, args...)
	if err != nil {
		w.Fatal(err)
	}
	return m
}

// A slow client gets only the newest message per event and key.
func TestOnlyTheNewestPerKey(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		client := w.enter()
		socket := w.socket(0)
		socket.Emit("first") // the write of this event blocks, so the following events are queued
		synctest.Wait()
		for i := range 100 {
			for _, video := range []string{"cat", "dog"} {
				m, err := w.main.PrepareLatest(video, "count", video, i)
				if err != nil {
					w.Fatal(err)
				}
				socket.Send(m)
			}
		}
		for _, m := range [][]any{{"count", "cat", "snapshot"}, {"other event", "cat"}} {
			latest, err := w.main.PrepareLatest("cat", m[0].(string), m[1:]...)
			if err != nil {
				w.Fatal(err)
			}
			socket.Send(latest)
		}
		w.read(client, `42["first"]`, `42["count","cat","snapshot"]`, `42["count","dog",99]`, `42["other event","cat"]`)
		if got := w.server.Stats().Coalesced; got != 199 {
			w.Errorf("%d messages were replaced by newer ones, want 199", got)
		}
		w.quiet(client)
	})
}

// A thousand clients that never read do not delay a client that reads. When the queue of
// a client is full, the server disconnects that client and counts it as a slow client.
func TestClientsThatNeverRead(t *testing.T) {
	const deaf = 1000
	cfg := engineio.Config{MaxQueue: 10, WriteTimeout: 5 * time.Second}
	inWorld(t, cfg, func(w *world) {
		for range deaf {
			w.enter()
		}
		healthy := w.enter()
		synctest.Wait()
		for i := range 100 {
			m := w.message("news", i)
			for _, s := range w.app.sockets {
				s.Send(m)
			}
			begin := time.Now()
			w.read(healthy, fmt.Sprintf(`42["news",%d]`, i))
			if got := time.Since(begin); got != 0 {
				w.Errorf("message %d reached the healthy client after %v, want no delay", i, got)
			}
		}
		synctest.Wait()
		stats := w.server.Stats()
		if stats.Closed[string(engineio.SlowClient)] != deaf || stats.Sessions != 1 || w.app.entered != 1 {
			w.Errorf("got %d slow clients disconnected, %d sessions and %d sockets; want %d, 1 and 1",
				stats.Closed[string(engineio.SlowClient)], stats.Sessions, w.app.entered, deaf)
		}
	})
}
