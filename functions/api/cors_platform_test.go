package api_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/functions/api"
)

// API Gateway passes on only the requests that have a route. So template.yaml and serverless.yml must each have
// all routes and methods of the API, including OPTIONS for preflights.
func TestTemplatesMatchTheAPI(t *testing.T) {
	a := newAPI(t, api.Config{Origins: []string{"*"}, Brokers: []string{"127.0.0.1:1"}})
	w := serve(a, request("OPTIONS", "/videos/x/likes", "", "Origin", "https://page.example", "Access-Control-Request-Method", "POST"))
	want := strings.Split(w.Header().Get("Access-Control-Allow-Headers"), ", ")
	for _, name := range []string{"content-type", "traceparent", "tracestate", "baggage", "sentry-trace", "authorization", "idempotency-key"} {
		if !strings.Contains(strings.Join(want, ","), name) {
			t.Errorf("the API allows %v, want %s among them", want, name)
		}
	}
	for file, route := range map[string]*regexp.Regexp{
		"template.yaml":  regexp.MustCompile(`Path: "?/([^",]+)"?, Method: (\w+)`),
		"serverless.yml": regexp.MustCompile(`path: (\S+)\n\s+method: (\w+)`),
	} {
		text, err := os.ReadFile("../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		// Only the lines of our function count, since a user may add others.
		text = regexp.MustCompile(`(?ms)^  (VideosFunction|videos):.*?^ {0,2}\w`).Find(text)
		got := map[string][]string{}
		for _, m := range route.FindAllSubmatch(text, -1) {
			got[string(m[1])] = append(got[string(m[1])], strings.ToUpper(string(m[2])))
		}
		want := map[string][]string{}
		for _, path := range []string{"videos/{video_id}/likes", "likes", "videos/metadata", "whoami",
			"viewers/{viewer}/likes/{video_id}", "viewers/{viewer}", "guests", "erasures"} {
			target := "/" + strings.NewReplacer("{video_id}", "x", "{viewer}", "x").Replace(path)
			w := serve(a, request("OPTIONS", target, "", "Origin", "https://page.example", "Access-Control-Request-Method", "POST"))
			want[path] = strings.Split(w.Header().Get("Access-Control-Allow-Methods"), ", ")
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: methods by path (-API +template):\n%s", file, diff)
		}
	}
}
