//go:build linux

package hostile

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// connectWithin bounds the time for connecting. After connecting, a client has that much
// time once more to upgrade to a WebSocket and to send its first bytes (see kind.hello).
const connectWithin = 5 * time.Second

// socket is a connection that the Go runtime does not watch.
type socket struct {
	fd    int
	began time.Time
	rest  []byte // the bytes of the message kind.piece that have not been sent yet
	due   time.Time
}

// refusal is the status of an HTTP answer that refuses the WebSocket.
type refusal int

// Error implements error.
func (r refusal) Error() string { return "refused with status " + strconv.Itoa(int(r)) }

// connect connects client n to the gateway, and sends the bytes that k.hello returns.
func (k *kind) connect(ctx context.Context, to string, n int) (*socket, error) {
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(k.from)}, Timeout: connectWithin, Control: k.control}
	conn, err := d.DialContext(ctx, "tcp", to)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(connectWithin)); err != nil {
		return nil, err
	}
	if k.upgrades {
		if err := k.upgrade(conn); err != nil {
			return nil, err
		}
	}
	if _, err := conn.Write(k.hello(n)); err != nil {
		return nil, err
	}
	fd, err := detach(conn.(*net.TCPConn))
	return &socket{fd: fd, began: time.Now()}, err
}

// control sets the options that a socket needs before it connects.
func (k *kind) control(_, _ string, raw syscall.RawConn) (err error) {
	outer := raw.Control(func(fd uintptr) {
		// Let the kernel choose the local port only when the destination is known.
		// Otherwise sockets in TIME_WAIT use up all ports.
		err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1)
		if err == nil && k.receive > 0 {
			err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUF, k.receive)
		}
	})
	return errors.Join(outer, err)
}

// upgrade requests a WebSocket. It ignores what follows the answer's status.
func (k *kind) upgrade(conn net.Conn) error {
	extensions := ""
	if k.extension != "" {
		extensions = "Sec-WebSocket-Extensions: " + k.extension + "\r\n"
	}
	if _, err := fmt.Fprintf(conn, "GET /socket.io/?EIO=4&transport=websocket HTTP/1.1\r\nHost: gateway\r\n"+
		"Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"+
		"Sec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n%s\r\n", extensions); err != nil {
		return err
	}
	// One read is enough to get the status, because the gateway sends all headers in one write.
	const status = len("HTTP/1.1 ") // the offset of the status in the answer
	answer := make([]byte, 1024)
	n, err := conn.Read(answer)
	if err != nil {
		return err
	}
	code, err := strconv.Atoi(string(answer[min(status, n):min(status+3, n)]))
	if err != nil {
		return fmt.Errorf("parse the status of the answer: %w", err)
	}
	if code != 101 {
		return refusal(code)
	}
	return nil
}

// detach returns a duplicate of the connection's descriptor. The socket then
// stays open when conn is closed.
func detach(conn *net.TCPConn) (fd int, err error) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return 0, err
	}
	outer := raw.Control(func(original uintptr) { fd, err = unix.FcntlInt(original, unix.F_DUPFD_CLOEXEC, 0) })
	return fd, errors.Join(outer, err)
}

// push sends as many bytes of a message as the socket accepts without blocking. If the previous
// message was sent only in part, push continues with that message. Otherwise it begins to send
// the given piece as a new message. It reports whether it began a new message.
func (s *socket) push(piece []byte, due time.Time) (begun bool) {
	if len(s.rest) == 0 {
		s.rest, s.due, begun = piece, due, true
	}
	// The error can be ignored, because crowd.serve learns from epoll when the socket has been closed.
	n, _ := unix.SendmsgN(s.fd, s.rest, nil, nil, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL)
	s.rest = s.rest[max(n, 0):]
	return begun
}

// drain reads and discards what has arrived.
func (s *socket) drain(buffer []byte) {
	for {
		n, _, err := unix.Recvfrom(s.fd, buffer, unix.MSG_DONTWAIT)
		if n < len(buffer) || err != nil {
			return
		}
	}
}
