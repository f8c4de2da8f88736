package engineio_test

import (
	"maps"
	"net/http"
	"strings"
	"testing"

	"distributed-counter/gateway/internal/socketio/engineio"

	"github.com/gorilla/websocket"
)

// upgradeWith opens a WebSocket with these request headers, and returns the response headers.
func (w *world) upgradeWith(header http.Header) http.Header {
	w.Helper()
	r, err := http.NewRequestWithContext(w.Context(), "GET", "http://server/engine.io/?EIO=4&transport=websocket", nil)
	if err != nil {
		w.Fatal(err)
	}
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"},
		"Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {"MDEyMzQ1Njc4OWFiY2RlZg=="}}
	maps.Copy(r.Header, header)
	resp, err := w.http.Do(r)
	if err != nil {
		w.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusSwitchingProtocols {
		w.Errorf("%v: got %s, want 101", header, resp.Status)
	}
	return resp.Header
}

// The server must decline an offer of permessage-deflate if a parameter is unknown, has a bad value, is repeated,
// or is not supported (RFC 7692, section 7). If there are several offers, the server accepts the first one that has
// no such parameter.
func TestDeflateIsNegotiated(t *testing.T) {
	const accepted = "permessage-deflate; server_no_context_takeover; client_no_context_takeover"
	inWorld(t, engineio.Config{}, func(w *world) {
		for _, c := range []struct {
			offers []string
			want   string
		}{
			{nil, ""},
			{[]string{""}, ""},
			{[]string{"permessage-deflate"}, accepted},
			{[]string{"permessage-deflate; client_max_window_bits"}, accepted}, // what browsers offer
			{[]string{"permessage-deflate;client_max_window_bits=9;server_no_context_takeover"}, accepted},
			{[]string{`permessage-deflate; client_max_window_bits="10"`}, accepted},
			{[]string{"permessage-deflate; client_no_context_takeover; server_no_context_takeover"}, accepted},
			{[]string{"permessage-deflate; server_max_window_bits=15"}, ""}, // the answer cannot confirm the parameter
			{[]string{"permessage-deflate; server_max_window_bits=10"}, ""},
			{[]string{"permessage-deflate; server_max_window_bits"}, ""},
			{[]string{"permessage-deflate; foo=1"}, ""},
			{[]string{"permessage-deflate; foo"}, ""},
			{[]string{"permessage-deflate;"}, ""},
			{[]string{"permessage-deflate; client_max_window_bits=7"}, ""},
			{[]string{"permessage-deflate; client_max_window_bits=16"}, ""},
			{[]string{"permessage-deflate; client_max_window_bits=09"}, ""},
			{[]string{"permessage-deflate; client_max_window_bits=+9"}, ""},
			{[]string{"permessage-deflate; client_max_window_bits="}, ""},
			{[]string{"permessage-deflate; client_max_window_bits; client_max_window_bits"}, ""},
			{[]string{"permessage-deflate; client_no_context_takeover=1"}, ""},
			{[]string{"permessage-deflate; server_max_window_bits=10, permessage-deflate; client_max_window_bits"}, accepted},
			{[]string{"permessage-deflate; server_max_window_bits=10", "permessage-deflate"}, accepted},
			{[]string{"x-webkit-deflate-frame"}, ""},
			{[]string{"x-webkit-deflate-frame, permessage-deflate"}, accepted},
			{[]string{`foo; a="x, permessage-deflate, \", y"`}, ""},
			{[]string{`foo; a="x\\", permessage-deflate`}, accepted},
			{[]string{`foo; a="x, permessage-deflate`}, ""},
			{[]string{",;=,\"", ";;"}, ""},
		} {
			header := http.Header{}
			if c.offers != nil {
				header["Sec-Websocket-Extensions"] = c.offers
			}
			if got := strings.Join(w.upgradeWith(header).Values("Sec-Websocket-Extensions"), "|"); got != c.want {
				w.Errorf("%q: got %q, want %q", c.offers, got, c.want)
			}
		}
	})
}

// A client that offers subprotocols fails the connection unless the server accepts one of them.
func TestFirstSubprotocolIsAccepted(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		for _, c := range []struct {
			offers []string
			want   string
		}{
			{nil, ""},
			{[]string{""}, ""},
			{[]string{"foo"}, "foo"},
			{[]string{" foo , bar"}, "foo"},
			{[]string{"foo", "bar"}, "foo"},
		} {
			header := http.Header{}
			if c.offers != nil {
				header["Sec-Websocket-Protocol"] = c.offers
			}
			if got := strings.Join(w.upgradeWith(header).Values("Sec-Websocket-Protocol"), "|"); got != c.want {
				w.Errorf("%q: got %q, want %q", c.offers, got, c.want)
			}
		}
	})
}

// A client that does not use binary frames (its option forceBase64 is set) sends bytes as base64 in text frames.
func TestBase64OverWebSocket(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		c, _ := w.open()
		for _, tc := range []struct{ text, want string }{
			{"bAAEC", "\x00\x01\x02"},
			{"bAA==", "\x00"},
			{"b", ""},
		} {
			w.send(c, tc.text)
			kind, got, err := c.Conn.ReadMessage()
			if err != nil || kind != websocket.BinaryMessage || string(got) != tc.want {
				w.Errorf("%s: got %d %q and error %v, want %q as binary", tc.text, kind, got, err, tc.want)
			}
		}
		w.send(c, "b!")
		if got := w.closed(c); got != websocket.CloseProtocolError {
			w.Errorf("malformed base64: got close code %d, want 1002", got)
		}
	})
}
