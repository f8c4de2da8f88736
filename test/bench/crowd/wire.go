//go:build linux

package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"distributed-counter/test/bench/internal/probe"
)

// decoder turns the bytes of a connection into a follower's events. It copies only a unit that a read has cut off.
type decoder struct {
	// unit handles the first line, chunk or frame of b, and returns its length, or 0 if it is incomplete.
	unit func(b []byte) (int, error)
	rest []byte // the beginning of a unit whose end has not arrived
}

// feed takes the next bytes, and does not keep b.
func (d *decoder) feed(b []byte) error {
	if len(d.rest) > 0 {
		d.rest = append(d.rest, b...)
		b = d.rest
	}
	for len(b) > 0 {
		n, err := d.unit(b)
		if err != nil {
			return err
		}
		if n == 0 {
			break
		}
		b = b[n:]
	}
	d.rest = append(d.rest[:0], b...)
	return nil
}

// decodeEvents returns a decoder of server-sent events.
func decodeEvents(f *follower) *decoder {
	var name []byte
	return &decoder{unit: func(b []byte) (int, error) {
		line, _, whole := bytes.Cut(b, []byte("\n"))
		if !whole {
			return 0, nil
		}
		if value, is := bytes.CutPrefix(line, []byte("event: ")); is {
			name = append(name[:0], value...)
		}
		if data, is := bytes.CutPrefix(line, []byte("data: ")); is {
			return len(line) + 1, f.event(name, data)
		}
		return len(line) + 1, nil
	}}
}

// decodeChunks returns a decoder of HTTP/1.1's chunked encoding, which passes the content on.
func decodeChunks(content *decoder) *decoder {
	const lineEnd = "\r\n"
	return &decoder{unit: func(b []byte) (int, error) {
		digits, rest, whole := bytes.Cut(b, []byte(lineEnd))
		if !whole {
			return 0, nil
		}
		parsed, err := strconv.ParseUint(string(digits), 16, 31)
		size := int(parsed)
		switch {
		case err != nil:
			return 0, fmt.Errorf("parse the size of a chunk: %w", err)
		case size == 0:
			return 0, errors.New("the server has ended the stream")
		case len(rest) < size+len(lineEnd):
			return 0, nil
		case !bytes.HasPrefix(rest[size:], []byte(lineEnd)):
			return 0, fmt.Errorf("a chunk is longer than its size, %d", size)
		}
		return len(digits) + size + 2*len(lineEnd), content.feed(rest[:size])
	}}
}

// decodeSocket returns a decoder of Socket.IO over a WebSocket. It enters the namespace, registers the follower's
// videos, and answers pings, all by writing to out.
func decodeSocket(f *follower, out io.Writer) *decoder {
	return &decoder{unit: func(b []byte) (int, error) {
		const text = 0x81 // the first byte of a whole text frame
		if b[0] != text {
			return 0, fmt.Errorf("the server has sent a frame other than text, such as a close frame: %q", b)
		}
		packet, rest, whole := probe.CutFrame(b)
		if !whole {
			return 0, nil
		}
		return len(b) - len(rest), handlePacket(f, packet, out)
	}}
}

func handlePacket(f *follower, packet []byte, out io.Writer) error {
	if event, is := bytes.CutPrefix(packet, []byte(`42["`)); is {
		name, data, _ := bytes.Cut(event, []byte(`",`))
		return f.event(name, data)
	}
	var answer string
	switch {
	case string(packet) == "2": // a ping
		answer = "3"
	case bytes.HasPrefix(packet, []byte("0{")): // the session is open
		answer = "40"
	case bytes.HasPrefix(packet, []byte("40")): // the client is in the namespace
		answer = `42["register_room",{"rooms":["` + strings.Join(f.ids(), `","`) + `"]}]`
	default:
		return fmt.Errorf("the server has sent the unexpected packet %q", packet)
	}
	_, err := out.Write(textFrame(answer))
	return err
}

// textFrame returns a client's frame with less than 64 KiB of text. Its mask is zero, which leaves the text as it is.
func textFrame(text string) []byte {
	const whole, masked, medium = 0x81, 0x80, 126
	frame := []byte{whole, masked | byte(min(len(text), medium))}
	if len(text) >= medium {
		frame = binary.BigEndian.AppendUint16(frame, uint16(len(text)))
	}
	frame = append(frame, 0, 0, 0, 0)
	return append(frame, text...)
}
