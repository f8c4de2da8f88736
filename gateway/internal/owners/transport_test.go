package owners

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/sockettest"
)

// echo is a processor whose viewers like only the video of their own name. It answers "slow" after a minute, and
// hangs up after it has answered "last".
type echo struct {
	*testing.T
	*transport
	refuses         bool // upgrades, as a proxy may
	requests, links atomic.Int32
}

func (e *echo) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.requests.Add(1)
	var q pairs.Query
	json.NewDecoder(r.Body).Decode(&q)
	answer := func() pairs.Answer { return pairs.Answer{Likes: []pairs.Liked{{Video: q.Viewer}}} }
	if r.Header.Get("Upgrade") == "" {
		json.NewEncoder(w).Encode(answer())
		return
	}
	if e.refuses {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	conn, _, _ := http.NewResponseController(w).Hijack()
	defer conn.Close()
	e.links.Add(1)
	defer e.links.Add(-1)
	fmt.Fprintf(conn, "HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: %s\r\n\r\n", pairs.ReadLines)
	for lines := bufio.NewScanner(conn); ; q, _ = pairs.ParseQueryLine(lines.Bytes()) {
		if q.Viewer == "slow" {
			time.Sleep(time.Minute)
		}
		if conn.Write(answer().AppendLine(nil, http.StatusOK)); q.Viewer == "last" || !lines.Scan() {
			return
		}
	}
}

func (e *echo) ask(viewers ...string) {
	for _, viewer := range viewers {
		ctx, cancel := context.WithTimeout(e.Context(), attemptTimeout)
		status, a, err := e.send(ctx, "processor:1", pairs.Query{Viewer: viewer})
		cancel()
		if (err != nil) != (viewer == "slow") || err == nil && (status != 200 || a.Likes[0].Video != viewer) {
			e.Errorf("%s: got %d %v, error %v", viewer, status, a, err)
		}
	}
}

func TestTransport(t *testing.T) {
	for name, c := range map[string]struct {
		refuses  bool
		between  string
		requests int32
	}{
		"a link is reused":                 {false, "bob", 1},
		"a late answer reaches nobody":     {false, "slow", 2},
		"a dead link is replaced":          {false, "last", 2},
		"a refused upgrade is not retried": {true, "bob", 4},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := sockettest.Listen()
				dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
					return network.DialContext(ctx, "", "")
				}
				e := &echo{T: t, transport: newTransport(Config{Dial: dial}), refuses: c.refuses}
				server := &http.Server{Handler: e}
				go server.Serve(network)
				defer server.Close()
				if e.ask("ann", c.between, "cy"); e.requests.Load() != c.requests {
					t.Errorf("%d requests, want %d", e.requests.Load(), c.requests)
				}
				for _, end := range []func(){func() { time.Sleep(time.Hour) }, e.closeIdle} {
					var crowd sync.WaitGroup
					for i := range 20 {
						crowd.Go(func() { e.ask(fmt.Sprint("a", i), fmt.Sprint("b", i)) })
					}
					crowd.Wait()
					end()
					if synctest.Wait(); e.links.Load() > 0 {
						t.Errorf("%d links are left", e.links.Load())
					}
				}
			})
		})
	}
}
