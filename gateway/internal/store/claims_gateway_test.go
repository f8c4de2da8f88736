package store_test

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/gateway/internal/folder"
	"distributed-counter/gateway/internal/store"
	"distributed-counter/gateway/server"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/test/gatewaytest"
)

// faultyDisk is a file system that can be full, or keep a gateway from opening what is on it.
type faultyDisk struct {
	*vfs.MemFS
	full    atomic.Bool
	frozen  atomic.Bool  // no file can be created
	created atomic.Int64 // the number of files
	tables  atomic.Int64 // those of them that are tables
	refused atomic.Value // the end of the paths that are refused, or ""
}

func (d *faultyDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	if d.full.Load() {
		return vfs.DiskUsage{AvailBytes: store.TestReserve - 1}, nil
	}
	return vfs.DiskUsage{AvailBytes: 1 << 40}, nil
}

func (d *faultyDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if d.frozen.Load() {
		return nil, &os.PathError{Op: "open", Path: name, Err: syscall.EPERM}
	}
	d.created.Add(1)
	if strings.HasSuffix(name, ".sst") {
		d.tables.Add(1)
	}
	return d.MemFS.Create(name, category)
}

func (d *faultyDisk) refusal() string {
	path, _ := d.refused.Load().(string)
	return path
}

func (d *faultyDisk) Lock(name string) (io.Closer, error) {
	if end := d.refusal(); end != "" && strings.HasSuffix(name, end) {
		return nil, &os.PathError{Op: "open", Path: name, Err: syscall.EACCES}
	}
	return d.MemFS.Lock(name)
}

func newFaultyDisk(t *testing.T) *faultyDisk {
	d := &faultyDisk{MemFS: vfs.NewCrashableMem()}
	store.SyncRoot(t, d)
	return d
}

// gateway is one run of a gateway with a folder, which is wired as the program wires it.
type gateway struct {
	*testing.T
	folder    *folder.Folder
	http      *http.Client
	metrics   *prometheus.Registry
	followers []*follower
	stop      func()
}

// startGateway starts a gateway.
func startGateway(f *fleet, dir string, disk *faultyDisk) *gateway {
	listener := sockettest.Listen()
	g := &gateway{T: f.T, http: listener.HTTP(), metrics: prometheus.NewRegistry()}
	log := slog.New(slog.NewTextHandler(f.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	open := func() (folder.Store, error) {
		return store.OpenOn(disk, store.Config{Dir: "/gateway", MemoryBytes: 16 << 20, ReserveBytes: store.TestReserve, Log: log})
	}
	cfg := server.Config{Listener: listener, Brokers: f.kafka.ListenAddrs(), Kafka: f.kafka.ClientOptions(), Pane: pane,
		Group: testGroup, HistoryBytes: 64 << 20, Metrics: g.metrics, Log: log}
	g.folder = folder.New(folder.Config{Dir: dir, Log: log, Capacity: kv.Capacity{KeepsDays: true}, Open: open})
	cfg.Store, cfg.BackfillDir = g.folder, dir
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- gatewaytest.Run(ctx, cfg) }()
	g.stop = sync.OnceFunc(func() {
		cancel()
		must(g.T, <-ended)
		g.http.CloseIdleConnections()
		must(g.T, g.folder.Close())
	})
	f.Cleanup(g.stop)
	return g
}

// answer has the members of all answers and events.
type answer struct {
	AsOf          time.Time `json:"as_of"`
	Stale         bool
	CompleteSince time.Time `json:"complete_since"`
	From, To      time.Time
	Start, End    time.Time
	Totals        map[string]int
	Likes, Count  int
	Counts        []answer
	Videos        []answer
	ID, Type      string
	WindowEnd     time.Time `json:"window_end"`
	Windows       map[string]struct{ Final answer }
}

func (g *gateway) get(path string) (a answer) {
	g.Helper()
	response, err := g.http.Get("http://gateway" + path)
	must(g.T, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		g.Fatalf("%s: %s", path, response.Status)
	}
	must(g.T, json.NewDecoder(response.Body).Decode(&a))
	return a
}

func (g *gateway) gauges() map[string]float64 {
	families, err := g.metrics.Gather()
	must(g.T, err)
	all := make(map[string]float64)
	for _, f := range families {
		all[strings.TrimPrefix(f.GetName(), "likes_gateway_")] = f.GetMetric()[0].GetGauge().GetValue()
	}
	return all
}

// follower keeps what a stream has said.
type follower struct {
	path   string
	mu     sync.Mutex
	last   map[string]answer // by the name of the event
	totals map[string]int
	finals map[string]int // by finalKey
}

func finalKey(window string, end time.Time) string { return window + end.UTC().String() }

func (g *gateway) follow(path string) *follower {
	response, err := g.http.Get("http://gateway" + path)
	must(g.T, err)
	f := &follower{path: path, last: make(map[string]answer), totals: make(map[string]int), finals: make(map[string]int)}
	g.followers = append(g.followers, f)
	go func() {
		defer response.Body.Close()
		event := ""
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			switch field, value, _ := strings.Cut(lines.Text(), ": "); field {
			case "event":
				event = value
			case "data":
				var a answer
				if err := json.Unmarshal([]byte(value), &a); err != nil {
					g.Error(err)
				}
				f.hear(event, a)
			}
		}
	}()
	return f
}

func (f *follower) hear(event string, a answer) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.last[event] = a
	maps.Copy(f.totals, a.Totals)
	if a.Type != "" {
		f.finals[finalKey(a.Type, a.WindowEnd)] = a.Count
	}
}
