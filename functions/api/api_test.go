package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/likes"
	"distributed-counter/test/apitest"
)

const cat = "93f98662-8907-4f43-bb4c-280501481046"

// A bad request gets an error that states what to do. No like is stored.
func TestRefusals(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	long := strings.Repeat("a", 3000)
	for _, tc := range []struct {
		name           string
		method, target string
		headers        []string
		body           string
		code           int
		detail         string // a substring of the expected detail
	}{
		// Ids.
		{"no id", "POST", "/videos//likes", nil, "", 400, "empty video id"},
		{"no id below a stage", "POST", "/dev/videos//likes", nil, "", 400, "send 1 to 128 bytes"},
		{"129 bytes", "POST", "/videos/" + long[:129] + "/likes", nil, "", 400, "longer than 128 bytes: 129"},
		{"3000 characters", "POST", "/videos/" + long + "/likes", nil, "", 400, "3000"},
		{"43 characters of 3 bytes", "POST", "/videos/" + url.PathEscape(strings.Repeat("€", 43)) + "/likes", nil, "", 400, "129"},
		{"a line feed", "POST", "/videos/a%0Ab/likes", nil, "", 400, "control character"},
		{"a NUL byte", "POST", "/videos/%00/likes", nil, "", 400, "control character"},
		{"a C1 control character", "POST", "/videos/%C2%85/likes", nil, "", 400, "control character"},
		{"not UTF-8", "POST", "/videos/%FF/likes", nil, "", 400, "not UTF-8"},
		{"a dot", "POST", "/videos/./likes", nil, "", 400, "another id"},
		{"two dots", "POST", "/dev/videos/../likes", nil, "", 400, `"." or ".."`},
		{"two dots, encoded", "POST", "/videos/%2E%2e/likes", nil, "", 400, `"." or ".."`},

		// Paths. Nothing is cleaned or redirected.
		{"the root", "POST", "/", nil, "", 404, "POST /videos/{id}/likes"},
		{"only a stage", "GET", "/dev", nil, "", 404, "GET /videos/metadata"},
		{"an unknown stage", "POST", "/test/videos/x/likes", nil, "", 404, "stage"},
		{"two stages", "POST", "/dev/prod/videos/x/likes", nil, "", 404, "stage"},
		{"a double slash", "POST", "/dev//videos/x/likes", nil, "", 404, "%2F"},
		{"a slash at the end", "POST", "/videos/x/likes/", nil, "", 404, "%2F"},
		{"a slash in the id", "POST", "/videos/a/b/likes", nil, "", 404, "%2F"},
		{"two dots before /videos", "POST", "/x/../videos/x/likes", nil, "", 404, "likes"},

		// Methods.
		{"GET of likes", "GET", "/videos/x/likes", nil, "", 405, "takes POST, DELETE, OPTIONS; the counts of a video are read from the gateway, on port 8000"},
		{"HEAD of likes", "HEAD", "/videos/x/likes", nil, "", 405, ""},
		{"DELETE of a bad id", "DELETE", "/videos//likes", nil, "", 400, "empty video id"},
		{"DELETE of a batch", "DELETE", "/likes", nil, "", 405, "POST, OPTIONS"},
		{"GET of a batch", "GET", "/dev/likes", nil, "", 405, "POST, OPTIONS"},
		{"a batch sent to /videos/likes", "POST", "/videos/likes", nil, "", 404, "POST /likes"},
		{"POST to the list of videos", "POST", "/dev/videos/metadata", nil, "", 405, "GET, HEAD, OPTIONS"},
		{"PUT to an unknown path", "PUT", "/nope", nil, "", 404, "POST /videos/{id}/likes"},
		{"an invented method", "LIKE", "/videos/x/likes", nil, "", 405, "POST, DELETE, OPTIONS"},

		// Bodies.
		{"64 KiB and a byte", "POST", "/videos/x/likes", nil, strings.Repeat(" ", 64<<10+1), 413, "65536 bytes"},
	} {
		w := serve(a, request(tc.method, tc.target, tc.body, tc.headers...))
		var got struct {
			Type, Title, Detail string
			Status              int
		}
		text := body(t, w)
		if tc.method != "HEAD" {
			if err := json.Unmarshal([]byte(text), &got); err != nil {
				t.Errorf("%s: the answer is not JSON: %v: %s", tc.name, err, text)
				continue
			}
			if got.Type != "about:blank" || got.Title != http.StatusText(tc.code) || got.Status != tc.code {
				t.Errorf("%s: problem %+v, want about:blank, %q, %d", tc.name, got, http.StatusText(tc.code), tc.code)
			}
		} else if text != "" {
			t.Errorf("%s: HEAD is answered with a body: %s", tc.name, text)
		}
		if w.Code != tc.code || !strings.Contains(got.Detail, tc.detail) {
			t.Errorf("%s: %d %q, want %d with %q", tc.name, w.Code, got.Detail, tc.code, tc.detail)
		}
		if ct := w.Header().Get("Content-Type"); ct != "application/problem+json" {
			t.Errorf("%s: content type %q, want application/problem+json", tc.name, ct)
		}
		if allow := w.Header().Get("Allow"); (tc.code == 405) != (allow != "") {
			t.Errorf("%s: header Allow is %q with status %d; want this header if and only if the status is 405",
				tc.name, allow, w.Code)
		}
	}
	if n := stored(kafka); n != 0 {
		t.Errorf("%d likes are stored after refused requests, want none", n)
	}
}

