package engineio

import (
	"net"
	"sync"
	"sync/atomic"

	"distributed-counter/gateway/internal/clients"
)

// The packet codec is exported here so that tests can call it.
type Packet = packet

var (
	ParsePayload  = parsePayload
	AppendPayload = appendPayload
)

const (
	TypeClose   = typeClose
	TypePing    = typePing
	TypeMessage = typeMessage
)

// ID returns the sid.
func (s *Session) ID() string { return s.id }

// Wire exports the type wire, so that tests can use it without a WebSocket.
type Wire struct{ w wire }

// NewWire returns a wire on a connection.
func NewWire(conn net.Conn) *Wire {
	buffers := &sync.Pool{New: func() any { return new([]byte) }}
	return &Wire{wire{Conn: conn, fd: clients.Descriptor(conn), in: new(atomic.Uint64), out: new(atomic.Uint64), buffers: buffers}}
}

// Descriptor returns the file descriptor that Try writes to, or a negative number if there is none.
func (w *Wire) Descriptor() int { return w.w.fd }

// Try calls wire.try.
func (w *Wire) Try(p []byte) int { return w.w.try(p) }

// Close calls wire.Close.
func (w *Wire) Close() error { return w.w.Close() }

// Cut calls wire.cut.
func (w *Wire) Cut() { w.w.cut() }
