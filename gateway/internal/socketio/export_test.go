package socketio

import (
	"maps"
	"slices"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// The packet codec is exported here so that tests can call it.
type Packet = packet

var (
	ParsePacket = parsePacket
	AppendEvent = appendEvent
	Values      = payloadOf
)

const (
	TypeConnect      = typeConnect
	TypeDisconnect   = typeDisconnect
	TypeEvent        = typeEvent
	TypeAck          = typeAck
	TypeConnectError = typeConnectError
	TypeBinaryEvent  = typeBinaryEvent
	TypeBinaryAck    = typeBinaryAck
)

// Prepare encodes an event that never replaces another event in a client's queue.
func (n *Namespace) Prepare(event string, args ...any) (Message, error) {
	return n.prepare("", event, args)
}

// Sockets returns the number of sockets in the namespace.
func (n *Namespace) Sockets() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.all.members)
}

// ID returns the sid that the client received when it entered the namespace.
func (s *Socket) ID() string { return s.id }

// Namespace returns the name of the socket's namespace.
func (s *Socket) Namespace() string { return s.namespace.name }

// Rooms returns the socket's rooms, sorted.
func (s *Socket) Rooms() []string {
	s.namespace.mu.Lock()
	defer s.namespace.mu.Unlock()
	return slices.Sorted(maps.Keys(s.rooms))
}

// Close ends the client's connection.
func (s *Socket) Close() { s.session.Close(engineio.ForcedClose) }
