package stack_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/race"
	"distributed-counter/standalone/stack"
)

// strangersMay says for each request whether it is allowed with nothing set, and without a key. Paths are those of the
// reference, with {} for a variable.
var strangersMay = map[string]bool{
	"API POST /videos/{}/likes":       true,
	"API GET /videos/metadata":        true,
	"API GET /whoami":                 true,
	"API GET /healthz":                true,
	"API DELETE /videos/{}/likes":     false,
	"API POST /likes":                 false,
	"API PUT /viewers/{}/likes/{}":    false,
	"API DELETE /viewers/{}/likes/{}": false,
	"API DELETE /viewers/{}":          false,
	"API POST /erasures":              false,
	"API POST /guests":                false,

	"gateway GET /videos/{}/likes":         true,
	"gateway GET /videos/{}/likes/history": true,
	"gateway GET /videos/{}/likes/sum":     true,
	"gateway GET /videos/{}/badge.svg":     true,
	"gateway GET /videos/likes":            true,
	"gateway GET /videos/likes/stream":     true,
	"gateway GET /totals":                  true,
	"gateway GET /totals/stream":           true,
	"gateway GET /config.json":             true,
	"gateway GET /whoami":                  true,
	"gateway GET /replica":                 true,
	"gateway GET /videos/trending":         false,
	"gateway GET /videos/trending/stream":  false,
	"gateway GET /likes/history":           false,
	"gateway GET /likes/sum":               false,
	"gateway POST /statistics":             false,
	"gateway GET /viewers/{}/likes":        false,
}

// Only the own machine of a trial may do more than a stranger.
func TestTheDoor(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	key, entry, err := auth.NewServerKey("shop")
	if err != nil {
		t.Fatal(err)
	}
	callers := []struct {
		name    string
		headers []string
		local   bool
	}{
		{"a local user", nil, true},
		{"a local page", []string{"Origin: http://localhost:8080"}, true},
		{"a page that is listed by name", []string{"Origin: https://mine.example"}, true},
		{"a stranger", []string{"Host: 192.0.2.1:3000"}, false},
		{"a stranger behind a proxy", []string{"X-Forwarded-For: 192.0.2.1"}, false},
		{"a stranger behind another proxy", []string{"Forwarded: for=192.0.2.1"}, false},
		{"a stranger behind a third proxy", []string{"X-Real-IP: 192.0.2.1"}, false},
		{"a foreign page", []string{"Origin: https://other.example"}, false},
		{"a page in a sandbox", []string{"Origin: null"}, false},
		{"a foreign name of this machine", []string{"Host: other.example", "Origin: http://other.example"}, false},
	}
	for _, environ := range []string{"", "COUNTER_TRIAL=on", "MODE=dev", "COUNTER_API_KEYS=" + entry} {
		keyed := strings.Contains(environ, "KEYS")
		trial := environ != "" && !keyed
		at, stop := startInMemory(t, small(t, t.TempDir(), "COUNTER_TRIAL=", environ, "COUNTER_GUESTS=local",
			"COUNTER_API_ORIGINS=*", "COUNTER_GATEWAY_ORIGINS=https://mine.example"))
		eventually(t, "GET", at.Page+"/videos/cat/likes", 200)
		checkAllListed(t, at)
		for route, stranger := range strangersMay {
			for _, c := range callers {
				want := stranger || trial && c.local
				if got, answer := knock(t, at, route, c.headers...); got != want {
					t.Errorf("with %.20q, %s from %s is allowed: %v, want %v: %s", environ, route, c.name, got, want, answer)
				}
			}
			if !keyed || strings.HasSuffix(route, "/guests") {
				continue
			}
			if got, answer := knock(t, at, route, "Host: likes.example", "Authorization: Bearer "+key); !got {
				t.Errorf("%s with a server key: %s", route, answer)
			}
		}
		stop()
	}
}

func TestExplicitSettingsOpenTheDoor(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	at, _ := startInMemory(t, small(t, t.TempDir(), "COUNTER_ANONYMOUS=open", "COUNTER_LISTINGS=public"))
	eventually(t, "GET", at.Page+"/videos/cat/likes", 200)
	for route := range strangersMay {
		closed := strings.HasSuffix(route, "/guests") || strings.HasSuffix(route, "/erasures") || strings.HasSuffix(route, "/statistics")
		if got, answer := knock(t, at, route, "Host: likes.example"); got == closed {
			t.Errorf("%s is allowed: %v: %s", route, got, answer)
		}
	}
}

// knock sends a request of strangersMay, and reports whether it is allowed. A refusal must name a remedy.
func knock(t *testing.T, at stack.Place, route string, headers ...string) (allowed bool, answer string) {
	t.Helper()
	words := strings.Fields(route)
	url, body := map[string]string{"API": at.API, "gateway": at.Page}[words[0]]+strings.ReplaceAll(words[2], "{}", "cat"), ""
	switch {
	case words[2] == "/likes":
		body = `{"likes":[{"video":"cat","count":2}]}`
	case words[2] == "/erasures", words[2] == "/statistics":
		body = `{"videos":["gone"]}`
	case strings.HasPrefix(words[2], "/videos/likes"), strings.HasPrefix(words[2], "/totals"):
		url += "?ids=cat"
	}
	resp, answer := request(t, words[1], url, body, headers...)
	switch status := resp.StatusCode; {
	case status/100 == 2, status == http.StatusServiceUnavailable: // a busy stack has let the request in, too
		return true, answer
	case status == http.StatusUnauthorized && strings.Contains(answer, "key"):
	case status == http.StatusForbidden && strings.Contains(answer, "COUNTER_API_ORIGINS"):
	case status == http.StatusNotFound && strings.Contains(answer, "COUNTER_GUESTS"):
	default:
		t.Errorf("%s with %q: %s %s", route, headers, resp.Status, answer)
	}
	return false, answer
}

// checkAllListed fails the test if a route is missing in strangersMay.
func checkAllListed(t *testing.T, at stack.Place) {
	t.Helper()
	variable := regexp.MustCompile(`\{\w+\}`)
	check := func(server, method, path string) {
		route := server + " " + strings.ToUpper(method) + " " + variable.ReplaceAllString(path, "{}")
		if _, listed := strangersMay[route]; !listed {
			t.Errorf("decide whether a stranger may send %q, and list it", route)
		}
	}
	for _, route := range api.Routes {
		for method := range strings.SplitSeq(route.Methods, ", ") {
			if method != http.MethodHead && method != http.MethodOptions {
				check("API", method, route.Path)
			}
		}
	}
	var document struct {
		Paths map[string]map[string]json.RawMessage
	}
	if _, body := ask(t, "GET", at.Page+"/docs/openapi-gateway.json"); json.Unmarshal([]byte(body), &document) != nil ||
		len(document.Paths) == 0 {
		t.Fatalf("the gateway lists no routes: %.200s", body)
	}
	for path, item := range document.Paths {
		for method := range item {
			check("gateway", method, path)
		}
	}
}
