package main_test

import (
	"strings"
	"testing"
	"time"
)

// The parameters and the headers of the list of videos pass through every kind of event.
func TestLambdaListParameters(t *testing.T) {
	lambda := newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1", "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
	const faust, third = "69e7266c-753e-4ed3-b7fc-9035133a293f", "00000000-0000-4000-8000-000000000001"
	for _, file := range []string{"rest-api.json", "http-api.json", "function-url.json", "load-balancer.json"} {
		a := lambda.invoke(file, event(t, file, func(e map[string]any) {
			withMethod("GET", "/videos/metadata")(e)
			delete(e, "pathParameters")
			space := " "
			if file == "load-balancer.json" { // it does not decode the query
				withLists(func(map[string]any) {})(e)
				space = "%20"
			}
			if e["version"] == "2.0" {
				e["rawQueryString"] = "ids=" + third + "&ids=" + faust + "&q=%20&limit=1"
			} else {
				e["multiValueQueryStringParameters"] = map[string][]string{"ids": {third, faust}, "q": {space}, "limit": {"1"}}
			}
		}), time.Minute)
		if a.Body != `[{"unique_identifier":"`+faust+`","title":"Faust rocks"}]` || a.header("X-Total-Count") != "2" ||
			!strings.HasSuffix(a.header("Link"), `&limit=1&offset=1&q=%20>; rel="next"`) {
			t.Errorf("%s: %d %s, headers %v %v; want the first of two videos", file, a.StatusCode, a.Body, a.Headers, a.MultiValueHeaders)
		}
	}
}
