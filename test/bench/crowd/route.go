//go:build linux

package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
)

// route says how clients reach the programs.
type route struct {
	api, gateway string      // host and port; behind a proxy, both are the proxy's
	tls          *tls.Config // nil without a proxy
}

func (r route) url(addr, path string) string {
	if r.tls != nil {
		return "https://" + addr + path
	}
	return "http://" + addr + path
}

// transport returns a transport that speaks HTTP/2 to a proxy, and HTTP/1.1 otherwise.
func (r route) transport() *http.Transport {
	const connections = 150 // to each of two hosts, within the files that rig.MostClients reserves
	t := &http.Transport{DialContext: dial, MaxConnsPerHost: connections, MaxIdleConnsPerHost: connections}
	if r.tls != nil {
		t.TLSClientConfig = r.tls.Clone()
		t.Protocols = new(http.Protocols)
		t.Protocols.SetHTTP2(true)
	}
	return t
}

// dial opens a connection that is reset when it is closed. An orderly close would occupy its port for a minute, and
// the next crowd would run out of ports.
func dial(ctx context.Context, network, addr string) (net.Conn, error) {
	dialer := net.Dialer{KeepAlive: -1}
	conn, err := dialer.DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	if err := conn.(*net.TCPConn).SetLinger(0); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// link is a follower's own connection, after the headers of the response.
type link struct {
	in      io.Reader
	out     io.Writer // nil with HTTP/2
	decoder *decoder
}

// Write sends a client's answer by whichever way the link has at that time; see [poller.adopt].
func (l *link) Write(b []byte) (int, error) { return l.out.Write(b) }

// read waits for bytes, and decodes them.
func (l *link) read(buffer []byte) error {
	n, err := l.in.Read(buffer)
	if n > 0 {
		return l.decoder.feed(buffer[:n]) // the next read repeats an error
	}
	return err
}

// open connects a follower. The connection is closed when ctx ends, also after an error.
func (r route) open(ctx context.Context, f *follower) (*link, error) {
	path := "/socket.io/?EIO=4&transport=websocket"
	switch f.kind {
	case totals:
		path = "/totals/stream?ids=" + strings.Join(f.ids(), ",")
	case counts:
		path = "/videos/likes/stream?ids=" + strings.Join(f.ids(), ",")
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, r.url(r.gateway, path), nil)
	if err != nil {
		return nil, err
	}
	// Browsers open a WebSocket with HTTP/1.1, even at a proxy that speaks HTTP/2.
	if r.tls != nil && f.kind != socket {
		return r.openHTTP2(req, f)
	}
	return r.openHTTP1(req, f)
}

func (r route) openHTTP2(req *http.Request, f *follower) (*link, error) {
	conn, err := r.transport().NewClientConn(req.Context(), "https", r.gateway)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(req.Context(), func() { _ = conn.Close() })
	resp, err := conn.RoundTrip(req) //nolint:bodyclose // it ends with the connection
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the answer is %s", resp.Status)
	}
	return &link{in: resp.Body, decoder: decodeEvents(f)}, nil
}

func (r route) openHTTP1(req *http.Request, f *follower) (*link, error) {
	tcp, err := dial(req.Context(), "tcp", r.gateway)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(req.Context(), func() { tcp.Close() })
	conn := tcp
	if r.tls != nil {
		conn = tls.Client(tcp, r.tls)
	}
	want := http.StatusOK
	if f.kind == socket {
		want = http.StatusSwitchingProtocols
		req.Header.Set("Connection", "Upgrade")
		req.Header.Set("Upgrade", "websocket")
		req.Header.Set("Sec-WebSocket-Version", "13")
		req.Header.Set("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==") // the example of RFC 6455
	}
	if err := req.Write(conn); err != nil {
		return nil, err
	}
	head := bufio.NewReader(conn)
	resp, err := http.ReadResponse(head, req) //nolint:bodyclose // the body is read from the connection itself
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != want {
		return nil, fmt.Errorf("the answer is %s", resp.Status)
	}
	l := &link{in: conn, out: conn}
	switch {
	case f.kind == socket:
		l.decoder = decodeSocket(f, l)
	case slices.Contains(resp.TransferEncoding, "chunked"):
		l.decoder = decodeChunks(decodeEvents(f))
	default:
		l.decoder = decodeEvents(f)
	}
	early, _ := head.Peek(head.Buffered()) // cannot fail: these bytes are there
	return l, l.decoder.feed(early)
}
