package socketio

import "distributed-counter/gateway/internal/socketio/engineio"

// The packet codec is exported here so that tests can call it.
type Packet = packet

var (
	ParsePacket = parsePacket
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

// ID returns the sid that the client received when it entered the namespace.
func (s *Socket) ID() string { return s.id }

// Namespace returns the name of the socket's namespace.
func (s *Socket) Namespace() string { return s.namespace.name }

// Close ends the client's connection.
func (s *Socket) Close() { s.session.Close(engineio.ForcedClose) }
