package api

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/http/respond"
)

// requestHeaders are the headers that a page on another origin may send with a request. The list
// has the headers that browsers and HTTP libraries add, the tracing headers (W3C Trace Context,
// Sentry) and Idempotency-Key. It also has Authorization, for tokens.
var requestHeaders = []string{
	"accept", "content-type", "x-requested-with",
	"traceparent", "tracestate", "baggage", "sentry-trace",
	"authorization", "idempotency-key",
}

// cors sets the headers by which browsers decide which pages may use the API: pages
// of the listed origins, and pages from the API's own host, on any port. Clients
// that are not browsers ignore these headers.
//
// Even if all origins are allowed, the answer names the request's origin instead of "*", and
// allows credentials. The reason is that navigator.sendBeacon and requests that set
// withCredentials always send credentials, and browsers do not accept "*" for such requests.
// Allowing credentials is safe because the API reads no cookies, and a browser never adds
// a token by itself. If a proxy in front of the API authenticates users by cookies,
// operators should list the allowed origins instead of using "*".
type cors struct {
	origins remote.Origins
	trial   *auth.Verifier
}

// admits reports whether a request's origin is allowed. In a trial, all names of its machine are one host.
func (c cors) admits(origin string, r *http.Request) bool {
	return c.origins.Has(origin) || sameHost(origin, r.Host) || c.trial.Trusts(r) && remote.IsLocalOrigin(origin)
}

// checkWrite refuses a write from a page whose origin is not allowed. The headers of CORS alone would only hide
// the answer: browsers send a plain POST without asking first.
func (c cors) checkWrite(r *http.Request) error {
	origin := r.Header.Get("Origin")
	if origin == "" || c.admits(origin, r) || ownPageBehindProxy(origin, r) {
		return nil
	}
	return refuseOrigin(origin)
}

func refuseOrigin(origin string) error {
	remedy := "add the origin to COUNTER_API_ORIGINS, or let a proxy on that host pass on the header Host"
	if origin == "null" {
		remedy = "serve the page over HTTP, outside a sandbox, from an origin in COUNTER_API_ORIGINS"
	}
	return respond.NewError(http.StatusForbidden,
		fmt.Sprintf("pages of the origin %.200q may not send likes, and nothing is stored: %s", origin, remedy))
}

// ownPageBehindProxy reports whether a page has sent a request to its own site, whose proxy has replaced the
// header Host. A foreign page can forge none of the headers that are used here.
func ownPageBehindProxy(origin string, r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	host, _, _ := strings.Cut(r.Header.Get("X-Forwarded-Host"), ",")
	switch {
	case site == "same-origin", sameHost(origin, strings.TrimSpace(host)):
		return true
	case site != "", host != "":
		return false
	}
	// Over plain HTTP, browsers do not send Sec-Fetch-Site. But a foreign page could send this method or header
	// only after a preflight, which it does not pass.
	return strings.HasPrefix(origin, "http://") && r.Header.Get("X-Forwarded-For") != "" &&
		(r.Method != http.MethodPost || r.Header.Get("Idempotency-Key") != "" ||
			strings.HasPrefix(r.Header.Get("Content-Type"), "application/json"))
}

// allow permits the page that sent the request to read the answer, if the page's origin
// is allowed. The page may also read answers with an error status.
func (c cors) allow(h http.Header, r *http.Request) {
	respond.Vary(h, "Origin") // caches must not reuse the answer for another origin
	origin := r.Header.Get("Origin")
	switch {
	case origin != "" && c.admits(origin, r):
		h.Set("Access-Control-Allow-Origin", origin)
		h.Set("Access-Control-Allow-Credentials", "true")
	case origin == "" && c.origins.All():
		h.Set("Access-Control-Allow-Origin", "*") // a cache or proxy may have removed the header Origin
	default:
		return
	}
	h.Set("Access-Control-Expose-Headers", "ETag, Retry-After, Link, X-Total-Count, Warning")
}

// sameHost reports whether a page's origin is on the host to which the page sent the
// request. Such origins are allowed because the gateway serves our page on another port of the API's host,
// under any of the host's names and addresses.
//
// An attacker who makes a domain resolve to this machine (DNS rebinding) gains nothing from this rule.
// Even without the rule, the attacker could serve a page from that domain with the API's port number. Such a page
// has the same origin as the API, so browsers always allow its requests.
func sameHost(origin, host string) bool {
	page, err := url.Parse(origin)
	if err != nil || page.Scheme != "http" && page.Scheme != "https" {
		return false
	}
	asked, err := url.Parse("//" + host)
	return err == nil && asked.Hostname() != "" && strings.EqualFold(page.Hostname(), asked.Hostname())
}

// preflight adds the headers of the answer to a preflight request. Call it after
// [cors.allow].
func (c cors) preflight(h http.Header, r *http.Request, methods string) {
	if r.Header.Get("Access-Control-Request-Method") == "" || h.Get("Access-Control-Allow-Origin") == "" {
		return
	}
	h.Set("Access-Control-Allow-Methods", methods)
	h.Set("Access-Control-Allow-Headers", strings.Join(requestHeaders, ", "))
	h.Set("Access-Control-Max-Age", "600")
}
