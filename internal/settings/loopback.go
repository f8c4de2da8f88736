package settings

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

// onLoopback calls open with addr. If the host is localhost and that name does not
// resolve, as on a minimal system without /etc/hosts, onLoopback calls open again
// with 127.0.0.1 instead of localhost.
func onLoopback[T any](addr string, open func(addr string) (T, error)) (T, error) {
	opened, err := open(addr)
	if unresolved := (*net.DNSError)(nil); errors.As(err, &unresolved) {
		if host, port, splitErr := net.SplitHostPort(addr); splitErr == nil && host == "localhost" {
			return open(net.JoinHostPort("127.0.0.1", port))
		}
	}
	return opened, err
}

const (
	// dialTimeout bounds an attempt to connect to a broker. Some clients set a shorter timeout of their own.
	dialTimeout = 3 * time.Second
	// failedDialPause is the pause after a failed attempt. A client that has no
	// producer id yet dials again at once. Without the pause, such a client would
	// keep a CPU core busy for as long as the broker refuses connections.
	failedDialPause = 20 * time.Millisecond
)

// LoopbackDialer returns an option with which a Kafka client reaches a broker
// at localhost even if that name does not resolve. It is for connections
// without TLS. Each attempt to connect takes at most the given timeout.
// [kgo.DialTimeout] has no effect if this option is used.
func LoopbackDialer(timeout time.Duration) kgo.Opt {
	return kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := onLoopback(addr, func(addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			return kclient.DialTCP(ctx, network, addr)
		})
		if err != nil {
			wait.Sleep(ctx, failedDialPause)
		}
		return conn, err
	})
}
