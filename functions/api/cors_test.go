package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/functions/api"
)

func TestPreflightAndOrigins(t *testing.T) {
	const page, other = "https://page.example", "https://other.example"
	for _, tc := range []struct {
		name           string
		allowed        []string
		method, target string
		origin         string
		code           int
		origins        string // Access-Control-Allow-Origin
		methods        string // Access-Control-Allow-Methods
	}{
		{"all origins, preflight", []string{"*"}, "OPTIONS", "/dev/videos/x/likes", page, 204, page, "POST, DELETE, OPTIONS"},
		{"all origins, preflight of a batch", []string{"*"}, "OPTIONS", "/dev/likes", page, 204, page, "POST, OPTIONS"},
		{"all origins, GET videos", []string{"*"}, "GET", "/dev/videos/metadata", page, 200, page, ""},
		{"all origins, an error is readable too", []string{"*"}, "POST", "/dev/videos//likes", page, 400, page, ""},
		{"all origins, a request without an origin", []string{"*"}, "GET", "/dev/videos/metadata", "", 200, "*", ""},
		{"all origins, a page in a sandbox or a file", []string{"*"}, "GET", "/dev/videos/metadata", "null", 200, "null", ""},
		{"origin listed, preflight", []string{page}, "OPTIONS", "/videos/metadata", page, 204, page,
			"GET, HEAD, OPTIONS"},
		{"origin listed, GET videos", []string{page, other}, "GET", "/videos/metadata", other, 200, other, ""},
		{"one origin allowed, a request without an origin", []string{page}, "GET", "/videos/metadata", "", 200, "", ""},
		{"origin not listed, preflight", []string{page}, "OPTIONS", "/videos/x/likes", other, 204, "", ""},
		{"origin not listed, GET videos", []string{page}, "GET", "/videos/metadata", other, 200, "", ""},
		{"origin not listed, a page in a sandbox", []string{page}, "GET", "/videos/metadata", "null", 200, "", ""},
		{"no origins allowed, GET videos", nil, "GET", "/videos/metadata", page, 200, "", ""},
		{"preflight of an unknown path", []string{"*"}, "OPTIONS", "/nothing", page, 404, page, ""},
	} {
		a := newAPI(t, api.Config{Origins: tc.allowed, Brokers: []string{"127.0.0.1:1"}})
		r := request(tc.method, tc.target, "")
		if tc.origin != "" {
			r.Header.Set("Origin", tc.origin)
		}
		if tc.method == "OPTIONS" {
			r.Header.Set("Access-Control-Request-Method", "POST")
		}
		w := serve(a, r)
		h := w.Header()
		credentials := "" // an answer that names no origin, or only "*", must not allow credentials
		if tc.origins != "" && tc.origins != "*" {
			credentials = "true"
		}
		got := []string{fmt.Sprint(w.Code), h.Get("Access-Control-Allow-Origin"), h.Get("Access-Control-Allow-Credentials"),
			h.Get("Access-Control-Allow-Methods"), h.Get("Vary")}
		want := []string{fmt.Sprint(tc.code), tc.origins, credentials, tc.methods, "Origin"}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: code, origin, credentials, methods, vary (-want +got):\n%s", tc.name, diff)
		}
		if tc.methods != "" && !strings.Contains(h.Get("Access-Control-Allow-Headers"), "content-type") {
			t.Errorf("%s: want content-type among the allowed headers, got %v", tc.name, h)
		}
	}
}

// Pages on another port of the API's host may use the API even if their origin is not listed.
// Such a page must address the API by the same host name from which the page was loaded.
func TestPagesOnTheSameHostAreAllowed(t *testing.T) {
	a := newAPI(t, api.Config{Origins: []string{"https://page.example"}, Brokers: []string{"127.0.0.1:1"}})
	for _, tc := range []struct {
		origin, host string
		allowed      bool
	}{
		{"http://localhost:8000", "localhost:3000", true},
		{"http://127.0.0.1:8001", "127.0.0.1:3000", true},
		{"http://[::1]:8000", "[::1]:3000", true},
		{"http://[::1]", "[::1]", true},
		{"http://192.168.1.20:8000", "192.168.1.20:3000", true},
		{"http://counter.example:8000", "counter.example:3000", true},
		{"https://counter.example", "counter.example:3000", true},
		{"http://counter.example:8000", "counter.example", true},
		{"http://counter.example:8000", "Counter.Example:3000", true},
		{"https://page.example", "counter.example", true}, // this origin is in Config.Origins

		{"http://other.example:8000", "counter.example:3000", false},
		{"http://counter.example.evil.example", "counter.example:3000", false},
		{"http://evil.counter.example", "counter.example:3000", false},
		{"http://localhost:8000", "127.0.0.1:3000", false},
		{"http://[::1]:8000", "[::2]:3000", false},
		{"chrome-extension://counter.example", "counter.example:3000", false},
		{"//counter.example", "counter.example:3000", false},
		{"counter.example", "counter.example:3000", false},
		{"null", "null:3000", false},
		{"http://", "", false},
		{"http://:8000", ":3000", false},
		{"http://%zz", "%zz", false},
	} {
		for _, method := range []string{"OPTIONS", "GET"} {
			r := request(method, "/videos/metadata", "", "Origin", tc.origin, "Access-Control-Request-Method", "GET")
			r.Host = tc.host
			h := serve(a, r).Header()
			want := [2]string{}
			if tc.allowed {
				want = [2]string{tc.origin, "true"}
			}
			if got := [2]string{h.Get("Access-Control-Allow-Origin"), h.Get("Access-Control-Allow-Credentials")}; got != want {
				t.Errorf("%s to %q from a page of %s: origin and credentials %q, want %q", method, tc.host, tc.origin, got, want)
			}
		}
	}
}
