package socketio_test

import (
	"encoding/json"
	"testing"

	"distributed-counter/gateway/internal/socketio"

	"github.com/google/go-cmp/cmp"
)

// The examples of the protocol document are parsed and written correctly.
func TestPacketExamples(t *testing.T) {
	raw := func(s string) json.RawMessage { return json.RawMessage(s) }
	cases := []struct {
		text string
		want socketio.Packet
	}{
		{`0`, socketio.Packet{Type: socketio.TypeConnect, Namespace: "/"}},
		{`0/admin,{"sid":"oSO0OpakMV_3jnilAAAA"}`, socketio.Packet{Type: socketio.TypeConnect, Namespace: "/admin",
			Data: raw(`{"sid":"oSO0OpakMV_3jnilAAAA"}`)}},
		{`4{"message":"Not authorized"}`, socketio.Packet{Type: socketio.TypeConnectError, Namespace: "/",
			Data: raw(`{"message":"Not authorized"}`)}},
		{`2["foo"]`, socketio.Packet{Type: socketio.TypeEvent, Namespace: "/", Data: raw(`["foo"]`)}},
		{`2/admin,["bar"]`, socketio.Packet{Type: socketio.TypeEvent, Namespace: "/admin", Data: raw(`["bar"]`)}},
		{`51-["baz",{"_placeholder":true,"num":0}]`, socketio.Packet{Type: socketio.TypeBinaryEvent, Namespace: "/", Attachments: 1,
			Data: raw(`["baz",{"_placeholder":true,"num":0}]`)}},
		{`52-/admin,["baz",{"_placeholder":true,"num":0},{"_placeholder":true,"num":1}]`,
			socketio.Packet{Type: socketio.TypeBinaryEvent, Namespace: "/admin", Attachments: 2,
				Data: raw(`["baz",{"_placeholder":true,"num":0},{"_placeholder":true,"num":1}]`)}},
		{`212["foo"]`, socketio.Packet{Type: socketio.TypeEvent, Namespace: "/", ID: 12, HasID: true, Data: raw(`["foo"]`)}},
		{`3/admin,13["bar"]`, socketio.Packet{Type: socketio.TypeAck, Namespace: "/admin", ID: 13, HasID: true, Data: raw(`["bar"]`)}},
		{`61-15["bar",{"_placeholder":true,"num":0}]`, socketio.Packet{Type: socketio.TypeBinaryAck, Namespace: "/", Attachments: 1,
			ID: 15, HasID: true, Data: raw(`["bar",{"_placeholder":true,"num":0}]`)}},
		{`1`, socketio.Packet{Type: socketio.TypeDisconnect, Namespace: "/"}},
		{`1/admin,`, socketio.Packet{Type: socketio.TypeDisconnect, Namespace: "/admin"}},
	}
	for _, c := range cases {
		got, err := socketio.ParsePacket([]byte(c.text))
		if diff := cmp.Diff(c.want, got); err != nil || diff != "" {
			t.Errorf("%s: error %v (-want +got):\n%s", c.text, err, diff)
		}
		if got := string(c.want.AppendTo(nil)); got != c.text {
			t.Errorf("written as %s, want %s", got, c.text)
		}
	}
}

// FuzzPacket checks that a parsed packet does not change when it is written and then parsed
// again.
func FuzzPacket(f *testing.F) {
	for _, seed := range []string{`0`, `0/admin,{"a":1}`, `2["foo"]`, `212["foo"]`, `52-/admin,3["baz"]`, `61-15[]`, `1/a`, `4"x"`, `2/,[1]`, `30[]`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := socketio.ParsePacket(text)
		if err != nil {
			return
		}
		written := p.AppendTo(nil)
		again, err := socketio.ParsePacket(written)
		if diff := cmp.Diff(p, again); err != nil || diff != "" {
			t.Errorf("%q written as %q: error %v (-parsed +again):\n%s", text, written, err, diff)
		}
	})
}

// Values encodes JSON without escapes for HTML.
func TestValues(t *testing.T) {
	got, err := socketio.Values(1, "<a & b>", json.RawMessage(`{"3":[true]}`), nil)
	want := socketio.Payload{Args: []json.RawMessage{
		json.RawMessage("1"), json.RawMessage(`"<a & b>"`), json.RawMessage(`{"3":[true]}`), json.RawMessage("null")}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v (-want +got):\n%s", err, diff)
	}
	if _, err := socketio.Values(make(chan int)); err == nil {
		t.Error("a channel: got no error, want one")
	}
}

// If the application misuses the package, it gets an error.
func TestMisuse(t *testing.T) {
	server := socketio.New(socketio.Config{Namespaces: map[string]socketio.Handler{"/": new(app)}})
	if server.Namespace("/other") != nil {
		t.Error("got a namespace that is not configured, want nil")
	}
	if _, err := server.Namespace("/").Prepare("event", make(chan int)); err == nil {
		t.Error("an argument that cannot be encoded: got no error, want one")
	}
}
