package server

import (
	"net/http"
	"testing"
)

// A client is identified by one address. The port, and the notation that the proxy uses, make no difference.
func TestClientAddress(t *testing.T) {
	c := Config{AddressHeader: "X-Forwarded-For"}
	for _, tc := range []struct{ header, want string }{
		{"1.2.3.4", "1.2.3.4"},
		{"1.2.3.4:5678", "1.2.3.4"},
		{"spoofed, 1.2.3.4:5678", "1.2.3.4"},
		{"2001:db8::1", "2001:db8::/64"},
		{"[2001:db8::1]", "2001:db8::/64"},
		{"[2001:db8::1]:5678", "2001:db8::/64"},
		{"::ffff:1.2.3.4", "1.2.3.4"},
	} {
		if got := c.address(&http.Request{Header: http.Header{"X-Forwarded-For": {tc.header}}}); got != tc.want {
			t.Errorf("%q: got %q, want %q", tc.header, got, tc.want)
		}
	}
}
