package stack_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

// withoutFigures lists the requests that neither count nor show likes.
var withoutFigures = []string{
	"API GET /videos/metadata", "gateway GET /config.json", "gateway GET /whoami", "gateway GET /replica"}

// A route takes what would change a figure, as its document says, or refuses it.
func TestEveryRouteObeysOrRefuses(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	at, server, _ := openSite(t)
	for _, op := range operations(t, at) {
		if slices.Contains(withoutFigures, op.name) {
			continue
		}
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
		says := map[string]string{"count": "5", "video": "dog", "viewer": "bob"}
		if op.method == http.MethodGet {
			says = map[string]string{"from": "2025-01-01", "to": "2025-02-01", "since": "2025-01-01", "window": "1d",
				"year": "2025", "prefix": "a/", "video": "dog", "viewer": "bob"}
			status, answer := decided(t, op.method, url+"&format=json", "", server)
			if status != http.StatusOK && !strings.HasSuffix(op.name, "/stream") {
				t.Errorf("%s with format=json: %d %s", op.name, status, answer)
			}
		}
		for name, value := range says {
			if !slices.Contains(op.parameters, name) {
				refused(url+"&"+name+"="+value, body)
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
