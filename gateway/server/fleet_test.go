package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/likes"
	"distributed-counter/test/gatewaytest"
)

// fleet is a number of gateways behind a balancer, on real connections.
type fleet struct {
	*world
	host    string // the balancer's address
	peers   []string
	stop    []func()
	metrics []*prometheus.Registry
	http    *http.Client // opens a new connection for each request
}

// newFleet starts gateways. It calls the optional functions to modify each gateway's Config.
func newFleet(t *testing.T, replicas int, change ...func(*server.Config)) *fleet {
	t.Helper()
	f := &fleet{world: &world{T: t, topics: likes.DefaultTopics()}}
	f.http = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 20 * time.Second}
	cluster := kafkatest.Start(t)
	f.client = cluster.Client(kgo.ProducerLinger(0))
	f.create()
	var listeners []net.Listener
	for range replicas {
		l := listen(t)
		listeners, f.peers = append(listeners, l), append(f.peers, l.Addr().String())
	}
	for _, l := range listeners {
		cfg := server.Config{Peers: f.peers, Origins: []string{"*"}, Listener: l, Brokers: cluster.ListenAddrs(), Pane: pane}
		for _, f := range change {
			f(&cfg)
		}
		f.serve(cfg)
	}
	f.host = balance(t, f.peers...).Addr().String()
	return f
}

func (f *fleet) serve(cfg server.Config) {
	registry := prometheus.NewRegistry()
	cfg.Metrics = registry
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- gatewaytest.Run(ctx, cfg) }()
	stop := sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			f.Errorf("Run after its context ended: %v, want nil", err)
		}
	})
	f.Cleanup(stop)
	f.stop, f.metrics = append(f.stop, stop), append(f.metrics, registry)
}

// count returns the value of a metric of one replica.
func (f *fleet) count(i int, name string) float64 {
	f.Helper()
	return (&replica{w: f.world, metrics: f.metrics[i]}).metric(name, "")
}

// settles waits until a metric of one replica has the wanted value.
func (f *fleet) settles(i int, name string, want float64) {
	f.Helper()
	for end := time.Now().Add(time.Minute); f.count(i, name) != want; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			f.Fatalf("%s of replica %d is %v, want %v", name, i, f.count(i, name), want)
		}
	}
}

// poller is a client that supports only HTTP long-polling.
type poller struct {
	f   *fleet
	sid string
}

// poll opens a session and enters the main namespace.
func (f *fleet) poll() *poller {
	f.Helper()
	p := &poller{f: f}
	code, body := p.do(http.MethodGet, "")
	var open struct{ SID string }
	if code != http.StatusOK || json.Unmarshal([]byte(strings.TrimPrefix(body, "0")), &open) != nil || open.SID == "" {
		f.Fatalf("open a session: got %d %q, want 200 with a sid", code, body)
	}
	p.sid = open.SID
	p.post("40")
	if got := p.get(); !strings.HasPrefix(got, "40{") {
		f.Fatalf("got %q, want the answer to CONNECT", got)
	}
	return p
}

func (p *poller) do(method, body string) (code int, answer string) {
	p.f.Helper()
	url := "http://" + p.f.host + "/socket.io/?EIO=4&transport=polling"
	if p.sid != "" {
		url += "&sid=" + p.sid
	}
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		p.f.Fatal(err)
	}
	req.Header.Set("Origin", "https://page.example")
	resp, err := p.f.http.Do(req)
	if err != nil {
		p.f.Fatalf("%s: %v", method, err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		p.f.Fatalf("%s: %v", method, err)
	}
	if got := resp.Header["Access-Control-Allow-Origin"]; len(got) != 1 || got[0] != "https://page.example" {
		p.f.Errorf("%s: Access-Control-Allow-Origin is %q, want the page's origin once", method, got)
	}
	return resp.StatusCode, string(text)
}

func (p *poller) post(packet string) {
	p.f.Helper()
	if code, body := p.do(http.MethodPost, packet); code != http.StatusOK || body != "ok" {
		p.f.Fatalf("POST %s: got %d %q, want ok", packet, code, body)
	}
}

func (p *poller) get() string {
	p.f.Helper()
	code, body := p.do(http.MethodGet, "")
	if code != http.StatusOK {
		p.f.Fatalf("GET: got %d %q, want 200", code, body)
	}
	return body
}

// until polls until all wanted events have arrived.
func (p *poller) until(want ...string) {
	p.f.Helper()
	got := ""
	for range 10 {
		got += p.get() + "\n"
		missing := false
		for _, w := range want {
			name, payload, _ := strings.Cut(w, " ")
			missing = missing || !strings.Contains(got, fmt.Sprintf("42[%q,%s]", name, payload))
		}
		if !missing {
			return
		}
	}
	p.f.Fatalf("got %q, want %q", got, want)
}

func register(ids ...string) string {
	list, _ := json.Marshal(ids) // strings can always be encoded
	return `42["register_room",{"rooms":` + string(list) + `}]`
}

func (f *fleet) upgrade(p *poller) *sockettest.Client {
	f.Helper()
	dialer := websocket.Dialer{HandshakeTimeout: 10 * time.Second}
	conn, _, err := dialer.Dial("ws://"+f.host+"/socket.io/?EIO=4&transport=websocket&sid="+p.sid, nil)
	if err != nil {
		f.Fatalf("upgrade: %v", err)
	}
	f.Cleanup(func() { conn.Close() })
	c := &sockettest.Client{Conn: conn}
	f.send(c, "2probe")
	if got, err := c.ReadText(); err != nil || got != "3probe" {
		f.Fatalf("got %q and error %v, want 3probe", got, err)
	}
	f.send(c, "5")
	return c
}

func (f *fleet) send(c *sockettest.Client, packet string) {
	f.Helper()
	if err := c.SendText(packet); err != nil {
		f.Fatalf("send %q: %v", packet, err)
	}
}

// readUntil reads events until the wanted one arrives. It skips other events, because the state of the feed may
// change, and an older count may arrive twice: as the current count at registration, and as a change.
func (f *fleet) readUntil(c *sockettest.Client, want string) {
	f.Helper()
	var got []string
	for range 20 {
		e, err := c.NextWithin(time.Minute)
		if err != nil {
			f.Fatalf("got %q and error %v, want %s", got, err, want)
		}
		event := e.Name + " " + string(e.Args[0])
		if event == want {
			return
		}
		got = append(got, event)
	}
	f.Fatalf("got %q, want %s", got, want)
}
