package respond

import (
	"cmp"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Parameters yields the parameters of a query. A name is in lower case, and lacks the brackets of ids[0]. A value is
// still percent-encoded.
func Parameters(rawQuery string) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for pair := range strings.SplitSeq(rawQuery, "&") {
			name, value, _ := strings.Cut(pair, "=")
			if decoded, err := url.QueryUnescape(name); err == nil {
				name = decoded
			}
			name, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(name)), "[")
			if pair != "" && !yield(name, value) {
				return
			}
		}
	}
}

// Takes is what a route takes besides its body. The route refuses all else, because a parameter that it ignored
// could have asked for another figure, as ?action=remove or ?date_from=2026-01-01 does.
type Takes struct {
	Parameters []string
	// Video and Viewer are the path's variables, still percent-encoded. Some routers repeat them in the query.
	Video, Viewer string
	// Hint is appended to the refusal of a parameter.
	Hint string
}

// methodOverrides are the headers with which frameworks send one method as another.
var methodOverrides = []string{"X-Http-Method-Override", "X-Http-Method", "X-Method-Override"}

// Check returns an [Error] with the status 400 if the request has a parameter that the route does not take, or asks
// for another method in a header.
func (t Takes) Check(r *http.Request) error {
	for _, header := range methodOverrides {
		if asked := r.Header[header]; len(asked) > 0 && !strings.EqualFold(asked[0], r.Method) {
			return NewError(http.StatusBadRequest,
				fmt.Sprintf("the header %s has no effect: send the request with the method that you mean", header))
		}
	}
	for name, value := range Parameters(r.URL.RawQuery) {
		if slices.Contains(t.Parameters, name) || isHarmless(r.Method, name, value) || t.repeatsPath(name, value) {
			continue
		}
		return NewError(http.StatusBadRequest, fmt.Sprintf("there is no parameter '%.40s': this route takes %s%s",
			name, cmp.Or(strings.Join(t.Parameters, ", "), "none"), t.Hint))
	}
	return nil
}

// isHarmless reports whether any route takes a parameter, and ignores it.
func isHarmless(method, name, value string) bool {
	switch name {
	case "_", "t", "ts", "cb", "nocache", "source", "fbclid", "gclid", "key": // proxies pass their own key on
		return true
	case "v": // in a write, it could name a video
		return method == http.MethodGet || method == http.MethodHead
	case "format":
		return strings.EqualFold(value, "json")
	case "window":
		return strings.EqualFold(value, "all")
	}
	isNumber := value == "" && strings.Trim(name, "0123456789.") == "" // as in ?1767225600, which passes caches
	return isNumber || strings.HasPrefix(name, "utm_")
}

func (t Takes) repeatsPath(name, value string) bool {
	var segment string
	switch name {
	case "id", "video", "video_id":
		segment = t.Video
	case "viewer":
		segment = t.Viewer
	}
	inPath, _ := url.PathUnescape(segment)
	inQuery, _ := url.QueryUnescape(value)
	return inPath != "" && inPath == inQuery
}
