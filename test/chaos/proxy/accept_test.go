package proxy

import (
	"net"
	"syscall"
	"testing"
	"time"
)

// exhausted is a listener that at first fails to accept connections, as if the
// process had too many open files.
type exhausted struct {
	net.Listener
	failures int
}

func (l *exhausted) Accept() (net.Conn, error) {
	if l.failures > 0 {
		l.failures--
		return nil, &net.OpError{Op: "accept", Net: "tcp", Err: syscall.EMFILE}
	}
	return l.Listener.Accept()
}

// After Accept has failed a few times, the proxy still accepts the next connection.
func TestAcceptAfterAnError(t *testing.T) {
	listen := func() *net.TCPListener {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		return l
	}
	broker, clients := listen(), listen()
	p := serve(&exhausted{clients, 3}, broker.Addr().String())
	defer p.Close()
	client, err := net.Dial("tcp", clients.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := broker.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	c, err := broker.Accept()
	if err != nil {
		t.Fatalf("the proxy does not connect to the broker: %v", err)
	}
	c.Close()
}
