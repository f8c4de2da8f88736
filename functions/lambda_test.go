package main_test

import (
	"encoding/base64"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

const cat = "93f98662-8907-4f43-bb4c-280501481046"

// withPath returns a change, which is a function that modifies an event. This change sets the event's path. If
// stage is not empty, the change also sets the stage of API Gateway.
func withPath(path, stage string) func(map[string]any) {
	return func(e map[string]any) {
		context := e["requestContext"].(map[string]any)
		if e["version"] == "2.0" {
			e["rawPath"] = path
			context["http"].(map[string]any)["path"] = path
		} else {
			e["path"] = path
		}
		if stage != "" {
			context["stage"] = stage
		}
	}
}

func withMethod(method, path string) func(map[string]any) {
	return func(e map[string]any) {
		withPath(path, "")(e)
		if e["version"] == "2.0" {
			e["requestContext"].(map[string]any)["http"].(map[string]any)["method"] = method
		} else {
			e["httpMethod"] = method
		}
	}
}

// batchEvent returns a change that turns an event into the POST of a batch.
func batchEvent(path, body string) func(map[string]any) {
	return func(e map[string]any) {
		withPath(path, "")(e)
		if e["version"] == "2.0" {
			e["routeKey"] = "POST /likes"
		} else {
			e["resource"] = "/likes"
		}
		delete(e, "pathParameters")
		e["body"] = body
	}
}

// withKeys returns a change that adds Idempotency-Key headers to an event, in the form
// that the event's kind of API Gateway uses.
func withKeys(keys ...string) func(map[string]any) {
	return func(e map[string]any) {
		headers := e["headers"].(map[string]any)
		if e["version"] == "2.0" {
			headers["idempotency-key"] = strings.Join(keys, ",")
			return
		}
		headers["Idempotency-Key"] = keys[len(keys)-1]
		e["multiValueHeaders"].(map[string]any)["Idempotency-Key"] = keys
	}
}

// Idempotency keys and unlikes reach Kafka through both kinds of API Gateway (REST and HTTP).
func TestLambdaKeysAndCounts(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	want := map[string]int{}
	for _, file := range []string{"rest-api.json", "http-api.json"} {
		for _, tc := range []struct {
			name   string
			change func(map[string]any)
			code   int
			record string // the value and the headers of the expected record
		}{
			{"a key", withKeys(`"k1"`), 200, cat + " idempotency-key=k1"},
			{"a key with a comma", withKeys(`"a,b"`), 200, cat + " idempotency-key=a,b"},
			{"an unlike with a key", func(e map[string]any) {
				withMethod("DELETE", "/videos/a/likes")(e)
				withKeys("k2")(e)
			}, 200, "a idempotency-key=k2 count=-1"},
			{"a batch", batchEvent("/likes", `{"likes":[{"video":"b","key":"k3","count":3}]}`), 200, "b idempotency-key=k3 count=3"},
			{"two keys", withKeys(`"k1"`, `"k2"`), 400, ""},
		} {
			a := lambda.invoke(tc.name, event(t, file, tc.change), time.Minute)
			if a.failed != "" || a.StatusCode != tc.code {
				t.Errorf("%s, %s: %d %s, error %q; want %d", file, tc.name, a.StatusCode, a.Body, a.failed, tc.code)
			}
			if tc.record != "" {
				want[tc.record]++
			}
		}
	}
	got := map[string]int{}
	for _, r := range recordsIn(t, kafka) {
		text := string(r.Value)
		for _, h := range r.Headers {
			text += " " + h.Key + "=" + string(h.Value)
		}
		got[text]++
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("records (-want +got):\n%s", diff)
	}
}

func (a answer) header(name string) string {
	if v := a.MultiValueHeaders[name]; len(v) > 0 {
		return v[0]
	}
	return a.Headers[name]
}

// As a Lambda, the program answers events of both kinds of API Gateway, with and
// without the stage in the path.
func TestLambda(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	p := start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_ORIGINS=http://localhost:8000",
		"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	want := map[string]int{}
	for _, tc := range []struct {
		name   string
		file   string
		change func(map[string]any)
		code   int
		body   string // a part of the answer's body
		liked  string // the video that gets a like; empty: none
	}{
		{"REST", "rest-api.json", nil, 200, `{"new video":"` + cat + `"}`, cat},
		{"REST with the stage", "rest-api.json", withPath("/dev/videos/a/likes", ""), 200, `"a"`, "a"},
		{"REST, a stage called videos", "rest-api.json", withPath("/videos/a/likes", "videos"), 200, `"a"`, "a"},
		{"HTTP with the stage", "http-api.json", nil, 200, `{"new video":"` + cat + `"}`, cat},
		{"HTTP with a stage that no setting names", "http-api.json", withPath("/blue/videos/a/likes", "blue"), 200, `"a"`, "a"},
		{"HTTP with the default stage", "http-api.json", withPath("/videos/a/likes", "$default"), 200, `"a"`, "a"},
		{"HTTP with the path only in requestContext", "http-api.json",
			func(e map[string]any) { delete(e, "rawPath") }, 200, cat, cat},
		{"a stage that is not the gateway's", "http-api.json", functionURL("/green/videos/a/likes", "blue"), 404, "stage", ""},

		// Ids.
		{"an encoded id, REST", "rest-api.json", withPath("/videos/a%2Fb%20c/likes", ""), 200, `"a/b c"`, "a/b c"},
		{"an encoded id, function URL", "http-api.json", functionURL("/dev/videos/a%2Fb%20c/likes", "$default"),
			200, `"a/b c"`, "a/b c"},
		{"a decoded id, REST", "rest-api.json", withPath("/videos/100% cats? #1/likes", ""),
			200, `"100% cats? #1"`, "100% cats? #1"},
		{"a decoded id, HTTP", "http-api.json", withPath("/dev/videos/猫 ?/likes", ""), 200, `"猫 ?"`, "猫 ?"},
		{"a line feed, decoded", "rest-api.json", withPath("/videos/a\nb/likes", ""), 400, "control character", ""},
		{"3000 characters", "http-api.json", withPath("/dev/videos/"+strings.Repeat("a", 3000)+"/likes", ""), 400, "3000", ""},

		// The rest of a request.
		{"a malformed query", "http-api.json", func(e map[string]any) { e["rawQueryString"] = "source=\n%zz" }, 200, cat, cat},
		{"a body in base64", "rest-api.json", func(e map[string]any) { e["body"], e["isBase64Encoded"] = "e30=", true }, 200, cat, cat},
		{"no body", "rest-api.json", func(e map[string]any) { e["body"] = nil }, 200, cat, cat},
		{"a long body", "http-api.json", func(e map[string]any) { e["body"] = strings.Repeat(" ", 65_537) }, 413, "65536", ""},
		{"a batch, REST", "rest-api.json", batchEvent("/likes", `{"likes":[{"video":"batch"}]}`), 200, `{"stored":1}`, "batch"},
		{"a batch, HTTP with the stage", "http-api.json", batchEvent("/dev/likes", `{"likes":[{"video":"batch"}]}`), 200, `{"stored":1}`, "batch"},
		{"a batch in base64", "rest-api.json", func(e map[string]any) {
			batchEvent("/likes", base64.StdEncoding.EncodeToString([]byte(`{"likes":[{"video":"batch"}]}`)))(e)
			e["isBase64Encoded"] = true
		}, 200, `{"stored":1}`, "batch"},
		{"a bad batch", "http-api.json", batchEvent("/dev/likes", `{"likes":[{"video":"a","count":0}]}`), 400, `"index":0`, ""},
		{"GET of a like, REST", "rest-api.json", withMethod("GET", "/videos/a/likes"), 405, "POST", ""},
		{"the list, REST", "rest-api.json", withMethod("GET", "/videos/metadata"), 200, "Faust rocks", ""},
		{"the list, HTTP", "http-api.json", withMethod("GET", "/dev/videos/metadata"), 200, "Faust rocks", ""},
		{"the list, for a client that accepts gzip", "rest-api.json", func(e map[string]any) {
			withMethod("GET", "/videos/metadata")(e)
			e["multiValueHeaders"].(map[string]any)["Accept-Encoding"] = []string{"gzip"}
		}, 200, "Faust rocks", ""},
		{"HEAD of the list", "http-api.json", withMethod("HEAD", "/dev/videos/metadata"), 200, "", ""},
		{"preflight", "http-api.json", withMethod("OPTIONS", "/dev/videos/a/likes"), 204, "", ""},
	} {
		a := lambda.invoke(tc.name, event(t, tc.file, tc.change), time.Minute)
		if a.failed != "" || a.StatusCode != tc.code || !strings.Contains(a.Body, tc.body) || tc.body == "" && a.Body != "" {
			t.Errorf("%s: %d %s, error %q; want %d with %q", tc.name, a.StatusCode, a.Body, a.failed, tc.code, tc.body)
		}
		if got := a.header("Access-Control-Allow-Origin"); got != "http://localhost:8000" {
			t.Errorf("%s: allowed origin %q, want that of the page", tc.name, got)
		}
		if tc.liked != "" {
			want[tc.liked]++
		}
	}
	if diff := cmp.Diff(want, likesIn(t, kafka)); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
	if code := p.exit(syscall.SIGTERM); code != 0 {
		t.Errorf("exit code after SIGTERM: %d, want 0", code)
	}
}

// An event that is not from an API Gateway fails only its own invocation. The next
// event is answered.
func TestLambdaOtherEvents(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	for _, text := range []string{`{}`, `[]`, `null`, `"x"`, `{"version":"2.0"}`, `{"version":"2.0","headers":[]}`,
		`{"source":"aws.s3","detail-type":"Object Created"}`, `{"source":7}`, `{"Records":[{"eventSource":"aws:sqs"}]}`,
		`{"httpMethod":"POST","isBase64Encoded":true,"body":"!"}`, `{"httpMethod":"PO ST"}`} {
		if a := lambda.invoke("other", []byte(text), time.Minute); a.failed == "" && a.StatusCode != 404 {
			t.Errorf("%s is answered %d %s, want an error or 404", text, a.StatusCode, a.Body)
		}
	}
	if a := lambda.invoke("good", event(t, "rest-api.json", nil), time.Minute); a.StatusCode != 200 {
		t.Errorf("the next event: %d %s, error %q; want 200", a.StatusCode, a.Body, a.failed)
	}
}

// The invocation's deadline overrides COUNTER_API_DEADLINE. So an invocation with no time left is answered 503, although
// Kafka works. TestDeadlineOfTheRequest, in package api, checks under fake time when that answer comes.
func TestLambdaKeepsTheInvocationsDeadline(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	if a := lambda.invoke("in time", event(t, "http-api.json", nil), time.Minute); a.StatusCode != 200 {
		t.Errorf("with a minute left: %d %s, error %q; want 200", a.StatusCode, a.Body, a.failed)
	}
	if a := lambda.invoke("too late", event(t, "http-api.json", nil), 0); a.StatusCode != 503 {
		t.Errorf("with no time left: %d %s, error %q; want 503", a.StatusCode, a.Body, a.failed)
	}
}

// Without Kafka, a like is answered 503, and the line that logs this refusal has the invocation's id. The list of videos
// is still served.
func TestLambdaWithoutKafka(t *testing.T) {
	lambda := newRuntime(t)
	p := start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1", "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	if a := lambda.invoke("list", event(t, "rest-api.json", withMethod("GET", "/videos/metadata")), time.Minute); a.StatusCode != 200 {
		t.Errorf("the list: %d, error %q; want 200", a.StatusCode, a.failed)
	}
	a := lambda.invoke("the-invocation", event(t, "http-api.json", nil), 3*time.Second)
	if a.StatusCode != 503 || a.header("Retry-After") == "" || !strings.Contains(a.Body, "may or may not be stored") {
		t.Errorf("a like: %d %s, Retry-After %q, error %q; want 503 with Retry-After", a.StatusCode, a.Body, a.header("Retry-After"), a.failed)
	}
	if id := field(t, p.Line(t, `"message":"likes are refused"`), "requestId"); id != "the-invocation" {
		t.Errorf("request id in the log: %q, want that of the invocation", id)
	}
}
