package engineio

import (
	"encoding/binary"
	"sync"

	"github.com/gorilla/websocket"
)

// Part is one message of the protocol: text, or bytes.
type Part struct {
	Binary bool
	Data   []byte
}

// Message consists of one or more parts, which are sent in order with nothing between them.
// A Message is immutable and may be sent to any number of sessions. It is framed only once. A
// message made by Prepare is also compressed only once.
type Message struct {
	key   string
	parts []part
	size  int // the number of bytes that count against Config.MaxQueueBytes
}

// part is a Part, encoded as a packet. The data of a text part begin with the packet type.
type part struct {
	kind       int         // a WebSocket message type
	data       []byte      // the payload, which is the part of the frame after the header
	frame      []byte      // an uncompressed WebSocket frame
	compressed *compressed // nil if the message is for a single session
}

// newPart returns a part whose data are the given pieces, joined. A frame from a server
// consists of a header and the data:
//
//	┌─────────────┬──────────────────────────────────────────────────────────────┬──────┐
//	│ 0x80 | kind │ size; or 126 and size in 2 bytes; or 127 and size in 8 bytes │ data │
//	└─────────────┴──────────────────────────────────────────────────────────────┴──────┘
func newPart(kind int, parts ...[]byte) part {
	const longest = 10 // bytes of a header
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	frame := make([]byte, 0, longest+size)
	frame = append(frame, 0x80|byte(kind))
	switch {
	case size < 126:
		frame = append(frame, byte(size))
	case size < 1<<16:
		frame = binary.BigEndian.AppendUint16(append(frame, 126), uint16(size))
	default:
		frame = binary.BigEndian.AppendUint64(append(frame, 127), uint64(size))
	}
	head := len(frame)
	for _, p := range parts {
		frame = append(frame, p...)
	}
	return part{kind: kind, data: frame[head:], frame: frame}
}

// compressed is the compressed form of a part. It is made for the first WebSocket that needs
// it.
type compressed struct {
	once     sync.Once
	prepared *websocket.PreparedMessage
	err      error
}

// NewMessage returns a message for a single session. It copies the parts.
func NewMessage(key string, parts ...Part) *Message {
	m := &Message{key: key, parts: make([]part, len(parts))}
	for i, p := range parts {
		if p.Binary {
			m.parts[i] = newPart(websocket.BinaryMessage, p.Data)
		} else {
			m.parts[i] = textPart(typeMessage, p.Data)
		}
		m.size += len(m.parts[i].data)
	}
	return m
}

// Prepare returns a message for many sessions. If key is not "", the message replaces an
// older one with the same key that is still queued for a session.
func Prepare(key string, parts ...Part) *Message {
	m := NewMessage(key, parts...)
	m.share()
	return m
}

// packets returns how many packets the message takes in the response to a GET.
func (m *Message) packets() int { return len(m.parts) }

func (m *Message) share() {
	for i := range m.parts {
		m.parts[i].compressed = new(compressed)
	}
}

// control returns a message that holds a control packet of Engine.IO, such as a ping.
func control(t packetType, data string) *Message {
	p := textPart(t, []byte(data))
	return &Message{parts: []part{p}, size: len(p.data)}
}

// webSocketPong returns the answer to a ping of the WebSocket layer. The answer has a key, so
// only the newest answer stays queued for a client that floods the server with pings.
func webSocketPong(data string) *Message {
	p := part{kind: websocket.PongMessage, data: []byte(data)}
	return &Message{key: "\x00pong", parts: []part{p}, size: len(p.data)}
}

func textPart(t packetType, data []byte) part {
	return newPart(websocket.TextMessage, []byte{byte(t)}, data)
}

// deflate writes the part through the WebSocket library, which compresses it if the client accepts
// compression. A part for many sessions is compressed only once.
func (p *part) deflate(ws *websocket.Conn) error {
	ws.EnableWriteCompression(true)
	if p.compressed == nil {
		return ws.WriteMessage(p.kind, p.data)
	}
	p.compressed.once.Do(func() {
		p.compressed.prepared, p.compressed.err = websocket.NewPreparedMessage(p.kind, p.data)
	})
	if p.compressed.err != nil {
		return p.compressed.err
	}
	return ws.WritePreparedMessage(p.compressed.prepared)
}

// appendTo appends the message to the response body of a polling GET.
func (m *Message) appendTo(payload []byte) []byte {
	for _, p := range m.parts {
		switch p.kind {
		case websocket.BinaryMessage:
			payload = appendPayload(payload, packet{Binary: true, Data: p.data})
		case websocket.TextMessage:
			payload = appendPayload(payload, packet{Type: packetType(p.data[0]), Data: p.data[1:]})
		}
	}
	return payload
}
