package replicas

import (
	"context"
	"net"
)

// SetNetwork replaces the network and its DNS. It must be called before Run.
func (r *Replicas) SetNetwork(dial func(ctx context.Context, network, addr string) (net.Conn, error),
	lookUpHost func(ctx context.Context, name string) ([]string, error)) {
	r.transport.DialContext, r.lookUpHost = dial, lookUpHost
}
