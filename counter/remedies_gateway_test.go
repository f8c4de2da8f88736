package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	gateway "distributed-counter/gateway/server"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/test/gatewaytest"
)

// viewer is a client of a gateway that runs against the Kafka cluster of a [site].
type viewer struct {
	*site
	http   *http.Client
	health admin.Health
	end    func() // stops the gateway
}

// view starts a gateway, and gives it time to read all counts. If the argument is not nil,
// view calls it to adjust the gateway's configuration.
func (s *site) view(change func(*gateway.Config)) *viewer {
	network := sockettest.Listen()
	v := &viewer{site: s, http: network.HTTP()}
	cfg := gateway.Config{Listener: network, Brokers: []string{"localhost:9092"}, Kafka: s.kafka(), Pane: 10 * time.Second,
		Group: s.processor().Group, HistoryBytes: 1 << 20, Health: v.health.Check("gateway"), Log: s.logger()}
	if change != nil {
		change(&cfg)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- gatewaytest.Run(ctx, cfg) }()
	v.end = func() {
		cancel()
		if err := <-ended; err != nil {
			s.Errorf("the gateway ended: %v", err)
		}
		v.http.CloseIdleConnections()
	}
	time.Sleep(3 * time.Second)
	return v
}

// gets sends a GET request, and checks that the answer has the given status and contains the given text.
// If the answer is a stream, the stream stays open until the caller calls the returned function.
func (v *viewer) gets(path string, status int, text string) (end func() error) {
	v.Helper()
	resp, err := v.http.Get("http://gateway" + path)
	v.Must(err)
	timer := time.AfterFunc(time.Second, func() { resp.Body.Close() })
	var body []byte
	for buf := make([]byte, 4096); err == nil && !strings.Contains(string(body), text); {
		var n int
		n, err = resp.Body.Read(buf)
		body = append(body, buf[:n]...)
	}
	timer.Stop()
	if resp.StatusCode != status || !strings.Contains(string(body), text) {
		v.Errorf("GET %s: %d %s, want %d with %q", path, resp.StatusCode, body, status, text)
	}
	if resp.Header.Get("Content-Type") != "text/event-stream; charset=utf-8" {
		_, _ = io.Copy(io.Discard, resp.Body)
		resp.Body.Close()
	}
	return resp.Body.Close
}

// In each case, the gateway refuses a request or logs a problem. After the remedy is applied,
// the gateway shows the right total.
func TestRemediesOfTheGateway(t *testing.T) {
	race.SkipSlow(t)
	const history, stream = likeCat + "/history", "/videos/likes/stream?ids=cat"
	unseen := func(s *site, follow func() *viewer) *viewer {
		const remedy = "start a processor, or set KAFKA_GROUP_ID_FOR_WORKER to the group of the processors"
		time.Sleep(time.Minute)
		if !strings.Contains(s.log.All(), remedy) {
			s.Errorf("the gateway has not logged %q", remedy)
		}
		v := follow()
		time.Sleep(20 * time.Second)
		s.stop() // after the remedy, the gateway must notice that the processors have stopped
		time.Sleep(10 * time.Second)
		v.gets(likeCat, 200, `"stale":true`)
		return v
	}
	for name, test := range map[string]func(*site) *viewer{
		"wrong requests": func(s *site) *viewer {
			time.Sleep(20 * time.Second)
			v := s.view(nil)
			const day = "?from=2000-01-01T00:00:00Z&to=2000-01-02T00:00:00Z"
			v.gets(history+day, 400, "request a shorter period, or longer windows")
			v.gets(history+"?from=2000-01-01T00:00:00Z&to=2000-01-01T01:00:00Z", 200, `"total":7`)
			time.Sleep(100 * time.Second) // wait until the longest window has closed
			v.gets(history+day+"&window=10min", 200, `"total":7`)
			v.gets("/socket.io/?EIO=4&transport=polling&j=0", 400, "use WebSocket, or polling by XMLHttpRequest or fetch")
			v.gets("/socket.io/?EIO=4&transport=polling", 200, `"sid"`)
			return v
		},
		"no history": func(s *site) *viewer {
			v := s.view(func(c *gateway.Config) { c.HistoryBytes = 0 })
			v.gets(history, 404, "set COUNTER_GATEWAY_HISTORY_MIB")
			v.end()
			time.Sleep(20 * time.Second)
			v = s.view(nil)
			v.gets(history, 200, `"total":7`)
			return v
		},
		"a request before the gateway has read all counts": func(s *site) *viewer {
			s.stop()
			s.away.Store(true)
			v := s.view(nil)
			v.gets(likeCat, 503, "has not read all counts yet: try again in a second")
			s.away.Store(false)
			return v
		},
		"too many clients": func(s *site) *viewer {
			v := s.view(func(c *gateway.Config) { c.MaxClients = 1 })
			leave := v.gets(stream, 200, `"total":7`)
			v.gets(stream, 503, "try again later")
			s.Must(leave())
			time.Sleep(time.Second)
			s.Must(v.gets(stream, 200, `"total":7`)())
			return v
		},
		"a disk that cannot be read": func(s *site) *viewer {
			disk := &unreadableDisk{Store: kvtest.New()}
			v := s.view(func(c *gateway.Config) { c.Store = disk })
			disk.broken.Store(true)
			const notInMemory = "/videos/dog/likes"
			v.gets(notInMemory, 503, "cannot read the counts of this video at the moment: try again")
			disk.broken.Store(false)
			v.gets(notInMemory, 200, `"total":0`)
			return v
		},
		"stopped processors": func(s *site) *viewer {
			v := s.view(nil)
			s.stop()
			time.Sleep(10 * time.Second)
			if note := v.health.Report().Checks[0].Note; !strings.Contains(note, "run counter status") {
				s.Errorf("/readyz has the note %q, want the remedy", note)
			}
			s.prints("status", "start processors")
			return v
		},
		"the gateway is configured with the wrong group": func(s *site) *viewer {
			v := s.view(func(c *gateway.Config) { c.Group = "other" })
			return unseen(s, func() *viewer { v.end(); return s.view(nil) })
		},
		"the processors' group has no offsets": func(s *site) *viewer {
			s.stop()
			_, err := kadm.NewClient(s.Client).DeleteGroups(s.Context(), s.processor().Group)
			s.Must(err)
			v := s.view(nil)
			return unseen(s, func() *viewer { s.start(); return v })
		},
	} {
		t.Run(name, func(t *testing.T) {
			inSite(t, func(s *site) {
				v := test(s)
				defer v.end()
				s.recount()
				v.gets(likeCat, 200, fmt.Sprintf(`"total":%d,`, s.sent))
				v.gets(likeCat, 200, `"stale":false`)
			})
		})
	}
}

// unreadableDisk is a gateway's store in memory. It cannot be read while it is broken.
type unreadableDisk struct {
	*kvtest.Store

	broken atomic.Bool
}

func (d *unreadableDisk) Get(key []byte) ([]byte, error) {
	if d.broken.Load() {
		return nil, errors.New("input/output error")
	}
	return d.Store.Get(key)
}
