package clients

import (
	"net"
	"syscall"
)

// NoDescriptor stands for a connection to which [SendNow] cannot write.
const NoDescriptor = -1

// Descriptor returns the file descriptor of a connection, or NoDescriptor if it has none, as with TLS. Once the
// connection is closed, the kernel may give the descriptor to another one. So stop using it before that.
func Descriptor(conn net.Conn) int {
	c, ok := conn.(syscall.Conn)
	if !ok {
		return NoDescriptor
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return NoDescriptor
	}
	own := NoDescriptor
	if err := raw.Control(func(fd uintptr) { own = int(fd) }); err != nil {
		return NoDescriptor
	}
	return own
}

// Reset closes a connection, and drops the bytes that the client has not read. Without the reset, the kernel would
// keep trying to send them for minutes, and the client would not notice that it has been disconnected.
func Reset(conn net.Conn) {
	if c, ok := conn.(interface{ SetLinger(sec int) error }); ok {
		_ = c.SetLinger(0)
	}
	_ = conn.Close()
}
