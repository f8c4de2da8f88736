package status

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/format/joindata"
)

// After a takeover, the committed offsets of some partitions still carry the address of the dead process.
// The process that has taken over these partitions must not be reported as gone.
func TestHealthAfterATakeover(t *testing.T) {
	living := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"ok":true}`) }))
	defer living.Close()
	at := adminPlace{addr: living.Listener.Addr().String()}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	dead := adminPlace{addr: listener.Addr().String()}
	listener.Close()
	for _, tc := range []struct {
		admin []adminPlace
		name  string
		ready Ready
	}{
		{[]adminPlace{dead, at}, at.addr, IsReady},
		{[]adminPlace{at, dead}, at.addr, IsReady},
		{[]adminPlace{dead}, dead.addr, Gone},
		{[]adminPlace{{addr: dead.addr, vague: true}}, dead.addr, Unknown},
		{nil, "127.0.0.1 x", Unknown},
	} {
		s := &sight{Status: &Status{Processors: []Processor{{Host: "127.0.0.1", id: "x", admin: tc.admin}}}}
		observer{new(cluster.Cluster)}.health(t.Context(), s)
		if p := s.Processors[0]; p.Name != tc.name || p.Ready != tc.ready {
			t.Errorf("a process at %v: got name %s and ready %s, want %s and %s", tc.admin, p.Name, p.Ready, tc.name, tc.ready)
		}
	}
}

// A refused connection proves that a processor has ended only at an address that NAT has not changed.
func TestAdminPlaces(t *testing.T) {
	type places = []adminPlace
	for name, tc := range map[string]struct {
		admin, own, seen string
		want             places
	}{
		"no NAT":                       {"[::]:9100", "172.30.0.5", "172.30.0.5", places{{addr: "172.30.0.5:9100"}}},
		"NAT":                          {":9100", "172.30.0.5", "10.0.0.1", places{{"172.30.0.5:9100", false, true}, {"10.0.0.1:9100", false, true}}},
		"NAT to the broker's loopback": {":9100", "172.30.0.5", "127.0.0.1", places{{"172.30.0.5:9100", false, true}, {"127.0.0.1:9100", false, true}}},
		"a chosen address behind NAT":  {"172.30.0.5:9100", "172.30.0.5", "10.0.0.1", places{{"172.30.0.5:9100", false, true}}},
		"loopback on another machine":  {"127.0.0.1:33000", "10.0.0.1", "10.0.0.1", places{{"10.0.0.1:33000", true, false}}},
		"an earlier release":           {"0.0.0.0:9100", "", "10.0.0.1", places{{"10.0.0.1:9100", false, true}}},
		"the same, at its own address": {"10.0.0.1:9100", "", "10.0.0.1", places{{addr: "10.0.0.1:9100"}}},
		"the same, on this machine":    {"127.0.0.1:33000", "", "127.0.0.1", places{{"127.0.0.1:33000", true, false}}},
		"no admin server":              {"", "10.0.0.1", "10.0.0.1", nil},
	} {
		p := Processor{Host: tc.seen, stated: joindata.Standing{Host: tc.own}}
		if p.addAdmin(tc.admin); !slices.Equal(p.admin, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, p.admin, tc.want)
		}
	}
}
