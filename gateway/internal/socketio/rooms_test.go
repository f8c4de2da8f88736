package socketio_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/testing/sockettest"

	"pgregory.net/rapid"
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

// SetRooms moves a socket into exactly the rooms of the list.
func TestSetRooms(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		client := w.enter()
		socket := w.socket(0)
		send := func(rooms ...string) (reached int) {
			for _, room := range rooms {
				reached += w.main.Send(room, w.message("to", room))
			}
			return reached
		}
		socket.SetRooms([]string{"a", "b", "b"})
		if got := send("a", "b", "c"); got != 2 {
			w.Errorf("the socket is in rooms a and b: it got %d of the messages to a, b and c, want 2", got)
		}
		w.read(client, `42["to","a"]`, `42["to","b"]`)

		socket.SetRooms([]string{"b", "c"})
		if got := send("a", "b", "c"); got != 2 {
			w.Errorf("the socket is in rooms b and c: it got %d of the messages to a, b and c, want 2", got)
		}
		w.read(client, `42["to","b"]`, `42["to","c"]`)

		if got := socket.Rooms(); !slices.Equal(got, []string{"b", "c"}) {
			w.Errorf("got rooms %q, want b and c", got)
		}
		socket.SetRooms(nil)
		if got := send("a", "b", "c", "d"); got != 0 || len(w.main.Rooms()) != 0 {
			w.Errorf("the socket is in no room: it got %d messages, and the rooms %q still exist; want neither",
				got, w.main.Rooms())
		}
		w.quiet(client)
	})
}

// After any series of changes, a message to a room reaches exactly its members.
func TestRoomsAgainstAModel(t *testing.T) {
	names := []string{"a", "b", "c", "d"}
	rapid.Check(t, func(r *rapid.T) {
		inWorld(t, engineio.Config{}, func(w *world) {
			const clients = 3
			var sockets []*socketio.Socket
			received := make([][]string, clients)
			for i := range clients {
				client := w.enter()
				sockets = append(sockets, w.socket(i))
				go func() {
					for {
						e, err := client.Next()
						if err != nil {
							return
						}
						received[i] = append(received[i], e.Name)
					}
				}()
			}
			gone := make([]bool, clients)
			model := make([]map[string]bool, clients)
			for i := range model {
				model[i] = make(map[string]bool)
			}
			want := make([][]string, clients)
			for step := range rapid.IntRange(1, 20).Draw(r, "steps") {
				i := rapid.IntRange(0, clients-1).Draw(r, "client")
				room := rapid.SampledFrom(names).Draw(r, "room")
				if rapid.IntRange(0, 6).Draw(r, "what") > 0 {
					list := rapid.SliceOf(rapid.SampledFrom(names)).Draw(r, "list")
					clear(model[i])
					for _, name := range list {
						model[i][name] = true
					}
					sockets[i].SetRooms(list)
				} else {
					clear(model[i])
					gone[i] = true
					sockets[i].Close()
					synctest.Wait()
				}
				if gone[i] { // SetRooms has no effect on a closed socket
					clear(model[i])
				}
				event := fmt.Sprint(step)
				reached := w.main.Send(room, w.message(event))
				for j := range clients {
					if model[j][room] {
						want[j] = append(want[j], event)
						reached--
					}
				}
				if reached != 0 {
					r.Fatalf("step %d: a message to %s reached %d clients more than are in the room", step, room, reached)
				}
			}
			synctest.Wait()
			for i := range clients {
				if !slices.Equal(received[i], want[i]) {
					r.Fatalf("client %d received %q, want %q", i, received[i], want[i])
				}
			}
		})
	})
}

// Broadcast reaches all sockets of its namespace, and no socket of another namespace.
func TestBroadcast(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		first, second, other := w.enter(), w.enter(), w.open()
		w.send(other, "40/custom,")
		other.ReadText()
		synctest.Wait()
		if got := w.main.Broadcast(w.message("all", 1)); got != 2 || w.main.Sockets() != 2 {
			w.Errorf("reached %d of %d sockets, want 2 of 2", got, w.main.Sockets())
		}
		w.read(first, `42["all",1]`)
		w.read(second, `42["all",1]`)
		w.quiet(other)
	})
}

// A slow client gets only the newest message per event and key, whether the message was
// sent to a room or to the client alone.
func TestOnlyTheNewestPerKey(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		client := w.enter()
		socket := w.socket(0)
		socket.SetRooms([]string{"cat", "dog"})
		socket.Emit("first") // the write of this event blocks, so the following events are queued
		synctest.Wait()
		for i := range 100 {
			for _, video := range []string{"cat", "dog"} {
				m, err := w.main.PrepareLatest(video, "count", video, i)
				if err != nil {
					w.Fatal(err)
				}
				w.main.Send(video, m)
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
		w.app.connect = func(s *socketio.Socket, _ json.RawMessage) error {
			s.SetRooms([]string{"room"})
			return nil
		}
		for range deaf {
			w.enter()
		}
		healthy := w.enter()
		synctest.Wait()
		for i := range 100 {
			w.main.Send("room", w.message("news", i))
			begin := time.Now()
			w.read(healthy, fmt.Sprintf(`42["news",%d]`, i))
			if got := time.Since(begin); got != 0 {
				w.Errorf("message %d reached the healthy client after %v, want no delay", i, got)
			}
		}
		synctest.Wait()
		stats := w.server.Stats()
		if stats.Closed[engineio.SlowClient] != deaf || stats.Sessions != 1 || w.main.Size("room") != 1 {
			w.Errorf("got %d slow clients disconnected, %d sessions and %d sockets in the room; want %d, 1 and 1",
				stats.Closed[engineio.SlowClient], stats.Sessions, w.main.Size("room"), deaf)
		}
	})
}

// A socket may be in ten thousand rooms: limits are up to the application. The rooms are removed
// when the client disconnects.
func TestManyRooms(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		rooms := make([]string, 10_000)
		for i := range rooms {
			rooms[i] = fmt.Sprint("room ", i)
		}
		client, err := sockettest.Connect(w.Context(), w.options())
		if err != nil {
			w.Fatal(err)
		}
		w.socket(0).SetRooms(rooms)
		if got := len(w.main.Rooms()); got != 10_000 {
			w.Errorf("got %d rooms, want 10,000", got)
		}
		client.Close()
		synctest.Wait()
		if got := len(w.main.Rooms()); got != 0 {
			w.Errorf("after the client has gone: got %d rooms, want none", got)
		}
	})
}
