package replicas

import (
	"context"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"time"
)

// pass forwards a request to another replica and writes its response. If it returns an error, it
// has written nothing.
func (r *Replicas) pass(w http.ResponseWriter, req *http.Request, addr string) error {
	ctx, cancel := context.WithCancel(req.Context())
	defer cancel()
	defer context.AfterFunc(r.stopping, cancel)() // so that no request delays the stop of the gateway
	// The clone keeps the client's Host header, which the other replica needs to check the origin.
	out := req.Clone(ctx)
	out.URL.Scheme, out.URL.Host, out.RequestURI = "http", addr, ""
	out.Header.Set(passedOn, r.name)
	if strings.EqualFold(req.Header.Get("Upgrade"), "websocket") {
		return r.tunnel(w, out, addr)
	}
	// These headers are about the connection between the client and this gateway.
	for _, name := range []string{"Connection", "Keep-Alive", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding",
		"Upgrade"} {
		out.Header.Del(name)
	}
	resp, err := r.transport.RoundTrip(out)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	maps.Copy(w.Header(), resp.Header)
	// The deadline also applies to what net/http writes after this function has returned.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout)) // cannot fail for TCP
	w.WriteHeader(resp.StatusCode)
	_, _ = io.Copy(w, resp.Body) // after an error, the client sees a response that is too short
	return nil
}

// tunnel connects a client's WebSocket with another replica, which answers the handshake. It copies
// data in both directions until one side closes its connection or does not read for writeTimeout.
func (r *Replicas) tunnel(w http.ResponseWriter, out *http.Request, addr string) error {
	if !r.begin() {
		return context.Canceled
	}
	defer r.running.Done()
	far, err := r.transport.DialContext(out.Context(), "tcp", addr)
	if err != nil {
		return err
	}
	defer far.Close()
	out.Header.Set("Connection", "Upgrade, close") // if the replica refuses the upgrade, it closes the tunnel
	_ = far.SetWriteDeadline(time.Now().Add(writeTimeout))
	if err := out.Write(far); err != nil {
		return err
	}
	near, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return err
	}
	defer near.Close()
	early, _ := buffered.Peek(buffered.Reader.Buffered()) // cannot fail: the bytes are buffered
	both := func() { near.Close(); far.Close() }
	defer context.AfterFunc(r.stopping, both)()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer both()
		move(far, io.MultiReader(strings.NewReader(string(early)), near))
	}()
	move(near, far)
	both()
	<-ended
	return nil
}

// begin registers a new tunnel, so that Run waits for it. It returns false if the gateway is
// stopping, and then the tunnel must not start.
func (r *Replicas) begin() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopping.Err() != nil {
		return false
	}
	r.running.Add(1)
	return true
}

// move copies data in one direction of a tunnel, until a read or a write fails.
func move(to net.Conn, from io.Reader) {
	buffer := make([]byte, tunnelBuffer)
	for {
		n, err := from.Read(buffer)
		if n > 0 {
			_ = to.SetWriteDeadline(time.Now().Add(writeTimeout))
			if _, failed := to.Write(buffer[:n]); failed != nil {
				return
			}
		}
		if err != nil {
			return
		}
	}
}
