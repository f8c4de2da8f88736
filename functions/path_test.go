package main_test

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// functionURL returns a change, which is a function that modifies an event. This change makes the event look as
// if it came from a Lambda function URL: the path is encoded, and there is neither a route nor parameters.
func functionURL(path, stage string) func(map[string]any) {
	return func(e map[string]any) {
		withPath(path, stage)(e)
		context := e["requestContext"].(map[string]any)
		context["domainName"] = "abcdefgh.lambda-url.eu-central-1.on.aws"
		e["routeKey"], context["routeKey"] = "$default", "$default"
		delete(e, "pathParameters")
	}
}

// routed returns a change that gives an event a route with one parameter.
func routed(path, stage, route, id string) func(map[string]any) {
	return func(e map[string]any) {
		withPath(path, stage)(e)
		if e["version"] == "2.0" {
			e["routeKey"] = "POST " + route
		} else {
			e["resource"] = route
		}
		e["pathParameters"] = map[string]any{"video_id": id}
	}
}

// balanced returns a change that sets the path in a load balancer's event.
func balanced(path string) func(map[string]any) {
	return func(e map[string]any) { e["path"] = path }
}

// withLists returns a change for an event of a load balancer. The returned function first calls
// change(e), and then turns the value of each header into a list. A load balancer
// sends such lists if the target group sets lambda.multi_value_headers.enabled.
func withLists(change func(map[string]any)) func(map[string]any) {
	return func(e map[string]any) {
		change(e)
		lists := map[string]any{}
		for name, value := range e["headers"].(map[string]any) {
			lists[name] = []any{value}
		}
		e["multiValueHeaders"], e["multiValueQueryStringParameters"] = lists, map[string]any{}
		delete(e, "headers")
		delete(e, "queryStringParameters")
	}
}

// The function stores exactly the id that the client sent, through every kind of
// gateway. That is true even if the path begins with the base path of a custom
// domain, although the function does not know that base path. The events of HTTP APIs are decoded
// once here; a real one may change ids with "?" or "%" before the function sees them.
func TestLambdaCountsTheIDThatWasSent(t *testing.T) {
	const route = "/videos/{video_id}/likes"
	kafka := broker(t)
	want := map[string]int{}
	settings := []string{"KAFKA_BROKERS=" + kafka.ListenAddrs()[0], "COUNTER_API_STAGES=dev", "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s"}

	aws := newRuntime(t)
	start(t, aws.environ(settings...)...)
	sam := newRuntime(t)
	start(t, sam.environ(append(settings, "AWS_SAM_LOCAL=true")...)...)

	ids := []string{"a+b", "a b", "100%", "a%2Fb", "a%41", "%", "a/b", "猫", "a?b#c", `"<\>&'`, "videos", "likes", "a;b=c,d", "..."}
	for _, id := range ids {
		encoded := url.PathEscape(id)
		plus := strings.ReplaceAll(encoded, "+", "%2B")
		for _, tc := range []struct {
			name   string
			by     *lambdaRuntime
			file   string
			change func(map[string]any)
		}{
			{"REST", aws, "rest-api.json", routed("/videos/"+encoded+"/likes", "dev", route, encoded)},
			{"REST, encoded plus sign", aws, "rest-api.json", routed("/videos/"+plus+"/likes", "dev", route, plus)},
			{"REST, a parameter that was decoded", aws, "rest-api.json", routed("/videos/"+encoded+"/likes", "dev", route, id)},
			{"REST, custom domain", aws, "rest-api.json", routed("/v1/videos/"+encoded+"/likes", "dev", route, encoded)},
			{"REST, custom domain, longer base path", aws, "rest-api.json", routed("/my/api.v1/videos/"+encoded+"/likes", "dev", route, encoded)},
			{"REST, custom domain, base path videos", aws, "rest-api.json", routed("/videos/videos/"+encoded+"/likes", "dev", route, encoded)},
			{"REST, custom domain, base path and stage", aws, "rest-api.json", routed("/v1/dev/videos/"+encoded+"/likes", "dev", route, encoded)},
			{"HTTP, named stage", aws, "http-api.json", routed("/blue/videos/"+id+"/likes", "blue", route, id)},
			{"HTTP, default stage", aws, "http-api.json", routed("/videos/"+id+"/likes", "$default", route, id)},
			{"HTTP, custom domain", aws, "http-api.json", routed("/v1/videos/"+id+"/likes", "blue", route, id)},
			{"HTTP, version 1", aws, "rest-api.json", func(e map[string]any) {
				routed("/v1/videos/"+id+"/likes", "blue", route, id)(e)
				e["version"] = "1.0"
			}},
			{"function URL", aws, "http-api.json", functionURL("/videos/"+encoded+"/likes", "$default")},
			{"load balancer", aws, "load-balancer.json", balanced("/videos/" + encoded + "/likes")},
			{"load balancer, lists of headers", aws, "load-balancer.json", withLists(balanced("/dev/videos/" + encoded + "/likes"))},
			{"sam local start-api", sam, "rest-api.json", func(e map[string]any) {
				routed("/videos/"+id+"/likes", "dev", route, id)(e)
				e["requestContext"].(map[string]any)["domainName"] = "localhost:3001"
			}},
			{"sam local invoke", sam, "rest-api.json", routed("/videos/"+encoded+"/likes", "dev", route, encoded)},
		} {
			a := tc.by.invoke(tc.name, event(t, tc.file, tc.change), time.Minute)
			if a.failed != "" || a.StatusCode != 200 {
				t.Errorf("%s, %q: %d %s, error %q; want 200", tc.name, id, a.StatusCode, a.Body, a.failed)
			}
			want[id]++
		}
	}
	if diff := cmp.Diff(want, likesIn(t, kafka)); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
}

// The list of videos is served even if the path begins with a base path, provided that the event has a route.
func TestLambdaPathsWithoutID(t *testing.T) {
	lambda := newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1", "COUNTER_API_STAGES=dev", "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
	for _, tc := range []struct {
		name, file, path, stage, route string
		code                           int
	}{
		{"REST", "rest-api.json", "/v1/videos/metadata", "dev", "/videos/metadata", 200},
		{"HTTP", "http-api.json", "/v1/videos/metadata", "blue", "GET /videos/metadata", 200},
		{"HTTP, stage", "http-api.json", "/blue/videos/metadata", "blue", "GET /videos/metadata", 200},
		{"HTTP, no route", "http-api.json", "/blue/videos/metadata", "blue", "$default", 200},
		{"HTTP, no route, base path", "http-api.json", "/v1/videos/metadata", "blue", "$default", 404},
		{"REST, route for every path", "rest-api.json", "/v1/videos/metadata", "dev", "/{proxy+}", 404},
		{"REST, route that does not match the path", "rest-api.json", "/videos/metadata", "dev", "/a/b/{id}", 200},
	} {
		a := lambda.invoke(tc.name, event(t, tc.file, func(e map[string]any) {
			withMethod("GET", tc.path)(e)
			withPath(tc.path, tc.stage)(e)
			if e["version"] == "2.0" {
				e["routeKey"] = tc.route
			} else {
				e["resource"] = tc.route
			}
			delete(e, "pathParameters")
		}), time.Minute)
		if a.failed != "" || a.StatusCode != tc.code {
			t.Errorf("%s: %d %s, error %q; want %d", tc.name, a.StatusCode, a.Body, a.failed, tc.code)
		}
	}
}
