package remote

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// IsLocal reports whether a request says that it was made on the server's own machine, and not by a foreign page there:
// its Host is local, it shows no sign of a proxy, and its Origin is absent, local, or named in the list. A program can
// forge all that, so see also [FromNetwork].
func IsLocal(r *http.Request, listed Origins) bool {
	origin := r.Header.Get("Origin")
	return ToLocalhost(r) && (origin == "" || IsLocalOrigin(origin) || listed.Names(origin))
}

// ToLocalhost is like [IsLocal], whatever page has sent the request.
func ToLocalhost(r *http.Request) bool {
	forwarded := slices.ContainsFunc(proxyHeaders, func(name string) bool { return len(r.Header[name]) > 0 })
	// Many a proxy sends a local Host and no such header, but speaks HTTP/1.0, which no browser does.
	return !forwarded && r.ProtoAtLeast(1, 1) && IsLocalOrigin("//"+r.Host)
}

// FromNetwork reports whether a request has come over a connection from another address than loopback. The request of
// a Lambda has no connection.
func FromNetwork(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	return r.Context().Value(http.LocalAddrContextKey) != nil && err == nil && !peer.Addr().IsLoopback()
}

// proxyHeaders are those by which proxies show themselves. X-Forwarded-Proto is left out, since SAM's emulator sets it.
var proxyHeaders = []string{"X-Forwarded-For", "Forwarded", "X-Forwarded-Host", "X-Real-Ip", "Via"}

// IsLocalOrigin reports whether a browser loads the pages of an origin from its own machine.
func IsLocalOrigin(origin string) bool {
	page, err := url.Parse(origin)
	if err != nil {
		return false
	}
	if ip, err := netip.ParseAddr(page.Hostname()); err == nil {
		return ip.IsLoopback() || ip.IsUnspecified() // development servers print http://0.0.0.0
	}
	return strings.HasSuffix("."+strings.ToLower(page.Hostname()), ".localhost")
}
