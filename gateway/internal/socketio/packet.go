package socketio

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// packetType is the first byte of a packet on the wire, a digit.
type packetType byte

// The seven packet types of the protocol.
const (
	typeConnect      packetType = '0'
	typeDisconnect   packetType = '1'
	typeEvent        packetType = '2'
	typeAck          packetType = '3'
	typeConnectError packetType = '4'
	typeBinaryEvent  packetType = '5'
	typeBinaryAck    packetType = '6'
)

const (
	mainNamespace  = "/" // never written in a packet
	maxNamespace   = 256 // the maximum number of bytes in a namespace's name
	maxAttachments = 10  // the maximum number of binary attachments per packet, as in the reference implementation
)

// These errors are returned for packets that cannot be decoded.
var (
	errEmpty       = errors.New("empty packet")
	errType        = errors.New("unknown packet type")
	errAttachments = errors.New("bad number of attachments")
	errNamespace   = errors.New("the name of the namespace is too long")
	errID          = errors.New("bad acknowledgement id")
	errPayload     = errors.New("the payload is not valid for this packet type")
)

// packet is one Socket.IO packet. It is sent inside an Engine.IO text message, and has
// this form:
//
//	┌──────┬──────────────────┬───────────────┬──────┬──────┐
//	│ type │ attachments, '-' │ namespace ',' │ id   │ JSON │
//	└──────┴──────────────────┴───────────────┴──────┴──────┘
//
// The type is one digit. The number of attachments is decimal, and only the binary types have it.
// The namespace is left out if it is "/". The id is decimal; an acknowledgement must have an id, and
// an event may have one.
//
// Each attachment follows as an Engine.IO binary message of its own. In the JSON,
// {"_placeholder":true,"num":n} stands for attachment n.
type packet struct {
	Type        packetType
	Namespace   string // "/" or another name that begins with a slash
	ID          uint64 // valid only if HasID is true
	HasID       bool
	Data        json.RawMessage // nil if the packet has no JSON
	Attachments int             // the number of binary messages that follow
}

// parsePacket parses the text of a packet. The field Data of the result shares the memory of text.
func parsePacket(text []byte) (packet, error) {
	if len(text) == 0 {
		return packet{}, errEmpty
	}
	p := packet{Type: packetType(text[0]), Namespace: mainNamespace}
	if p.Type < typeConnect || p.Type > typeBinaryAck {
		return packet{}, fmt.Errorf("%w %q", errType, text[0])
	}
	rest := text[1:]
	for _, read := range []func(*packet, []byte) ([]byte, error){readAttachments, readNamespace, readID} {
		var err error
		if rest, err = read(&p, rest); err != nil {
			return packet{}, err
		}
	}
	if len(rest) > 0 {
		p.Data = rest
	}
	if err := p.check(); err != nil {
		return packet{}, err
	}
	return p, nil
}

func readAttachments(p *packet, text []byte) ([]byte, error) {
	if !p.binary() {
		return text, nil
	}
	digits, rest, found := bytes.Cut(text, []byte{'-'})
	n, err := strconv.ParseUint(string(digits), 10, 16)
	if !found || err != nil || n > maxAttachments {
		return nil, errAttachments
	}
	p.Attachments = int(n)
	return rest, nil
}

func readNamespace(p *packet, text []byte) ([]byte, error) {
	if len(text) == 0 || text[0] != '/' {
		return text, nil
	}
	name, rest, _ := bytes.Cut(text, []byte{','})
	if len(name) > maxNamespace {
		return nil, errNamespace
	}
	p.Namespace = string(name)
	return rest, nil
}

func readID(p *packet, text []byte) ([]byte, error) {
	n := 0
	for n < len(text) && text[n] >= '0' && text[n] <= '9' {
		n++
	}
	if n == 0 {
		return text, nil
	}
	id, err := strconv.ParseUint(string(text[:n]), 10, 64)
	if err != nil {
		return nil, errID
	}
	p.ID, p.HasID = id, true
	return text[n:], nil
}

func (p *packet) binary() bool { return p.Type == typeBinaryEvent || p.Type == typeBinaryAck }

// check returns an error unless the payload has the form that the packet type requires.
func (p *packet) check() error {
	if p.Data != nil && !json.Valid(p.Data) {
		return fmt.Errorf("%w: not JSON", errPayload)
	}
	ok := false
	switch p.Type {
	case typeConnect:
		ok = !p.HasID && (p.Data == nil || p.Data[0] == '{')
	case typeDisconnect:
		ok = !p.HasID && p.Data == nil
	case typeConnectError:
		ok = !p.HasID && p.Data != nil && (p.Data[0] == '{' || p.Data[0] == '"')
	case typeEvent, typeBinaryEvent:
		ok = p.Data != nil && p.Data[0] == '['
	case typeAck, typeBinaryAck:
		ok = p.HasID && p.Data != nil && p.Data[0] == '['
	}
	if !ok {
		return errPayload
	}
	return nil
}

// AppendTo appends the text of the packet to dst, without its attachments.
func (p *packet) AppendTo(dst []byte) []byte {
	dst = append(dst, byte(p.Type))
	if p.binary() {
		dst = append(strconv.AppendInt(dst, int64(p.Attachments), 10), '-')
	}
	if p.Namespace != mainNamespace {
		dst = append(append(dst, p.Namespace...), ',')
	}
	if p.HasID {
		dst = strconv.AppendUint(dst, p.ID, 10)
	}
	return append(dst, p.Data...)
}

// reserved holds the names of events that client libraries emit locally. A client must
// not send them.
var reserved = []string{"connect", "connect_error", "disconnect", "disconnecting", "newListener", "removeListener"}

// event returns the name and the arguments of an event. The name may be a number, as in
// the reference implementation.
func (p *packet) event() (name string, args []json.RawMessage, err error) {
	values, err := p.values()
	if err != nil {
		return "", nil, err
	}
	if len(values) == 0 {
		return "", nil, fmt.Errorf("%w: no event name", errPayload)
	}
	switch first := values[0]; {
	case first[0] == '"':
		if err := json.Unmarshal(first, &name); err != nil {
			return "", nil, fmt.Errorf("event name: %w", err)
		}
		if slices.Contains(reserved, name) {
			return "", nil, fmt.Errorf("%w: the event name %s is reserved", errPayload, name)
		}
	case first[0] == '-' || first[0] >= '0' && first[0] <= '9':
		name = string(first)
	default:
		return "", nil, fmt.Errorf("%w: the event name is not a string", errPayload)
	}
	return name, values[1:], nil
}

// values returns the elements of a payload that is an array.
func (p *packet) values() ([]json.RawMessage, error) {
	var values []json.RawMessage
	if err := json.Unmarshal(p.Data, &values); err != nil {
		return nil, fmt.Errorf("%w: %w", errPayload, err)
	}
	return values, nil
}
