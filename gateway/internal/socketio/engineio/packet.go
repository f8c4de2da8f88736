package engineio

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"unicode/utf8"
)

// packetType is the first byte of a packet on the wire, a digit.
type packetType byte

// The seven packet types of the protocol.
const (
	typeOpen    packetType = '0' // the handshake, from the server
	typeClose   packetType = '1' // the transport can be closed
	typePing    packetType = '2' // heartbeat from the server, or the client's probe
	typePong    packetType = '3' // the answer to a ping
	typeMessage packetType = '4' // a payload of the application
	typeUpgrade packetType = '5' // the client completes the upgrade
	typeNoop    packetType = '6' // ends a pending GET during the upgrade
)

// separator separates the packets of a payload.
const separator = 0x1e

// binaryMark takes the place of the packet type in a packet whose data are encoded in base64.
const binaryMark = 'b'

// These errors report why a packet cannot be decoded.
var (
	errEmptyPacket = errors.New("empty packet")
	errPacketType  = errors.New("unknown packet type")
	errNotText     = errors.New("the text packet is not valid UTF-8")
)

// packet is one Engine.IO packet. On the wire, it has one of these forms:
//
//	text      ┌──────┬───────────────┐
//	          │ type │ data, UTF-8   │   type: one ASCII digit, 0 to 6
//	          └──────┴───────────────┘
//	binary, in a WebSocket frame     ┌───────────────┐
//	                                 │ data          │   always a message
//	                                 └───────────────┘
//	binary, in a payload or in text  ┌─────┬────────────────┐
//	                                 │ 'b' │ base64 of data │
//	                                 └─────┴────────────────┘
type packet struct {
	Type   packetType
	Binary bool // can be true only if Type is typeMessage
	Data   []byte
}

// parsePacket parses a text packet. The result shares memory with the argument.
func parsePacket(text []byte) (packet, error) {
	if len(text) == 0 {
		return packet{}, errEmptyPacket
	}
	t := packetType(text[0])
	if t < typeOpen || t > typeNoop {
		return packet{}, fmt.Errorf("%w %q", errPacketType, text[0])
	}
	if !utf8.Valid(text) {
		return packet{}, errNotText
	}
	return packet{Type: t, Data: text[1:]}, nil
}

// parsePayload parses the body of a POST: text packets and base64 ones, separated by 0x1e.
// It fails if one of them is malformed. The returned text packets share memory with the argument.
func parsePayload(body []byte) ([]packet, error) {
	packets := make([]packet, 0, bytes.Count(body, []byte{separator})+1)
	for {
		piece, rest, more := bytes.Cut(body, []byte{separator})
		p, err := parsePiece(piece)
		if err != nil {
			return nil, fmt.Errorf("packet %d of the payload: %w", len(packets), err)
		}
		packets = append(packets, p)
		if !more {
			return packets, nil
		}
		body = rest
	}
}

// parsePiece parses a text packet or a base64 one.
func parsePiece(piece []byte) (packet, error) {
	if len(piece) == 0 || piece[0] != binaryMark {
		return parsePacket(piece)
	}
	data := make([]byte, base64.StdEncoding.DecodedLen(len(piece)-1))
	n, err := base64.StdEncoding.Decode(data, piece[1:])
	if err != nil {
		return packet{}, fmt.Errorf("base64: %w", err)
	}
	return packet{Type: typeMessage, Binary: true, Data: data[:n]}, nil
}

// appendPayload appends p to a payload, with a separator if dst is not empty. Text must not
// contain 0x1e; JSON never does.
func appendPayload(dst []byte, p packet) []byte {
	if len(dst) > 0 {
		dst = append(dst, separator)
	}
	if p.Binary {
		return base64.StdEncoding.AppendEncode(append(dst, binaryMark), p.Data)
	}
	return append(append(dst, byte(p.Type)), p.Data...)
}
