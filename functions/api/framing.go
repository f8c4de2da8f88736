package api

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
)

// A proxy may disagree with the API about the end of a request that has both Transfer-Encoding and
// Content-Length, so the connection must close after the answer (RFC 9112, section 6.1). net/http removes
// Content-Length from such a request before a handler sees it, so the connection looks for that name itself.
// Closing after every chunked request would be simpler, but some clients send all their bodies in chunks.

// watchedListener accepts TCP connections as [watchedConn].
type watchedListener struct{ net.Listener }

func (l watchedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if tcp, ok := conn.(*net.TCPConn); ok {
		return &watchedConn{TCPConn: tcp}, err
	}
	return conn, err
}

// watchedConn notes whether the client has ever sent the text "content-length", in any letter case.
type watchedConn struct {
	*net.TCPConn
	matched    int // bytes of the text at the end of what was read
	sentLength atomic.Bool
}

func (c *watchedConn) Read(p []byte) (int, error) {
	const name = "content-length"
	n, err := c.TCPConn.Read(p)
	for i := 0; i < n && c.matched < len(name); i++ {
		if p[i]|0x20 != name[c.matched] {
			c.matched = 0 // a header's name follows a line end, so it never begins within a failed match
		} else if c.matched++; c.matched == len(name) {
			c.sentLength.Store(true)
		}
	}
	return n, err
}

// connKey is the key of a request's connection in its context.
type connKey struct{}

func withConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, conn)
}

// closeIfAmbiguous closes the connection after each chunked request that may have had a Content-Length.
func closeIfAmbiguous(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.TransferEncoding) > 0 {
			if conn, ok := r.Context().Value(connKey{}).(*watchedConn); !ok || conn.sentLength.Load() {
				w.Header().Set("Connection", "close")
			}
		}
		next.ServeHTTP(w, r)
	})
}
