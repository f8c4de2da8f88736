package server

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"distributed-counter/gateway/internal/query"
	"distributed-counter/internal/http/respond"
)

// parse returns the arguments of a request, whose path has the given segment for {id}. What the route does not take is
// refused if it would change a figure, and otherwise gets a warning in the headers.
func (r *route) parse(h http.Header, from *http.Request, segment string) (query.Args, error) {
	if r.body != nil {
		return nil, checkPosted(from)
	}
	if from.ContentLength > int64(len("null")) { // some libraries send that, or {}, in place of no body
		return nil, query.BadRequest("this route takes no body: put its parameters into the URL")
	}
	q, err := query.Parse(from.URL.RawQuery, r.query)
	if err != nil {
		return nil, err
	}
	names := make([]string, 0, 12) // a constant capacity keeps it off the heap
	for _, p := range r.query {
		names = append(names, p.Name)
	}
	for name, value := range respond.UnknownParameters(from.URL.RawQuery, names...) {
		value, _ = url.QueryUnescape(value) // Parse has decoded it before
		if r.doesAnyway(name, value, segment) {
			continue
		}
		remedy, selects := selecting[name]
		if !selects && !r.strict {
			respond.WarnOfUnknown(h, from.URL.RawQuery, names...)
			continue
		}
		return nil, query.BadRequest("there is no parameter '%.40s': this route takes only %s%s",
			name, strings.Join(names, ", "), remedy)
	}
	return q, nil
}

// checkPosted refuses a request that says outside its body what it wants.
func checkPosted(r *http.Request) error {
	for name := range respond.UnknownParameters(r.URL.RawQuery) {
		return query.BadRequest("there is no parameter '%.40s': this route takes all that it needs from its body", name)
	}
	if method := r.Header.Get("X-HTTP-Method-Override"); method != "" && !strings.EqualFold(method, r.Method) {
		return query.BadRequest("the header X-HTTP-Method-Override asks for %.10s, but this route takes only POST", method)
	}
	return nil
}

// selecting has the names with which any route selects what it counts, and where each of them works.
var selecting = func() map[string]string {
	const (
		ofPeriod = "; for the likes of a period, use /videos/{id}/likes/sum with 'from' and 'to'"
		ofVideos = "; for several videos, use /totals with 'ids', or /likes/sum with 'id' or 'prefix'"
	)
	names := map[string]string{"viewer": "; for the likes of a viewer, use /viewers/{viewer}/likes"}
	for _, name := range slices.Concat(
		[]string{"from", "to", "window", "date", "day", "days", "month", "year", "range"},
		fromSynonyms, toParameter.Synonyms, windowSynonyms) {
		names[name] = ofPeriod
	}
	delete(names, "after") // also a receipt, which clients add to any request to pass caches
	for _, name := range slices.Concat([]string{"id", "prefix"}, listedParameter.Synonyms, prefixSynonyms) {
		names[name] = ofVideos
	}
	return names
}()

// doesAnyway reports whether a parameter that the route does not take asks for what the route answers without it.
func (r *route) doesAnyway(name, value, segment string) bool {
	switch {
	case name == "format":
		return r.example != nil && strings.EqualFold(value, "json")
	case name == "window" && r.hasWindows:
		window, err := query.WindowOf(query.Args{{Name: name, Value: value}}, query.HistoryWindows)
		return err == nil && window.Unit == 0
	case name == "id" || slices.Contains(listedParameter.Synonyms, name): // some routers repeat the path in the query
		id, err := query.PathID(segment)
		return err == nil && string(id) == value
	}
	return false
}
