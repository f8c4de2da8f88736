package remote

import (
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyTrustedProxiesNameTheClient(t *testing.T) {
	trusted := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("fd00::/8")}
	for lines, want := range map[string]string{
		", 192.0.2.1":                         "192.0.2.1",
		"192.0.2.9, 10.0.0.1, 192.0.2.1":      "192.0.2.1",
		"192.0.2.9, 192.0.2.1, 10.0.0.1":      "192.0.2.1",
		"192.0.2.1:80,10.0.0.2\n[fd00::1]:80": "192.0.2.1",
		"2001:db8::1, ::ffff:10.0.0.1":        "2001:db8::/64",
		"192.0.2.9, unknown, 10.0.0.1":        "10.0.0.1",
		"10.0.0.1":                            "10.0.0.1",
	} {
		r := &http.Request{Header: http.Header{"X-Forwarded-For": strings.Split(lines, "\n")}}
		if got := Address(r, "X-Forwarded-For", trusted); got != want {
			t.Errorf("%q: got %s, want %s", lines, got, want)
		}
	}
}

func TestOrigins(t *testing.T) {
	o := NewOrigins([]string{"https://Shop.example:443/", "https://*.example.com", "http://*.test:8080", "http://[::1]:80"})
	for origin, want := range map[string]bool{
		"https://shop.example": true, "https://SHOP.example:443": true, "http://shop.example": false, "https://shop.example:444": false,
		"https://www.example.com": true, "https://a.b.example.com": true, "https://example.com": false,
		"https://badexample.com": false, "https://www.example.com.other.test": false, "http://www.example.com": false,
		"https://www.example.com:8443": false, "https://other.test/.example.com": false,
		"http://a.test:8080": true, "http://a.test": false, "http://[::1]": true, "null": false, "": false,
	} {
		if o.Has(origin) != want {
			t.Errorf("%q: want allowed %t", origin, want)
		}
	}
	for _, wrong := range []string{"example.com", "https://", "https://*", "https://*.", "https://a*.example", "https://a.*.example",
		"https://a.example/b", "https://u@a.example", "https://a.example:*", "https://a.example:70000", "https://bücher.example"} {
		if got, err := ParseOrigin(wrong); err == nil {
			t.Errorf("%q is read as %q, want an error", wrong, got)
		}
	}
}

func TestLimiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(3)
		flood := func(client string, want int) {
			t.Helper()
			got := 0
			for range 100 {
				if l.Allow(client) {
					got++
				}
			}
			if got != want {
				t.Fatalf("%d requests of %s passed, want %d", got, client, want)
			}
		}
		flood("a", 30)
		flood("b", 30)
		for range 35 { // several generations
			time.Sleep(time.Second)
			flood("a", 3)
		}
		flood("b", 30)
		for i := range 3 * maxClients {
			if l.Allow(strconv.Itoa(i)); i%(maxClients/2) == 0 {
				flood("a", 0)
			}
		}
		if n := len(l.young) + len(l.old); n > 2*maxClients {
			t.Errorf("%d clients are remembered, want at most %d", n, 2*maxClients)
		}
	})
}
