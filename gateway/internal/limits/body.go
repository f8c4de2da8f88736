package limits

import (
	"errors"
	"io"
	"net/http"
	"time"
)

// A client must send at least bodyPiece bytes of a request body in each bodyTimeout. Without this rule, a client
// that sends a byte a second could keep its connection forever. A handler cannot prevent that by ignoring the body,
// because net/http itself reads the body before it sends the response.
const (
	bodyTimeout = 10 * time.Second
	bodyPiece   = 64 << 10
)

// body is a request body with a deadline for each piece. When the body has been read to its end,
// the read deadline of the connection is removed, because the response to a poll may take a long time.
type body struct {
	io.ReadCloser
	control *http.ResponseController
	left    int // how many bytes may be read before a new deadline is set
}

// Body sets deadlines for the body of a request. If the handler does not read
// the body, one deadline applies to the whole body.
func Body(w http.ResponseWriter, r *http.Request) {
	if r.ContentLength == 0 {
		return
	}
	b := &body{ReadCloser: r.Body, control: http.NewResponseController(w)}
	b.expect()
	r.Body = b
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	if b.left <= 0 {
		b.expect()
		b.left = bodyPiece
	}
	n, err := b.ReadCloser.Read(p)
	b.left -= n
	if errors.Is(err, io.EOF) {
		_ = b.control.SetReadDeadline(time.Time{})
	}
	return n, err
}

// expect sets the deadline of the next piece.
func (b *body) expect() {
	_ = b.control.SetReadDeadline(time.Now().Add(bodyTimeout)) // works for every net.Conn
}
