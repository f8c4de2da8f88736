// Package remote tells where a request comes from: the client's address, and the origin of its page. The API and
// gateways share this package, so that their settings mean the same.
package remote

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// Address returns the client of a request, in the form of [Client]. If the request has the named header, its
// last entry counts: the proxy wrote that one, while the client may have made up the others.
func Address(r *http.Request, header string) string {
	if header != "" {
		if values := r.Header.Values(header); len(values) > 0 {
			last := values[len(values)-1]
			return Client(strings.TrimSpace(last[strings.LastIndexByte(last, ',')+1:])) // some proxies add the port
		}
	}
	return Client(r.RemoteAddr)
}

// Client returns the part of an address to which limits apply: the whole IPv4 address, or the /64 network of an
// IPv6 address, since one client usually has that whole network. The argument may have a port.
func Client(address string) string {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = strings.Trim(address, "[]")
	}
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return host
	}
	if ip = ip.Unmap(); ip.Is6() {
		return netip.PrefixFrom(ip.WithZone(""), 64).Masked().String()
	}
	return ip.String()
}
