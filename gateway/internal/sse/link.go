package sse

import (
	"net"
	"net/http"
	"time"

	"distributed-counter/gateway/internal/clients"
)

// link is the way to a client. Only SetWriteDeadline may be called while another method runs.
type link interface {
	Write([]byte) (int, error)
	SetWriteDeadline(time.Time) error
	// finish ends the response: as a complete one, or else abruptly.
	finish(complete bool)
}

// response is the link of a stream whose handler is still running.
type response struct {
	*http.ResponseController
	writer   http.ResponseWriter
	finished chan struct{}
}

func (r *response) Write(p []byte) (int, error) {
	n, err := r.writer.Write(p)
	if err != nil {
		return n, err
	}
	return n, r.Flush()
}

// finish lets the handler return. net/http then writes the end, if the deadline allows it.
func (r *response) finish(bool) { close(r.finished) }

// connection is the link of a stream that has taken its connection over.
type connection struct {
	net.Conn
	chunked bool
}

func (c connection) finish(complete bool) {
	if complete && c.chunked {
		_, err := c.Write([]byte(lastChunk))
		complete = err == nil
	}
	if complete {
		_ = c.Close()
	} else {
		clients.Reset(c.Conn)
	}
}
