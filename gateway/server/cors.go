package server

import "net/http"

// cors decides which pages may read the counts over HTTP from a browser. The Socket.IO server gets the
// same list of origins and decides for itself.
type cors struct {
	all     bool
	origins map[string]bool
}

func newCORS(origins []string) cors {
	c := cors{origins: make(map[string]bool, len(origins))}
	for _, o := range origins {
		c.all = c.all || o == "*"
		c.origins[o] = true
	}
	return c
}

// allow sets the headers that let the requesting page read the response, even if the
// response is an error. If all origins are allowed, the method sends the request's origin
// instead of "*", because browsers refuse "*" for requests with credentials. The gateway itself
// needs no credentials, but a request may carry a balancer's cookie, and a cookie counts as a credential.
func (c cors) allow(h http.Header, r *http.Request) {
	h.Add("Vary", "Origin") // a cache must not reuse the response for a different origin
	origin := r.Header.Get("Origin")
	if origin == "" || !c.all && !c.origins[origin] {
		return
	}
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Allow-Credentials", "true")
	h.Set("Access-Control-Expose-Headers", "ETag, Retry-After, "+asOfHeader+", "+staleHeader)
}

// preflight sets the headers of the answer to a preflight request, which a browser sends before a
// request with special headers, such as If-None-Match. It must be called after allow.
func (c cors) preflight(h http.Header, r *http.Request) {
	if r.Header.Get("Access-Control-Request-Method") == "" || h.Get("Access-Control-Allow-Origin") == "" {
		return
	}
	h.Set("Access-Control-Allow-Methods", methods)
	h.Add("Vary", "Access-Control-Request-Headers")
	if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" {
		h.Set("Access-Control-Allow-Headers", asked) // allow all: no request header can do any harm here
	}
	h.Set("Access-Control-Max-Age", "600")
}
