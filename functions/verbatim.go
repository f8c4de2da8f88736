package main

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/aws/aws-lambda-go/events"
)

// verbatim holds the parts of a request that bypass the adapter. The adapter would split the headers of a
// version 2 event at every comma, even within quotes, fail an event whose query is malformed, and encode a load
// balancer's query a second time.
type verbatim struct {
	query   string            // percent-encoded
	headers map[string]string // the gateway has joined the values of a repeated header with commas
}

type verbatimKey struct{}

// into returns a context that carries v through the adapter, for [restore].
func (v verbatim) into(ctx context.Context) context.Context {
	return context.WithValue(ctx, verbatimKey{}, v)
}

// restore completes a request of the adapter with the parts that bypassed it, if any.
func restore(r *http.Request) {
	v, ok := r.Context().Value(verbatimKey{}).(verbatim)
	if !ok {
		return
	}
	r.URL.RawQuery = v.query
	r.RequestURI = r.URL.RequestURI()
	for name, value := range v.headers {
		r.Header.Add(name, value)
	}
}

// balancerQuery returns the query of a load balancer's event. Unlike API Gateway, a load balancer leaves names
// and values encoded. An event has either lists of values, or the last value of each name.
func balancerQuery(e events.ALBTargetGroupRequest) string {
	lists := e.MultiValueQueryStringParameters
	if len(lists) == 0 {
		lists = map[string][]string{}
		for name, value := range e.QueryStringParameters {
			lists[name] = []string{value}
		}
	}
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(lists)) {
		for _, value := range lists[name] {
			pairs = append(pairs, name+"="+value)
		}
	}
	return strings.Join(pairs, "&")
}
