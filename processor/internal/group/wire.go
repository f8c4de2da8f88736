package group

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// Processors talk to each other over TCP. The processor that opened the connection
// watches the one that accepted it. Both begin with a greeting:
//
//	"LIKE" | the highest version that the sender supports (1) | the sender's id (16)
//
// Numbers in parentheses are lengths in bytes.
//
// The accepting processor adds one byte to its greeting. The byte is 1 if the connecting processor is
// known as a member of a shared group. Otherwise the byte is 0, and the accepting processor closes the
// connection. Both processors use the lower of their two versions. Then messages follow,
// each with its kind in front:
//
//	heartbeat   1                                                     answered with a heartbeat
//	notice      2 | generation (4) | length of the group's name (1) | the name
//	goodbye     3                                                     sent by the process that is watched
const (
	heartbeat = 1
	joining   = 2
	goodbye   = 3
)

const magic = "LIKE"

const (
	// silence is how long a peer may send nothing before the connection to it counts as broken.
	silence = time.Second
	// dialTimeout bounds the time until a new connection is open and the peer has
	// sent its greeting.
	dialTimeout = 400 * time.Millisecond
)

var (
	errOtherProcess = errors.New("another process listens at this address")
	errUnknown      = errors.New("the peer does not know this process yet")
	errProtocol     = errors.New("the peer does not follow the protocol of processors")
)

// notice is the message that a member is joining a group again, or has left
// the group. The notice carries the last generation in which the member took part.
type notice struct {
	group      string
	generation int32
}

func (n notice) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(append(b, joining), uint32(n.generation))
	return append(append(b, byte(len(n.group))), n.group...)
}

// readNotice reads a notice whose first byte, the kind, has already been read.
func readNotice(r io.Reader) (n notice, err error) {
	var head [5]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return n, err
	}
	name := make([]byte, head[4])
	_, err = io.ReadFull(r, name)
	return notice{string(name), int32(binary.BigEndian.Uint32(head[:]))}, err
}

func greeting(id ID) []byte { return append(append([]byte(magic), version), id[:]...) }

func readGreeting(r io.Reader) (id ID, err error) {
	var b [len(magic) + 1 + len(id)]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return id, err
	}
	if string(b[:len(magic)]) != magic || b[len(magic)] < version {
		return id, errProtocol
	}
	return ID(b[len(magic)+1:]), nil
}

// greet begins a connection to a peer. It returns errOtherProcess if another
// process answers, and errUnknown if the peer answers, but does not know this
// process as a member of its groups.
func greet(conn net.Conn, self, peer ID) error {
	if _, err := conn.Write(greeting(self)); err != nil {
		return fmt.Errorf("send the greeting to another processor: %w", err)
	}
	id, err := readGreeting(conn)
	if err != nil {
		return fmt.Errorf("read the greeting: %w", err)
	}
	if id != peer {
		return errOtherProcess
	}
	var known [1]byte
	if _, err := io.ReadFull(conn, known[:]); err != nil {
		return fmt.Errorf("read the greeting: %w", err)
	}
	if known[0] != 1 {
		return errUnknown
	}
	return nil
}
