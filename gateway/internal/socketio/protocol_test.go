package socketio_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/testing/sockettest"

	"github.com/google/go-cmp/cmp"
	"github.com/gorilla/websocket"
)

// "The server MUST respond with either: a CONNECT packet if the connection is
// successful, with the session ID in the payload; or a CONNECT_ERROR packet if
// the connection is not allowed."
func TestConnect(t *testing.T) {
	cases := []struct {
		name, send string
		want       string   // the answer, or its beginning up to the socket's ID
		noted      []string // the expected calls of the application's methods
	}{
		{"main namespace", "40", `40{"sid":"`, []string{"connect / "}},
		{"with a payload", `40{"token":"123"}`, `40{"sid":"`, []string{`connect / {"token":"123"}`}},
		{"custom namespace", "40/custom,", `40/custom,{"sid":"`, []string{"connect /custom "}},
		{"without comma", "40/custom", `40/custom,{"sid":"`, []string{"connect /custom "}},
		{"custom namespace, with a payload", `40/custom,{"token":"abc"}`, `40/custom,{"sid":"`, []string{`connect /custom {"token":"abc"}`}},
		{"unknown namespace", "40/random", `44/random,{"message":"Invalid namespace"}`, nil},
		{"refused", `40{"token":"wrong"}`, `44{"message":"not authorized"}`, []string{`connect / {"token":"wrong"}`}},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, engineio.Config{}, func(w *world) {
				client := w.open()
				w.send(client, c.send)
				got, err := client.ReadText()
				if err != nil {
					w.Fatal(err)
				}
				if !strings.HasPrefix(got, c.want) || strings.HasSuffix(c.want, "}") && got != c.want {
					w.Errorf("got %s, want %s", got, c.want)
				}
				w.noted(c.noted...)
			})
		})
	}
}

// Messages that the application sends within Connect arrive after the server's answer to CONNECT. If the
// application refuses the client, the messages do not arrive at all.
func TestEmitWithinConnect(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		w.app.connect = func(s *socketio.Socket, auth json.RawMessage) error {
			m, err := w.main.Prepare("prepared")
			if err != nil {
				return err
			}
			s.Send(m)
			s.Emit("auth", auth)
			if auth != nil {
				return errors.New("no")
			}
			return nil
		}
		client := w.open()
		w.send(client, `40{"a":1}`)
		w.read(client, `44{"message":"no"}`)
		w.send(client, "40")
		if got, _ := client.ReadText(); !strings.HasPrefix(got, "40{") {
			w.Errorf("got %s, want the answer to CONNECT first", got)
		}
		w.read(client, `42["prepared"]`, `42["auth",null]`)
	})
}

// "If the server does not receive a CONNECT packet first, then it MUST close the
// connection immediately". The server also closes the connection if a packet cannot be decoded.
func TestUndecodablePackets(t *testing.T) {
	cases := []struct {
		name    string
		entered bool
		send    string
	}{
		{"event before CONNECT", false, `42["message"]`},
		{"event for another namespace", true, `42/custom,["message"]`},
		{"disconnect before CONNECT", false, "41"},
		{"CONNECT twice", true, "40"},
		{"CONNECT_ERROR from a client", true, `44{"message":"x"}`},
		{"no packet type", false, "4"},
		{"unknown packet type", true, "4abc"},
		{"type 7", true, "47"},
		{"payload is not an array", true, "42{}"},
		{"payload is missing", true, "42"},
		{"payload is empty", true, "42[]"},
		{"payload is not JSON", true, `42["message"`},
		{"extra text follows the payload", true, `42["message"]x`},
		{"event name is an object", true, `42[{}]`},
		{"event name is null", true, `42[null]`},
		{"event name is reserved", true, `42["disconnect"]`},
		{"bad ack id", true, `42abc["message-with-ack"]`},
		{"ack id too large", true, `4299999999999999999999["message-with-ack"]`},
		{"ack without id", true, `43["x"]`},
		{"ack is not an array", true, `430{}`},
		{"CONNECT with an array", false, "40[]"},
		{"disconnect with a payload", true, "41{}"},
		{"too many attachments", true, `4511-["message"]`},
		{"negative number of attachments", true, `45-1-["message"]`},
		{"no number of attachments", true, `45["message"]`},
		{"placeholder without attachment", true, `450-["message",{"_placeholder":true,"num":0}]`},
		{"text in place of an attachment", true,
			`451-["message",{"_placeholder":true,"num":0}]` + "|" + `42["message"]`},
		{"placeholder out of range", true, `451-["message",{"_placeholder":true,"num":1}]` + "|bytes"},
		{"placeholder below zero", true, `451-["message",[{"_placeholder":true,"num":-1}]]` + "|bytes"},
		{"placeholder is not a number", true, `451-["message",{"a":{"_placeholder":true,"num":"0"}}]` + "|bytes"},
		{"binary message that no packet announced", true, "bytes"},
		{"namespace too long", false, "40/" + strings.Repeat("x", 300)},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, engineio.Config{}, func(w *world) {
				client := w.open()
				if c.entered {
					client = w.enter()
				}
				for packet := range strings.SplitSeq(c.send, "|") {
					if packet == "bytes" {
						client.Conn.WriteMessage(websocket.BinaryMessage, []byte{1})
						continue
					}
					w.send(client, packet)
				}
				w.closed(client, websocket.CloseProtocolError)
				if c.entered {
					w.noted("connect / ", "disconnect / parse error")
				} else {
					w.noted()
				}
			})
		})
	}
}

