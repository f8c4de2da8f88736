package socketio_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/testing/sockettest"

	"github.com/gorilla/websocket"
)

// The server sends attachments back unchanged. The official test suite of Socket.IO expects this.
func TestAttachments(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		client := w.enter()
		both := `{"_placeholder":true,"num":0},{"_placeholder":true,"num":1}`
		for _, c := range []struct{ send, want string }{
			{`452-["message",` + both + `]`, `452-["message-back",` + both + `]`},
			{`452-789["message-with-ack",` + both + `]`, `462-789[` + both + `]`},
		} {
			w.send(client, c.send)
			client.Conn.WriteMessage(websocket.BinaryMessage, []byte{1, 2, 3})
			client.Conn.WriteMessage(websocket.BinaryMessage, []byte{4, 5, 6})
			w.read(client, c.want, "\x01\x02\x03", "\x04\x05\x06")
		}
	})
}

// The total size of a packet's attachments has the same limit as one message. So a packet
// that is never completed cannot hold more memory than the largest complete packet.
func TestAttachmentsAreBounded(t *testing.T) {
	inWorld(t, engineio.Config{MaxPayload: 1000}, func(w *world) {
		client := w.enter()
		for range 2 { // the limit applies to each packet separately
			w.send(client, `452-["message",1]`)
			client.Conn.WriteMessage(websocket.BinaryMessage, make([]byte, 500))
			client.Conn.WriteMessage(websocket.BinaryMessage, make([]byte, 500))
			w.read(client, `452-["message-back",1]`, string(make([]byte, 500)), string(make([]byte, 500)))
		}
		w.send(client, `452-["message",1]`)
		client.Conn.WriteMessage(websocket.BinaryMessage, make([]byte, 500))
		client.Conn.WriteMessage(websocket.BinaryMessage, make([]byte, 501))
		w.closed(client, websocket.CloseProtocolError)
	})
}

// The total size of all packets that wait for attachments is limited. A packet counts against
// the limit until it is complete or its client has gone.
func TestUnfinishedPacketsAreBounded(t *testing.T) {
	inWorld(t, engineio.Config{MaxReadBytes: 9_999}, func(w *world) {
		begin := func() *sockettest.Client {
			client := w.enter()
			w.send(client, `452-["message"`+strings.Repeat(" ", 3_000)+`]`)
			client.Conn.WriteMessage(websocket.BinaryMessage, make([]byte, 1_000))
			synctest.Wait()
			return client
		}
		first, second := begin(), begin()
		w.closed(begin(), websocket.CloseTryAgainLater)

		first.Conn.WriteMessage(websocket.BinaryMessage, []byte("end"))
		w.read(first, `452-["message-back"]`, string(make([]byte, 1_000)), "end")
		begin()
		w.closed(begin(), websocket.CloseTryAgainLater)

		second.Close()
		synctest.Wait()
		begin()
		w.closed(begin(), websocket.CloseTryAgainLater)
		if got := w.server.Stats().Closed[string(engineio.Overloaded)]; got != 3 {
			t.Errorf("%d clients were dropped, want 3", got)
		}
	})
}
