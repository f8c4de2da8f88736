package socketio

import (
	"fmt"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// Message is an encoded event, made by PrepareLatest, that can be sent to any number of
// sockets of one namespace. It is immutable.
type Message struct {
	namespace *Namespace
	engine    *engineio.Message
}

// PrepareLatest encodes an event that replaces older ones: if an event with the same name
// and key is still queued for a socket, the new one takes its place in the queue.
// Each argument is encoded as JSON, unless it is a json.RawMessage.
func (n *Namespace) PrepareLatest(key, event string, args ...any) (Message, error) {
	return n.prepare(latest(n.name, event, key), event, args)
}

func (n *Namespace) prepare(key, event string, args []any) (Message, error) {
	parts, err := encode(n.name, event, args)
	if err != nil {
		return Message{}, err
	}
	return Message{n, engineio.Prepare(key, parts...)}, nil
}

// encode returns the packet and the attachments of an event.
func encode(namespace, event string, args []any) ([]engineio.Part, error) {
	payload, err := payloadOf(args...)
	if err != nil {
		return nil, fmt.Errorf("encode event %s: %w", event, err)
	}
	p, err := eventPacket(namespace, event, payload)
	if err != nil {
		return nil, fmt.Errorf("encode event %s: %w", event, err)
	}
	return p.parts(payload.Attachments), nil
}

// latest returns the key by which a newer message finds the queued message that it replaces.
// The arguments namespace and event must not contain NUL, which is the separator. Otherwise two different events
// could have the same key, and one event would replace the other.
func latest(namespace, event, key string) string {
	return namespace + "\x00" + event + "\x00" + key
}
