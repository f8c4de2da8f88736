package group

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Host is a hook of a Kafka client that remembers the address from which this
// machine reaches the brokers: other processors can most likely reach this
// machine at the same address.
type Host struct{ ip atomic.Pointer[net.IP] }

// OnBrokerConnect is called for each connection to a broker.
func (h *Host) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, conn net.Conn, err error) {
	if err != nil {
		return
	}
	if addr, ok := conn.LocalAddr().(*net.TCPAddr); ok {
		h.ip.Store(&addr.IP)
	}
}

// String returns the address, or "" if there has been no connection over TCP.
func (h *Host) String() string {
	if ip := h.ip.Load(); ip != nil {
		return ip.String()
	}
	return ""
}