// The server passes events to the application, whatever their name and payload. The application
// may ignore events that it does not expect.
func TestUnknownEvents(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		client := w.enter()
		w.send(client, `42["unknown"]`, `42["message-back",{"rooms":7}]`, `42[7,"a number for a name"]`,
			`42["message",null]`)
		w.read(client, `42["message-back",null]`)
		w.noted("connect / ", "event / unknown", "event / message-back", "event / 7", "event / message")
	})
}

// "The low-level connection MAY be kept alive if the client is connected to
// another namespace."
func TestDisconnect(t *testing.T) {
	inWorld(t, engineio.Config{ConnectTimeout: 10 * time.Second}, func(w *world) {
		client := w.enter()
		w.send(client, "40/custom,")
		client.ReadText()
		w.send(client, "41/custom,")
		w.send(client, `42["message","to the main namespace"]`)
		w.read(client, `42["message-back","to the main namespace"]`)
		w.noted("connect / ", "connect /custom ", "disconnect /custom client namespace disconnect", "event / message")

		// An event for a namespace that the client has just left is not an error.
		w.send(client, `42/custom,["message"]`, "40/custom,")
		if got, _ := client.ReadText(); !strings.HasPrefix(got, "40/custom,{") {
			w.Errorf("got %s, want the answer to the second CONNECT", got)
		}
		w.noted("connect /custom ")

		// A connection that has left all its namespaces is closed after ConnectTimeout.
		w.send(client, "41/custom,", "41")
		begin := time.Now()
		w.closed(client, websocket.ClosePolicyViolation)
		if got := time.Since(begin); got != 10*time.Second {
			w.Errorf("closed after %v, want 10 s", got)
		}
		w.noted("disconnect /custom client namespace disconnect", "disconnect / client namespace disconnect")
	})
}

// The application may end a connection while it handles an event. After that, calls on the socket do
// nothing.
func TestCloseWithinAnEvent(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		w.app.event = func(s *socketio.Socket, _ socketio.Event) {
			s.Emit("bye")
			s.Close()
			s.Close()
		}
		client := w.enter()
		w.send(client, `42["close"]`)
		w.read(client, `42["bye"]`)
		w.closed(client, websocket.CloseNormalClosure)
		w.noted("connect / ", "event / close", "disconnect / forced close")
		if err := w.socket(0).Emit("too late"); err != nil {
			w.Errorf("emit to a socket that has left: got %v, want nil", err)
		}
	})
}

// "The receiver MUST respond with an ACK packet with the same event ID. The
// payload is mandatory and MUST be an array (possibly empty)."
func TestAcks(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		w.app.event = func(_ *socketio.Socket, e socketio.Event) {
			switch e.Name {
			case "later":
				time.AfterFunc(time.Minute, func() { e.Ack("at last") })
			case "twice":
				e.Ack(e.WantsAck())
				e.Ack("again")
			default:
				e.Ack()
			}
		}
		client := w.enter()
		w.send(client, `4212["foo"]`, `42["not asked for"]`, `420["twice"]`, `427["later"]`, `4218446744073709551615["foo"]`)
		w.read(client, "4312[]", "430[true]", "4318446744073709551615[]", `437["at last"]`)
	})
}

// Acknowledgements that the server did not request are ignored.
func TestAcksFromTheClient(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		client := w.enter()
		w.send(client, `430["not requested"]`, `461-0[{"_placeholder":true,"num":0}]`)
		client.Conn.WriteMessage(websocket.BinaryMessage, []byte{1, 2})
		w.send(client, `42["message"]`)
		w.read(client, `42["message-back"]`)
	})
}

// A session whose client has not entered a namespace ends after ConnectTimeout.
func TestConnectTimeout(t *testing.T) {
	inWorld(t, engineio.Config{ConnectTimeout: time.Second}, func(w *world) {
		silent, refused := w.open(), w.open()
		w.send(refused, "40/random,")
		refused.ReadText()
		healthy := w.enter()
		w.closed(silent, websocket.ClosePolicyViolation)
		w.closed(refused, websocket.ClosePolicyViolation)
		w.send(healthy, `42["message"]`)
		w.read(healthy, `42["message-back"]`)
	})
}

// The client of package sockettest receives the application's events and errors.
func TestClient(t *testing.T) {
	inWorld(t, engineio.Config{PingInterval: time.Second}, func(w *world) {
		o := w.options()
		o.Auth = map[string]string{"token": "wrong"}
		_, err := sockettest.Connect(w.Context(), o)
		var refused *sockettest.RefusedError
		if !errors.As(err, &refused) || refused.Message != "not authorized" {
			w.Errorf("got %v, want to be refused", err)
		}
		client := w.enter()
		if client.ID != w.socket(1).ID() {
			w.Errorf("got ID %q, want %q", client.ID, w.socket(1).ID())
		}
		time.AfterFunc(time.Minute, func() { w.socket(1).Emit("minute", 1, "x") })
		got, err := client.Next() // Next answers 59 pings while it waits
		want := sockettest.Event{Name: "minute", Args: []json.RawMessage{json.RawMessage("1"), json.RawMessage(`"x"`)}}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			w.Errorf("error %v (-want +got):\n%s", err, diff)
		}
	})
}
