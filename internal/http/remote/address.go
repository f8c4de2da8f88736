// Package remote tells where a request comes from: the client's address, and the origin of its page. The API and
// gateways share this package, so that their settings mean the same.
package remote

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Address returns the client of a request, in the form of [Client]. If the request has the named header, its
// last entry counts: the proxy wrote that one, while the client may have made up the others. An entry in a trusted
// range is a further proxy, which wrote the address before it.
func Address(r *http.Request, header string, trusted []netip.Prefix) string {
	values := r.Header.Values(header)
	if len(values) == 0 {
		return Client(r.RemoteAddr)
	}
	rest, entry := cutLast(strings.Join(values, ","))
	for _, ip := parse(entry); slices.ContainsFunc(trusted, func(p netip.Prefix) bool { return p.Contains(ip) }); {
		var before string
		rest, before = cutLast(rest)
		if _, ip = parse(before); ip.IsValid() {
			entry = before
		}
	}
	return Client(entry)
}

func cutLast(list string) (rest, last string) {
	i := strings.LastIndexByte(list, ',')
	return list[:max(i, 0)], strings.TrimSpace(list[i+1:])
}

// parse drops the port, which some proxies add. The result ip is invalid if host is no IP address.
func parse(address string) (host string, ip netip.Addr) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = strings.Trim(address, "[]")
	}
	ip, _ = netip.ParseAddr(host)
	return host, ip.Unmap().WithZone("")
}

// Client returns the part of an address to which limits apply: the whole IPv4 address, or the /64 network of an
// IPv6 address, since one client usually has that whole network. The argument may have a port.
func Client(address string) string {
	host, ip := parse(address)
	switch {
	case !ip.IsValid():
		return host
	case ip.Is6():
		return netip.PrefixFrom(ip, 64).Masked().String()
	}
	return ip.String()
}
