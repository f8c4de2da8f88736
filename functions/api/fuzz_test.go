package api_test

import (
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/functions/api"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// checkAnswer checks the answer to an arbitrary request that was made while Kafka was up, and reports
// whether the answer confirms a like. The answer must meet these conditions:
//
//   - the status is one of those in the package comment, but neither 429 nor 503;
//   - the body of an error has problem details that repeat the HTTP status, and a 405 has the header Allow;
//   - a 200 to a POST contains a valid id.
func checkAnswer(t *testing.T, method string, w *httptest.ResponseRecorder) (liked bool) {
	t.Helper()
	text := w.Body.String()
	switch w.Code {
	case 200:
		var answer struct {
			ID string `json:"new video"`
		}
		if method != http.MethodPost {
			return false
		}
		if err := json.Unmarshal([]byte(text), &answer); err != nil || likes.CheckAddressableID([]byte(answer.ID)) != nil {
			t.Errorf("200 %q: error %v, want the id of a video", text, err)
		}
		return true
	case 204:
		if method != http.MethodOptions || text != "" {
			t.Errorf("%s is answered 204 with the body %q; only OPTIONS may get a 204, and its body must be empty",
				method, text)
		}
	case 400, 404, 405, 413:
		var p struct {
			Status int
			Detail string
		}
		if err := json.Unmarshal([]byte(text), &p); method != http.MethodHead && (err != nil || p.Status != w.Code || p.Detail == "") {
			t.Errorf("%d %q: error %v, want problem details (RFC 9457) with this status", w.Code, text, err)
		}
		if (w.Code == 405) != (w.Header().Get("Allow") != "") {
			t.Errorf("status %d with the header Allow %q; want this header if and only if the status is 405",
				w.Code, w.Header().Get("Allow"))
		}
	default:
		t.Errorf("%s is answered %d %s, which no request should get while Kafka is up", method, w.Code, text)
	}
	return false
}

// fuzzRequest returns a request with any path. If the path cannot be parsed as a request URI, it
// becomes the request's decoded path (URL.Path) unchanged.
func fuzzRequest(method, path, contentType, content string) *http.Request {
	r := &http.Request{Method: method, URL: &url.URL{Path: path}, Header: http.Header{},
		ContentLength: int64(len(content)), Body: http.NoBody, Host: "localhost"}
	if u, err := url.ParseRequestURI(path); err == nil {
		r.URL = u
	}
	if contentType != "" {
		r.Header.Set("Content-Type", contentType)
	}
	if content != "" {
		r.Body = io.NopCloser(strings.NewReader(content))
	}
	return r
}

func FuzzAPI(f *testing.F) {
	for _, seed := range [][4]string{
		{"POST", "/dev/videos/" + cat + "/likes", "application/json", "{}"},
		{"POST", "/videos/a%2Fb/likes", "", ""},
		{"GET", "/dev/videos/metadata", "", ""},
		{"OPTIONS", "/videos/x/likes", "", ""},
		{"POST", "/videos/" + strings.Repeat("x", 3000) + "/likes", "text/plain", "x"},
		{"HEAD", "//videos/%zz/likes", ";", "\x00"},
		{"POST", "*", "multipart/form-data; boundary=x", ""},
		{"", "", "", ""},
	} {
		f.Add(seed[0], seed[1], seed[2], seed[3])
	}
	kafka := broker(f, kfake.BlackholeProduce())
	a := newAPI(f, api.Config{Deadline: patient, Origins: []string{"https://page.example"}, Brokers: kafka.ListenAddrs()})
	f.Fuzz(func(t *testing.T, method, path, contentType, content string) {
		checkAnswer(t, method, serve(a, fuzzRequest(method, path, contentType, content)))
	})
}

// patient is the deadline for tests that do not check timing. It is long enough for a busy machine.
const patient = time.Minute

// Parts of random requests. Most of them are valid, or nearly so.
var (
	methods  = []string{"POST", "POST", "POST", "POST", "POST", "POST", "GET", "HEAD", "OPTIONS", "PUT", "TRACE", "like"}
	types    = []string{"", "", "", "application/json", "application/json", "text/plain", "image/png", "a/b/c", "\xff"}
	contents = []string{"", "", "{}", "{}", "null", `{"count":1}`, "{", "\x00", strings.Repeat("x", 70_000)}
	stages   = []string{"", "", "", "/dev", "/dev", "/prod", "/test", "/", "dev"}
	folders  = []string{"/videos/", "/videos/", "/videos/", "/videos/", "/videos/", "/videos", "/video/", "//videos/"}
	tails    = []string{"/likes", "/likes", "/likes", "/likes", "/likes", "/metadata", "", "/", "/likes/", "/Likes"}
	ids      = []string{cat, cat, cat, "a", "b", "%61", "%2F", "%25", "%2e%2e", "猫", "a b", "a;b", "a+b", strings.Repeat("x", 128),
		"..", "", "%00", "%FF", "%zz", "%", "a?b", "a#b", "metadata", strings.Repeat("x", 129), strings.Repeat("x", 3000), strings.Repeat("%0A", 1000)}
)

// For random requests, Kafka has exactly the likes that were answered 200. The seed is
// fixed, so that a failure can be repeated.
func TestRandomRequests(t *testing.T) {
	race.SkipShort(t)
	const total, clients = 100_000, 64
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	liked := make(chan int, clients)
	for c := range clients {
		go func() {
			random, n := rand.New(rand.NewPCG(1, uint64(c))), 0
			for range total / clients {
				method := pick(random, methods)
				r := fuzzRequest(method, randomPath(random), pick(random, types), pick(random, contents))
				if checkAnswer(t, method, serve(a, r)) {
					n++
				}
			}
			liked <- n
		}()
	}
	want := 0
	for range clients {
		want += <-liked
	}
	if got := stored(kafka); got != want || want < total/20 {
		t.Errorf("%d likes are in Kafka, and %d were answered 200; want equal numbers, and at least %d",
			got, want, total/20)
	}
}

func pick(random *rand.Rand, of []string) string { return of[random.IntN(len(of))] }

// randomPath returns a path that is often valid. One path in twenty has a random byte inserted.
func randomPath(random *rand.Rand) string {
	path := pick(random, stages) + pick(random, folders) + pick(random, ids) + pick(random, tails)
	if random.IntN(20) == 0 {
		at := random.IntN(len(path) + 1)
		path = path[:at] + string([]byte{byte(random.IntN(256))}) + path[at:]
	}
	return path
}
