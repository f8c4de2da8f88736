package settings

import (
	"errors"
	"net"
	"slices"
	"testing"
)

// On a minimal system, the name localhost may not resolve. onLoopback then
// tries 127.0.0.1, so that services on this machine are still reachable.
func TestLocalhostWithoutItsName(t *testing.T) {
	unresolved := &net.OpError{Op: "listen", Err: &net.DNSError{Err: "no such host", Name: "localhost", IsNotFound: true}}
	refused := errors.New("connection refused")
	for _, c := range []struct {
		addr string
		err  error // the error of the first try
		want []string
	}{
		{"localhost:9094", unresolved, []string{"localhost:9094", "127.0.0.1:9094"}},
		{"localhost:9094", nil, []string{"localhost:9094"}},
		{"localhost:9094", refused, []string{"localhost:9094"}},
		{"kafka.example:9094", unresolved, []string{"kafka.example:9094"}},
	} {
		var tried []string
		got, err := onLoopback(c.addr, func(addr string) (string, error) {
			tried = append(tried, addr)
			if len(tried) == 1 && c.err != nil {
				return "", c.err
			}
			return addr, nil
		})
		if !slices.Equal(tried, c.want) {
			t.Errorf("onLoopback(%q) with first error %v: tried %q, want %q", c.addr, c.err, tried, c.want)
		}
		if last := c.want[len(c.want)-1]; err == nil && got != last {
			t.Errorf("onLoopback(%q) = %q, want %q", c.addr, got, last)
		}
		if (err != nil) != (c.err != nil && len(c.want) == 1) {
			t.Errorf("onLoopback(%q) with first error %v: unexpectedly returned the error %v", c.addr, c.err, err)
		}
	}
}
