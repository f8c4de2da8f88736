package main

import (
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Every kind of event gives the handler the query and the headers that the client sent, and gives the client
// the handler's headers.
func TestQueriesAndHeadersPassEveryGateway(t *testing.T) {
	const (
		key     = `"a, b"`
		state   = "one=1,two=2"
		next    = `<?offset=2&ids=a%2Cb>; rel="next"`
		first   = `<?offset=0>; rel="first"`
		headers = `"headers":{"idempotency-key":"\"a, b\"","tracestate":"one=1,two=2"}`
		lists   = `"multiValueHeaders":{"idempotency-key":["\"a, b\""],"tracestate":["one=1,two=2"]}`
		raw     = `"rawQueryString":"ids=a%2Cb&q=%E7%8C%AB+%26+100%25%2B&ids=c",` +
			`"queryStringParameters":{"ids":"a,b,c","q":"猫 & 100%+"}`
		decoded = `"multiValueQueryStringParameters":{"ids":["a,b","c"],"q":["猫 & 100%+"]},` +
			`"queryStringParameters":{"ids":"c","q":"猫 & 100%+"}`
	)
	all := url.Values{"ids": {"a,b", "c"}, "q": {"猫 & 100%+"}}
	for _, tc := range []struct {
		name, file string
		members    string // replace those of the recorded event
		want       url.Values
	}{
		{"REST API", "rest-api", lists + "," + decoded, all},
		{"HTTP API, payload 1.0", "rest-api", `"version":"1.0",` + lists + "," + decoded, all},
		{"HTTP API", "http-api", headers + "," + raw, all},
		{"function URL", "function-url", headers + "," + raw, all},
		{"load balancer with lists", "load-balancer",
			lists + `,"multiValueQueryStringParameters":{"ids":["a%2Cb","c"],"q":["%E7%8C%AB+%26+100%25%2B"]}`, all},
		{"load balancer", "load-balancer", headers + `,"queryStringParameters":{"ids%5B%5D":"a%2Cb","q":"a+b"}`,
			url.Values{"ids[]": {"a,b"}, "q": {"a b"}}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g := newGatewayEvents(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if diff := cmp.Diff(tc.want, r.URL.Query()); diff != "" {
					t.Errorf("query (-want +got):\n%s", diff)
				}
				want := http.Header{"Idempotency-Key": {key}, "Tracestate": {state}}
				if diff := cmp.Diff(want, r.Header); diff != "" {
					t.Errorf("headers (-want +got):\n%s", diff)
				}
				w.Header()["Link"] = []string{next, first}
				w.WriteHeader(http.StatusOK)
			}))
			text, err := g.Invoke(t.Context(), overlaid(t, tc.file, tc.members))
			if err != nil {
				t.Fatal(err)
			}
			var a struct {
				Headers           map[string]string
				MultiValueHeaders map[string][]string
			}
			if err := json.Unmarshal(text, &a); err != nil {
				t.Fatal(err)
			}
			got := a.Headers["Link"] + strings.Join(a.MultiValueHeaders["Link"], ",")
			if got != next+","+first && got != next+", "+first {
				t.Errorf("Link is %q, want both links", got)
			}
		})
	}
}

// overlaid returns a recorded event in which the given JSON members replace the recorded ones.
func overlaid(t *testing.T, file, members string) []byte {
	t.Helper()
	text, err := os.ReadFile("events/" + file + ".json")
	if err != nil {
		t.Fatal(err)
	}
	var e map[string]json.RawMessage
	for _, layer := range []string{string(text), "{" + members + "}"} {
		if err := json.Unmarshal([]byte(layer), &e); err != nil {
			t.Fatal(err)
		}
	}
	if text, err = json.Marshal(e); err != nil {
		t.Fatal(err)
	}
	return text
}
