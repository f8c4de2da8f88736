package server

import (
	"net/http"
	"slices"

	"distributed-counter/gateway/internal/query"
	"distributed-counter/internal/http/respond"
)

// parse returns the arguments of a request, and refuses what the route does not take. The argument 'takes' has the
// variables of the request's path.
func (r *route) parse(from *http.Request, takes respond.Takes) (query.Args, error) {
	if r.body != nil {
		takes.Hint = "; put all that it needs into the body"
		return nil, takes.Check(from)
	}
	if from.ContentLength > int64(len("null")) { // some libraries send that, or {}, in place of no body
		return nil, query.BadRequest("this route takes no body: put its parameters into the URL")
	}
	q, err := query.Parse(from.URL.RawQuery, r.query)
	if err != nil {
		return nil, err
	}
	takes.Parameters = make([]string, 0, 12) // a constant capacity keeps it off the heap
	for _, p := range r.query {
		takes.Parameters = append(takes.Parameters, p.Name)
	}
	if !slices.Contains(takes.Parameters, "from") {
		takes.Hint = "; the likes of a period are at /videos/{id}/likes/sum"
	}
	return q, takes.Check(from)
}

// withoutParameters wraps the handler of a route that takes no parameters.
func withoutParameters(
	serve func(http.ResponseWriter, *http.Request) error,
) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := (respond.Takes{}).Check(r); err != nil {
			return err
		}
		return serve(w, r)
	}
}
