package stack_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

// A route takes the parameters that its document lists, and refuses all others.
func TestEveryRouteObeysOrRefuses(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	at, server, _ := openSite(t)
	for _, op := range operations(t, at) {
		url, body := op.usual("ann", "cat", "")
		refused := func(url, body string, headers ...string) {
			t.Helper()
			if status, answer := decided(t, op.method, url, body, append(headers, server)...); status != http.StatusBadRequest {
				t.Errorf("%s %s with %s %q: %d %.200s, want 400", op.method, url, body, headers, status, answer)
			}
		}
		if status, answer := decided(t, op.method, url, body, server); status/100 != 2 {
			t.Errorf("%s: %d %s", op.name, status, answer)
		}
		if status, answer := decided(t, op.method, url+"&key=of-a-proxy&_=1", body, server); status/100 != 2 {
			t.Errorf("%s with harmless parameters: %d %s", op.name, status, answer)
		}
		for _, name := range op.parameters {
			if _, answer := decided(t, op.method, url+"&"+name+"=1", body, server); strings.Contains(answer, "no parameter") {
				t.Errorf("%s: %s", op.name, answer)
			}
		}
		says := map[string]string{"count": "5", "video": "dog", "viewer": "bob", "prefix": "a/", "unheard_of": "1"}
		for name, value := range says {
			if !slices.Contains(op.parameters, name) {
				refused(url+"&"+name+"="+value, body)
			}
			if op.method == http.MethodGet && (op.parameters == nil || strings.HasPrefix(op.name, "API")) {
				continue // it shows no likes
			}
			member := `{"` + name + `":"` + value + `"`
			if rest, has := strings.CutPrefix(body, "{"); has {
				refused(url, member+","+rest)
			} else {
				refused(url, member+"}")
			}
		}
		if op.method == http.MethodPost || op.method == http.MethodPut {
			refused(url, body, "X-HTTP-Method-Override: DELETE")
		}
	}
}
