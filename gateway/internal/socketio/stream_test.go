package socketio_test

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"testing"
	"testing/synctest"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
)

func TestServerSentEvents(t *testing.T) {
	for _, tc := range []struct{ packet, want string }{
		{`2["live_counts",{"id":"cat","text":"a\nb"}]`, "event: live_counts\ndata: {\"id\":\"cat\",\"text\":\"a\\nb\"}\n\n"},
		{`2["without argument"]`, "event: without argument\ndata: \n\n"},
		{`2["a \"name\",\n",1]`, "event: a \\\"name\\\",\\n\ndata: 1\n\n"},
		{`30[]`, ""}, // not an event
	} {
		if got := string(socketio.AppendEvent(nil, []byte(tc.packet))); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.packet, got, tc.want)
		}
	}
}

// If the application refuses a client, this package writes no response, and no session remains.
func TestRefusedStream(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		refusal := errors.New("not now")
		w.app.connect = func(*socketio.Socket, json.RawMessage) error { return refusal }
		answer := httptest.NewRecorder()
		err := w.main.ServeEvents(answer, httptest.NewRequest("GET", "/events", nil), func(*socketio.Socket) {
			t.Error("a refused client has entered")
		})
		if !errors.Is(err, refusal) || answer.Body.Len() > 0 {
			t.Errorf("got error %v and body %q, want %v and none", err, answer.Body, refusal)
		}
		synctest.Wait()
		if got := w.server.Stats(); got.Sessions != 0 || w.main.Sockets() != 0 {
			t.Errorf("%d sessions and %d sockets are left, want none", got.Sessions, w.main.Sockets())
		}
		w.noted("connect / ")
	})
}
