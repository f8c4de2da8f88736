package api_test

import (
	"context"
	"net"
	"net/http"
	"testing"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
)

// A request that a trial trusts gets as far as its empty body.
func TestWhomATrialTrusts(t *testing.T) {
	for _, c := range []struct {
		peer, origin string
		anyPeer      bool
		want         int
	}{
		{"127.0.0.1:5000", "", false, 400},
		{"[::1]:5000", "", false, 400},
		{"127.0.0.1:5000", "http://localhost:5173", false, 400},
		{"192.0.2.1:5000", "", false, 401},
		{"[2001:db8::1]:5000", "", false, 401},
		{"192.0.2.1:5000", "", true, 400},
	} {
		a := newAPI(t, api.Config{Brokers: []string{"127.0.0.1:1"},
			Auth: auth.Config{Anonymous: auth.Auto, Trial: true, TrialAnyPeer: c.anyPeer}})
		for _, path := range []string{"/likes", "/erasures"} {
			r := request("POST", path, "", "Origin", c.origin)
			r = r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, new(net.TCPAddr)))
			r.Host, r.RemoteAddr = "127.0.0.1:3000", c.peer
			if answer := serve(a, r); answer.Code != c.want {
				t.Errorf("%+v, %s: %d %s", c, path, answer.Code, answer.Body)
			}
		}
	}
}
