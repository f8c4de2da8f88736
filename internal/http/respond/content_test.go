package respond_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"distributed-counter/internal/http/respond"
)

func TestAcceptsGzip(t *testing.T) {
	for _, tc := range []struct {
		header []string
		want   bool
	}{
		{nil, false},
		{[]string{""}, false},
		{[]string{"gzip"}, true},
		{[]string{"GZIP"}, true},
		{[]string{"x-gzip"}, true},
		{[]string{"gzip, deflate, br, zstd"}, true},
		{[]string{"br", "gzip"}, true},
		{[]string{"br;q=1.0, gzip;q=0.001, *;q=0"}, true},
		{[]string{"gzip ; q=0.5"}, true},
		{[]string{"gzip;Q=1"}, true},
		{[]string{"*"}, true},
		{[]string{"identity, *;q=0.1"}, true},
		{[]string{"gzip;q=0"}, false},
		{[]string{"gzip;q=0.000"}, false},
		{[]string{"gzip; q=0, *"}, false},
		{[]string{"*;q=0"}, false},
		{[]string{"identity"}, false},
		{[]string{"br"}, false},
		{[]string{"gzipped"}, false},
		{[]string{"not-gzip"}, false},
		{[]string{"gzip;q="}, false},
		{[]string{"gzip;q=NaN"}, false},
		{[]string{"gzip;q=2"}, false},
		{[]string{"gzip;level=9"}, false},
	} {
		if got := respond.AcceptsGzip(http.Header{"Accept-Encoding": tc.header}); got != tc.want {
			t.Errorf("Accept-Encoding %q: gzip %t, want %t", tc.header, got, tc.want)
		}
	}
}

func serve(c http.Handler, method string, headers ...string) *http.Response {
	r := httptest.NewRequest(method, "/", nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Add(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	c.ServeHTTP(w, r)
	return w.Result()
}

func TestContent(t *testing.T) {
	text := strings.Repeat("likes ", 1000)
	c := respond.NewContent("text/plain", "no-cache", []byte(text))
	plain, small := serve(c, "GET"), serve(c, "GET", "Accept-Encoding", "gzip")
	tag, tagSmall := plain.Header.Get("ETag"), small.Header.Get("ETag")
	if tag == "" || tag == tagSmall || tag != respond.EntityTag([]byte(text)) {
		t.Errorf("the plain body has the tag %s and the compressed body has %s; "+
			"want different tags, of which the first is the hash of the text", tag, tagSmall)
	}
	if got, err := io.ReadAll(plain.Body); err != nil || string(got) != text || plain.Header.Get("Content-Encoding") != "" {
		t.Errorf("plain: %d bytes, encoding %q, error %v; want the text, without an encoding",
			len(got), plain.Header.Get("Content-Encoding"), err)
	}
	z, err := gzip.NewReader(small.Body)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(z); err != nil || string(got) != text || small.Header.Get("Content-Encoding") != "gzip" {
		t.Errorf("compressed: %d bytes, encoding %q, error %v; want the text, encoded as gzip",
			len(got), small.Header.Get("Content-Encoding"), err)
	}
	for _, tc := range []struct {
		name, method string
		headers      []string
		code         int
		tag          string
	}{
		{"the client has the current tag", "GET", []string{"If-None-Match", tag}, 304, tag},
		{"the client lists the current tag in weak form, after another tag", "GET",
			[]string{"If-None-Match", `"x", W/` + tag}, 304, tag},
		{"the client sends the wildcard * as its tag", "HEAD", []string{"If-None-Match", "*"}, 304, tag},
		{"the client has the current tag of the compressed body", "GET",
			[]string{"If-None-Match", tagSmall, "Accept-Encoding", "gzip"}, 304, tagSmall},
		{"the client has the tag of the compressed body, but does not accept gzip", "GET",
			[]string{"If-None-Match", tagSmall}, 200, tag},
		{"a HEAD request", "HEAD", nil, 200, tag},
		{"a HEAD request that accepts gzip", "HEAD", []string{"Accept-Encoding", "gzip"}, 200, tagSmall},
	} {
		resp := serve(c, tc.method, tc.headers...)
		h := resp.Header
		got, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		if resp.StatusCode != tc.code || h.Get("ETag") != tc.tag || h.Get("Cache-Control") != "no-cache" || h.Get("Vary") != "Accept-Encoding" {
			t.Errorf("%s: %d with %v, want %d with the tag %s", tc.name, resp.StatusCode, h, tc.code, tc.tag)
		}
		if empty := tc.code == 304 || tc.method == "HEAD"; empty != (len(got) == 0) {
			t.Errorf("%s: the body has %d bytes, want an empty body: %t", tc.name, len(got), empty)
		}
		if length := h.Get("Content-Length"); (tc.code == 304) != (length == "") {
			t.Errorf("%s: Content-Length %q, want this header with 200 only", tc.name, length)
		}
	}
	if got := serve(c, "HEAD", "Accept-Encoding", "gzip").Header.Get("Content-Length"); got != strconv.Itoa(int(contentLength(t, c))) {
		t.Errorf("the answer to HEAD has Content-Length %s, want the length of the body that GET returns", got)
	}
}

func contentLength(t *testing.T, c http.Handler) int64 {
	t.Helper()
	n, err := io.Copy(io.Discard, serve(c, "GET", "Accept-Encoding", "gzip").Body)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// A body that is short or hardly shrinks is sent uncompressed.
func TestContentThatIsNotCompressed(t *testing.T) {
	noise := make([]byte, 10_000)
	rand.NewChaCha8([32]byte{}).Read(noise)
	for _, body := range [][]byte{nil, []byte(strings.Repeat("x", 1023)), noise} {
		resp := serve(respond.NewContent("text/plain", "no-cache", body), "GET", "Accept-Encoding", "gzip")
		got, err := io.ReadAll(resp.Body)
		if h := resp.Header; err != nil || h.Get("Content-Encoding") != "" || !bytes.Equal(got, body) {
			t.Errorf("a body of %d bytes: got %d bytes, headers %v, error %v; want the body itself", len(body), len(got), h, err)
		}
	}
}
