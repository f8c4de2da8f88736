package status

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"distributed-counter/counter/internal/cluster"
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
		{nil, "127.0.0.1 x", Unknown},
	} {
		s := &sight{Status: &Status{Processors: []Processor{{Host: "127.0.0.1", id: "x", admin: tc.admin}}}}
		observer{new(cluster.Cluster)}.health(t.Context(), s)
		if p := s.Processors[0]; p.Name != tc.name || p.Ready != tc.ready {
			t.Errorf("a process at %v: got name %s and ready %s, want %s and %s", tc.admin, p.Name, p.Ready, tc.name, tc.ready)
		}
	}
}
