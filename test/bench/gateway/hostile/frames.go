//go:build linux

package hostile

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
)

// Bits of the first byte of a WebSocket frame.
const (
	last       = 0x80 // no fragment follows
	compressed = 0x40
	opMore     = 0x00 // continues a fragmented message
	opText     = 0x01
	opBinary   = 0x02
)

// frame returns a frame with a mask of zeros, which leaves the payload
// unchanged.
func frame(first byte, payload []byte) []byte {
	return append(header(first, len(payload)), payload...)
}

func header(first byte, size int) []byte {
	const masked = 0x80
	b := []byte{first}
	switch {
	case size < 126:
		b = append(b, masked|byte(size))
	case size < 1<<16:
		b = binary.BigEndian.AppendUint16(append(b, masked|126), uint16(size))
	default:
		b = binary.BigEndian.AppendUint64(append(b, masked|127), uint64(size))
	}
	return append(b, 0, 0, 0, 0)
}

// text returns an unfragmented text frame that holds the given Engine.IO packet.
func text(packet string) []byte { return frame(last|opText, []byte(packet)) }

// announce returns only the header of a frame with size bytes of payload. The client never sends the payload.
func announce(size int) []byte { return header(last|opText, size) }

// bomb returns a small message that decompresses to size bytes.
func bomb(size int) []byte {
	var b bytes.Buffer
	w, err := flate.NewWriter(&b, flate.BestCompression)
	if err != nil {
		panic("hostile: create compressor: " + err.Error())
	}
	_, _ = w.Write(append([]byte("4"), make([]byte, size)...)) // writing to memory cannot fail
	_ = w.Flush()
	return frame(last|compressed|opText, bytes.TrimSuffix(b.Bytes(), []byte{0, 0, 0xff, 0xff}))
}

// badPackets returns invalid packets for each of the three layers: WebSocket,
// Engine.IO and Socket.IO.
func badPackets() [][]byte {
	return [][]byte{
		text("x"), // not a packet type of Engine.IO
		frame(last|opText, nil),
		frame(last|opText, []byte{'4', 0xff}), // not UTF-8
		text("49"),                            // not a packet type of Socket.IO
		text(`42["register_room",`),           // not JSON
		text(`42{}`),                          // not an event
		text("40"),                            // connects twice
		frame(last|opBinary, []byte{1}),       // an unannounced attachment
		append(text(`451-["x",{"_placeholder":true,"num":7}]`), frame(last|opBinary, []byte{1})...),
		{last | opText, 1, '3'},              // without a mask
		frame(last|0x03, []byte("3")),        // a reserved opcode
		frame(last|opMore, []byte("3")),      // continues a message that was never begun
		frame(last|0x20|opText, []byte("3")), // a reserved bit
	}
}
