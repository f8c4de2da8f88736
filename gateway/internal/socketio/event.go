package socketio

import "sync/atomic"

// Event is an event from a client.
type Event struct {
	Name string
	Payload
	reply *reply // nil if the client requested no acknowledgement
}

type reply struct {
	socket *Socket
	id     uint64
	sent   atomic.Bool
}

// WantsAck reports whether the client waits for an acknowledgement.
func (e Event) WantsAck() bool { return e.reply != nil }

// Ack acknowledges the event. It may be called at any time and from any goroutine. It
// does nothing if the event has been acknowledged or the client requested no
// acknowledgement. It fails only if an argument cannot be encoded.
func (e Event) Ack(args ...any) error {
	payload, err := payloadOf(args...)
	if err != nil {
		return err
	}
	e.AckPayload(payload)
	return nil
}

// AckPayload is like Ack, for arguments that are encoded already.
func (e Event) AckPayload(payload Payload) {
	if e.reply == nil || e.reply.sent.Swap(true) {
		return
	}
	p := packet{Type: typeAck, Namespace: e.reply.socket.namespace.name, ID: e.reply.id, HasID: true}
	if len(payload.Attachments) > 0 {
		p.Type = typeBinaryAck
	}
	p.Data = array(payload.Args...)
	e.reply.socket.send(p.message(payload.Attachments))
}
