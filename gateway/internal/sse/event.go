package sse

import "strconv"

// Event is an encoded event. It is immutable, and may be sent to any number of streams.
type Event struct {
	key   string
	chunk []byte // the text as a chunk of HTTP/1.1
	text  []byte // a part of chunk
}

// NewEvent encodes an event. Its name and its data must not contain a line break. Unless key is "", the event replaces
// one with the same key that is still queued for a stream.
func NewEvent(key, name string, data []byte) *Event {
	return newEvent(key, []byte("event: "+name+"\ndata: "), data, []byte("\n\n"))
}

// comment keeps proxies from closing a quiet stream.
var comment = newEvent("", []byte(":\n\n"))

// lastChunk ends a chunked response.
const lastChunk = "0\r\n\r\n"

func newEvent(key string, pieces ...[]byte) *Event {
	size := 0
	for _, p := range pieces {
		size += len(p)
	}
	const framing = len("ffffffff\r\n\r\n")
	chunk := strconv.AppendInt(make([]byte, 0, size+framing), int64(size), 16)
	chunk = append(chunk, "\r\n"...)
	begin := len(chunk)
	for _, p := range pieces {
		chunk = append(chunk, p...)
	}
	chunk = append(chunk, "\r\n"...)
	return &Event{key: key, chunk: chunk, text: chunk[begin : begin+size]}
}

func (e *Event) bytes(chunked bool) []byte {
	if chunked {
		return e.chunk
	}
	return e.text
}
