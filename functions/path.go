package main

import (
	"net/url"
	"strings"
)

// place holds the members of an event that describe the requested path. AWS's gateways
// differ in two ways. First, the path may begin with the stage (HTTP APIs) or with
// the base path of a custom domain (HTTP and REST APIs), and no member marks where
// this prefix ends. Second, REST APIs, function URLs and load balancers leave the
// path percent-encoded, as the client sent it, but HTTP APIs decode it. The
// command "sam local start-api" decodes the path for every kind of API.
type place struct {
	path    string
	route   string            // the route that the gateway matched, such as /videos/{id}/likes; may be empty
	params  map[string]string // the values of the route's parameters
	stage   string
	decoded bool // path and params are decoded
}

// sent returns the path as the client sent it, without stage and base path, so that
// a video id does not depend on the kind of gateway. There is one exception. If the gateway has decoded the
// path and p.params is empty, a slash within an id is mistaken for a separator between two segments.
func (p place) sent() string {
	if p.decoded {
		if path, ok := p.substituted(); ok {
			return path
		}
		return (&url.URL{Path: p.tail()}).EscapedPath()
	}
	path := p.tail()
	decoded, err := url.PathUnescape(path)
	if err != nil { // treat a malformed path as decoded, so that the request still gets an answer
		return (&url.URL{Path: path}).EscapedPath()
	}
	u := url.URL{Path: decoded, RawPath: path}
	return u.EscapedPath() // returns RawPath unchanged if RawPath is validly encoded
}

// substituted returns the route with its parameters replaced by their encoded values. The result
// ok is false if the route has no parameters or a value is missing. As a check, substituted also fills the
// route with the unencoded values; ok is false if p.path does not end in that text.
func (p place) substituted() (path string, ok bool) {
	segments := strings.Split(p.route, "/")
	plain := make([]string, len(segments))
	for i, s := range segments {
		plain[i] = s
		name, is := parameter(s)
		if !is {
			continue
		}
		value, known := p.params[name]
		if !known {
			return "", false
		}
		plain[i], segments[i] = value, url.PathEscape(value)
		ok = true
	}
	return strings.Join(segments, "/"), ok && strings.HasSuffix(p.path, strings.Join(plain, "/"))
}

// tail returns the end of the path that matches the route. If there is no route, or
// the path does not match it, tail returns the path without the stage. It does not strip a stage
// called "videos", since the API's own paths also begin with /videos.
func (p place) tail() string {
	route, path := strings.Split(p.route, "/"), strings.Split(p.path, "/")
	if p.route != "" && len(path) >= len(route) && ends(path, route) {
		return "/" + strings.Join(path[len(path)-len(route)+1:], "/")
	}
	if rest, ok := strings.CutPrefix(p.path, "/"+p.stage+"/"); ok && p.stage != "" && p.stage != "videos" {
		return "/" + rest
	}
	return p.path
}

// ends reports whether the last segments of a path match those of a route. A route
// begins with a slash, so its first segment is empty and is skipped.
func ends(path, route []string) bool {
	path = path[len(path)-len(route):]
	for i := 1; i < len(route); i++ {
		if _, is := parameter(route[i]); !is && path[i] != route[i] {
			return false
		}
	}
	return true
}

// parameter returns the name in a segment such as {id}. A segment such as {proxy+} is not treated
// as a parameter. Such a segment matches any number of path segments, so it does not show where the base path
// ends.
func parameter(segment string) (name string, is bool) {
	if !strings.HasPrefix(segment, "{") || !strings.HasSuffix(segment, "}") || strings.HasSuffix(segment, "+}") {
		return "", false
	}
	return segment[1 : len(segment)-1], true
}
