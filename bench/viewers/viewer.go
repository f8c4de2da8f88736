//go:build linux

package main

import (
	"bytes"
	"strconv"
	"syscall"

	"distributed-counter/bench/internal/probe"
)

// viewer is a WebSocket client that understands only what the benchmark needs: whole
// text frames that are neither masked nor compressed.
type viewer struct {
	fd    int
	rest  []byte // the beginning of a frame whose end has not arrived yet
	video int
	seen  int // the highest total that the viewer has received
}

// read reads from the socket once, calls the given function for each running count that arrived,
// and reports whether the connection is still open.
func (v *viewer) read(buffer []byte, event func(v *viewer, total int)) bool {
	begun := copy(buffer, v.rest)
	n, err := syscall.Read(v.fd, buffer[begun:])
	if err == syscall.EAGAIN || err == syscall.EINTR {
		return true
	}
	if err != nil || n <= 0 {
		return false
	}
	left := buffer[:begun+n]
	for {
		payload, rest, whole := probe.CutFrame(left)
		if !whole {
			break
		}
		left = rest
		if string(payload) == "2" && !v.pong() {
			return false
		}
		if total, is := totalOf(payload); is {
			event(v, total)
		}
	}
	v.rest = append(v.rest[:0], left...)
	return true
}

// totalOf returns the total in an event of running counts.
func totalOf(payload []byte) (int, bool) {
	_, rest, is := bytes.Cut(payload, []byte(`"total":`))
	digits, _, ends := bytes.Cut(rest, []byte{','})
	total, err := strconv.Atoi(string(digits))
	return total, is && ends && err == nil
}

// pong answers a ping of Engine.IO, and reports whether the answer was sent.
func (v *viewer) pong() bool {
	masked := []byte{0x81, 0x81, 0, 0, 0, 0, '3'}
	_, err := syscall.Write(v.fd, masked)
	return err == nil
}
