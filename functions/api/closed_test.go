package api_test

import (
	"strings"
	"testing"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
)

// Without keys and tokens, COUNTER_ANONYMOUS=single lets nobody act for a viewer.
func TestSingleClosesUncheckedViewers(t *testing.T) {
	a := newAPI(t, api.Config{Brokers: []string{"127.0.0.1:0"}, Viewers: viewersOn, Auth: auth.Config{Anonymous: auth.Single}})
	for path, method := range map[string]string{
		"/viewers/ann/likes/cat": "PUT", "/viewers/ann/likes/dog": "DELETE", "/viewers/ann": "DELETE",
	} {
		got := serve(a, request(method, path, ""))
		if got.Code != 401 || !strings.Contains(got.Body.String(), "COUNTER_TOKEN_ISSUER") {
			t.Errorf("%s %s: %d %s, want 401 with the remedy", method, path, got.Code, got.Body)
		}
	}
}