// If a request has no Content-Length, the API checks the length of the body while reading it.
func TestLongBodyWithoutLength(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	r := request("POST", "/videos/x/likes", strings.Repeat(" ", 64<<10+1))
	r.ContentLength = -1
	if w := serve(a, r); w.Code != 413 {
		t.Errorf("65537 bytes: %d, want 413", w.Code)
	}
	r = request("POST", "/videos/x/likes", strings.Repeat(" ", 64<<10))
	r.ContentLength = -1
	if w := serve(a, r); w.Code != 200 {
		t.Errorf("65536 bytes: %d, want 200", w.Code)
	}
}

// The answer to a like contains the video's id. This id is also the value of the like's record.
func TestLikes(t *testing.T) {
	trace := "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	for _, tc := range []struct {
		name, target string
		body         string
		headers      []string
		id, answer   string
		trace        []kgo.RecordHeader
	}{
		{name: "with a stage", target: "/dev/videos/" + cat + "/likes", id: cat, answer: `{"new video":"` + cat + `"}`},
		{name: "with another stage", target: "/prod/videos/" + cat + "/likes", id: cat, answer: `{"new video":"` + cat + `"}`},
		{name: "without a stage", target: "/videos/" + cat + "/likes", id: cat, answer: `{"new video":"` + cat + `"}`},
		{name: "with a query", target: "/videos/a/likes?source=%zz", id: "a", answer: `{"new video":"a"}`},
		{name: "the body that the web page sends", target: "/videos/a/likes", body: "{}",
			headers: []string{"Content-Type", "application/json"}, id: "a", answer: `{"new video":"a"}`},
		{name: "text from navigator.sendBeacon", target: "/videos/a/likes", body: "{}",
			headers: []string{"Content-Type", "text/plain;charset=UTF-8"}, id: "a", answer: `{"new video":"a"}`},
		{name: "a form", target: "/videos/a/likes", body: "count=1", headers: []string{"Content-Type", "application/x-www-form-urlencoded"}, id: "a", answer: `{"new video":"a"}`},
		{name: "an encoded slash", target: "/videos/a%2Fb/likes", id: "a/b", answer: `{"new video":"a/b"}`},
		{name: "an encoded percent sign", target: "/videos/a%252Fb/likes", id: "a%2Fb", answer: `{"new video":"a%2Fb"}`},
		{name: "blanks, quotes and brackets", target: "/videos/%20%22%3C%5C/likes", id: ` "<\`, answer: `{"new video":" \"<\\"}`},
		{name: "a plus sign is not a space", target: "/videos/a+b/likes", id: "a+b", answer: `{"new video":"a+b"}`},
		{name: "three dots are an id", target: "/videos/%2E../likes", id: "...", answer: `{"new video":"..."}`},
		{name: "a Chinese character", target: "/videos/%E7%8C%AB/likes", id: "猫", answer: `{"new video":"猫"}`},
		{name: "128 bytes", target: "/videos/" + strings.Repeat("%61", 128) + "/likes", id: strings.Repeat("a", 128), answer: `{"new video":"` + strings.Repeat("a", 128) + `"}`},
		{name: "a video called metadata", target: "/videos/metadata/likes", id: "metadata", answer: `{"new video":"metadata"}`},
		{name: "a trace", target: "/videos/a/likes", headers: []string{"traceparent", trace, "tracestate", "k=v", "x-other", "1"}, id: "a", answer: `{"new video":"a"}`,
			trace: []kgo.RecordHeader{{Key: "traceparent", Value: []byte(trace)}, {Key: "tracestate", Value: []byte("k=v")}}},
		{name: "a trace state of 513 bytes", target: "/videos/a/likes", headers: []string{"tracestate", strings.Repeat("x", 513)}, id: "a", answer: `{"new video":"a"}`},
	} {
		kafka := broker(t)
		a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
		w := serve(a, request("POST", tc.target, tc.body, tc.headers...))
		if got := body(t, w); w.Code != 200 || got != tc.answer || w.Header().Get("Content-Type") != "application/json; charset=utf-8" {
			t.Errorf("%s: %d %s (%s), want 200 %s", tc.name, w.Code, got, w.Header().Get("Content-Type"), tc.answer)
			continue
		}
		got := records(t, kafka)
		if len(got) != 1 || string(got[0].Value) != tc.id || got[0].Key != nil {
			t.Errorf("%s: records %v, want one with the value %q and no key", tc.name, got, tc.id)
			continue
		}
		if codec := got[0].Attrs.CompressionType(); codec != 0 {
			t.Errorf("%s: compressed with codec %d, which some readers do not support", tc.name, codec)
		}
		if diff := cmp.Diff(tc.trace, got[0].Headers); diff != "" {
			t.Errorf("%s: headers (-want +got):\n%s", tc.name, diff)
		}
	}
}

// The content type of a like is ignored. So navigator.sendBeacon works, and a tool may send a type without a body.
func TestContentTypesAreIgnored(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Origins: []string{"https://page.example"}, Brokers: kafka.ListenAddrs()})
	want := 0
	for _, tc := range []struct{ contentType, body string }{
		{"application/json", "{}"},                                     // a Blob with this type
		{"text/plain;charset=UTF-8", "{}"},                             // a string
		{"application/x-www-form-urlencoded;charset=UTF-8", "count=1"}, // a URLSearchParams
		{"", ""}, // nothing
		{"text/html", ""}, {"text/xml", ""}, {"application/octet-stream", ""}, {"application/x-amz-json-1.0", ""}, {";;", ""},
		{"application/x-amz-json-1.0", "{}"},
	} {
		headers := []string{"Origin", "https://page.example"}
		if tc.contentType != "" {
			headers = append(headers, "Content-Type", tc.contentType)
		}
		w := serve(a, request("POST", "/videos/x/likes", tc.body, headers...))
		if w.Code != 200 || w.Header().Get("Access-Control-Allow-Credentials") != "true" {
			t.Errorf("type %q, body %q: %d %s with credentials %q, want 200 with credentials \"true\"",
				tc.contentType, tc.body, w.Code, w.Body, w.Header().Get("Access-Control-Allow-Credentials"))
		}
		want++
	}
	if n := stored(kafka); n != want {
		t.Errorf("%d likes, want %d", n, want)
	}
}

// Each of many concurrent requests adds one like. The records of these likes are spread over all
// partitions.
func TestConcurrentLikes(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	const clients, each = 32, 100
	failed := make(chan string, clients*each)
	done := make(chan struct{})
	for c := range clients {
		go func() {
			defer func() { done <- struct{}{} }()
			for i := range each {
				if w := like(a, fmt.Sprintf("video-%d-%d", c, i)); w.Code != 200 {
					failed <- w.Body.String()
				}
			}
		}()
	}
	for range clients {
		<-done
	}
	close(failed)
	for f := range failed {
		t.Errorf("a like was refused: %s", f)
	}
	seen := map[string]int{}
	partitions := map[int32]int{}
	for _, r := range records(t, kafka) {
		seen[string(r.Value)]++
		partitions[r.Partition]++
	}
	if len(seen) != clients*each {
		t.Errorf("%d videos have likes, want %d", len(seen), clients*each)
	}
	for id, n := range seen {
		if n != 1 {
			t.Errorf("%s has %d likes, want 1", id, n)
		}
	}
	if len(partitions) != 3 {
		t.Errorf("likes by partition: %v, want likes in each of the 3 partitions", partitions)
	}
}

// Clients can revalidate the list of videos by its ETag, and the list is compressed for clients
// that accept gzip.
func TestListIsRevalidatedAndCompressed(t *testing.T) {
	videos := make([]api.Video, 100)
	for i := range videos {
		videos[i] = api.Video{ID: likes.VideoID(fmt.Sprint(i)), Title: "A title"}
	}
	a := newAPI(t, api.Config{Origins: []string{"*"}, Brokers: []string{"127.0.0.1:1"}, Videos: listOf(t, videos)})
	get := func(headers ...string) *httptest.ResponseRecorder {
		return serve(a, request("GET", "/dev/videos/metadata", "", append(headers, "Origin", "https://page.example")...))
	}
	first, small := get(), get("Accept-Encoding", "br, gzip;q=0.5")
	h := first.Header()
	if h.Get("ETag") == "" || h.Get("Cache-Control") != "no-cache" || h.Get("Content-Encoding") != "" ||
		h.Get("Vary") != "Origin, Accept-Encoding" {
		t.Errorf("headers %v, want an ETag, no-cache, and a Vary that lists Origin and Accept-Encoding", h)
	}
	if small.Header().Get("Content-Encoding") != "gzip" || small.Body.Len() >= first.Body.Len()/2 {
		t.Errorf("with gzip: %d of %d bytes, headers %v; want less than half, compressed", small.Body.Len(), first.Body.Len(), small.Header())
	}
	if w := get("Accept-Encoding", "gzip;q=0"); w.Header().Get("Content-Encoding") != "" || w.Body.String() != first.Body.String() {
		t.Errorf("a client that refuses gzip: headers %v, want the uncompressed list", w.Header())
	}
	again := get("If-None-Match", h.Get("ETag"))
	if again.Code != 304 || again.Body.Len() != 0 || again.Header().Get("Access-Control-Allow-Origin") == "" {
		t.Errorf("revalidated: %d with %d bytes, headers %v; want an empty 304 with Access-Control-Allow-Origin",
			again.Code, again.Body.Len(), again.Header())
	}
}

func TestMetricsHaveNoIDs(t *testing.T) {
	kafka := broker(t)
	registry := prometheus.NewRegistry()
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs(), Registerer: registry})
	like(a, "a")
	like(a, "b")
	like(a, "")
	serve(a, request("GET", "/somewhere/"+cat, ""))
	serve(a, request("GET", "/videos/metadata", ""))
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			name := f.GetName()
			for _, l := range m.GetLabel() {
				name += " " + l.GetValue()
			}
			got[name] = m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	want := map[string]float64{
		"likes_api_requests_total 200 likes": 2, "likes_api_requests_total 200 metadata": 1,
		"likes_api_requests_total 400 likes": 1, "likes_api_requests_total 404 none": 1,
		"likes_api_request_duration_seconds likes": 3, "likes_api_request_duration_seconds metadata": 1,
		"likes_api_request_duration_seconds none": 1,
		"likes_api_produce_duration_seconds":      2, "likes_api_in_flight": 0, "likes_api_clients_replaced_total": 0, "likes_api_list_refused": 0,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("metrics (-want +got):\n%s", diff)
	}
}

func TestConfigIsChecked(t *testing.T) {
	for _, tc := range []struct {
		name string
		cfg  api.Config
		want string
	}{
		{"a Kafka option that conflicts with ours", api.Config{Brokers: []string{"127.0.0.1:1"}, Kafka: []kgo.Opt{kgo.TransactionalID("t")}}, "make Kafka client"},
	} {
		a, err := apitest.New(tc.cfg)
		if err == nil {
			a.Close()
		}
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want an error with %q", tc.name, err, tc.want)
		}
	}
}

// After Close, the list of videos is still served, and likes are refused at once. Close
// may be called twice.
func TestClosed(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	a.Close()
	w := like(a, cat)
	if text := body(t, w); w.Code != 503 || !strings.Contains(text, "shutting down") || w.Header().Get("Retry-After") == "" {
		t.Errorf("like after Close: %d %s, want 503 with Retry-After", w.Code, text)
	}
	if w := serve(a, request("GET", "/videos/metadata", "")); w.Code != 200 {
		t.Errorf("list after Close: %d, want 200", w.Code)
	}
}

// Behind a real server, HEAD returns the headers of GET without a body.
func TestBehindAServer(t *testing.T) {
	kafka := broker(t)
	server := httptest.NewServer(newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()}))
	defer server.Close()
	head, err := http.Head(server.URL + "/dev/videos/metadata")
	if err != nil {
		t.Fatal(err)
	}
	head.Body.Close()
	get, err := http.Get(server.URL + "/dev/videos/metadata")
	if err != nil {
		t.Fatal(err)
	}
	get.Body.Close()
	if head.StatusCode != 200 || head.ContentLength != get.ContentLength || head.ContentLength <= 0 {
		t.Errorf("HEAD: %d with length %d, want 200 with the length of GET, %d", head.StatusCode, head.ContentLength, get.ContentLength)
	}
	post, err := http.Post(server.URL+"/dev/videos/a%2Fb/likes", "application/json", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	post.Body.Close()
	if got := records(t, kafka); post.StatusCode != 200 || len(got) != 1 || string(got[0].Value) != "a/b" {
		t.Errorf("POST: %d, records %v, want 200 and a/b", post.StatusCode, got)
	}
}
