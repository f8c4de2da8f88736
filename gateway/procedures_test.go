package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/procedure"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/gatewaytest"
)

func TestMain(m *testing.M) { faketime.Main(m) }

// Each procedure that gives the fleet new topics ends with the old charts in place, and without an alert. The steps
// that run "counter" only change totals, and the tests of that command take them.
func TestProceduresKeepTheCharts(t *testing.T) {
	race.SkipSlow(t)
	const start = `Start the processors`
	deleteTopics := step{`--delete --topic`, (*site).deleteTopics}
	emptyStores := step{`empty .COUNTER_DATA_DIR`, (*site).emptyStores}
	for _, tc := range []struct {
		page, heading string
		cause         func(*site) // nil if the operator has chosen the procedure
		steps         []step
	}{
		{"troubleshooting.md", string(procedure.CountAgain), func(s *site) {
			s.emptyStores()
			s.loseChangelog(procedure.CountAgain)
		}, []step{emptyStores, deleteTopics, {`--delete --group`, (*site).deleteGroup}, {start, (*site).startProcessor}}},
		{"troubleshooting.md", string(procedure.RebuildTopics), func(s *site) {
			s.Cfg.Stores = s.outdated
			s.loseChangelog(procedure.RebuildTopics)
		}, []step{deleteTopics, {start, (*site).startProcessor}}},
		{"troubleshooting.md", "The stores belong to other topics", (*site).replaceKafka,
			[]step{{start, (*site).startProcessor}}},
		{"backup.md", "Restore", nil, []step{{`Start a new fleet`, (*site).startNewFleet}}},
		{"running.md", "Leaving the bundled Kafka", nil, []step{{`Run the printed commands`, (*site).startNewFleet}}},
		{"reference/failover.md", "Move to another Kafka cluster", nil,
			[]step{{`Start a second set`, (*site).startNewFleet}, {`Point the gateways`, (*site).restartGateway}}},
		{"troubleshooting.md", "Rename a topic", nil, []step{{`Change the setting`, (*site).renameTopics},
			{start, (*site).startProcessor}, {`Give the gateways the new name`, (*site).restartGateway}}},
	} {
		t.Run(tc.heading, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				t.Cleanup(func() { time.Sleep(time.Second) }) // a closed client's last read may be asleep
				s := newOldSite(t)
				if tc.cause != nil {
					tc.cause(s)
				}
				s.follow(tc.page, tc.heading, append(tc.steps, step{`(?i)bring back the history`, (*site).bringBack}))
				s.like(1)
				s.shows(oldLikes+1, 0)
			})
		})
	}
}

// step is what an operator does at the next numbered step that matches a pattern.
type step struct {
	pattern string
	take    func(*site)
}

// follow takes steps in the order of a section of the manual, and fails unless that has them all.
func (s *site) follow(page, heading string, steps []step) {
	text, err := os.ReadFile("../docs/" + page)
	s.Must(err)
	_, section, _ := strings.Cut(string(text), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for _, line := range regexp.MustCompile(`(?m)^\d+\. .*`).FindAllString(section, -1) {
		for len(steps) > 0 && regexp.MustCompile(steps[0].pattern).MatchString(line) {
			steps[0].take(s)
			steps = steps[1:]
		}
	}
	if len(steps) > 0 {
		s.Fatalf("%q in %s has no step %q", heading, page, steps[0].pattern)
	}
}

// site is a fleet with one processor, and a gateway with a folder.
type site struct {
	*fleettest.Fleet
	network  *kfake.VirtualNetwork
	began    time.Time
	outdated *fleettest.Disks // stores from before the old likes
	doomed   []string         // the TOPICS in a processor's message
	dir      string
	log      fleettest.Log // of the gateway
	http     *http.Client
	metrics  *prometheus.Registry

	stopProcessor, stopGateway func()
}

const (
	oldLikes = 5
	pane     = 2 * time.Second
)

// newOldSite returns a site whose old likes Kafka has deleted. Its processor is stopped, and its gateway runs.
func newOldSite(t *testing.T) *site {
	s := &site{Fleet: fleettest.New(t), began: time.Now(), outdated: new(fleettest.Disks), dir: t.TempDir(),
		stopGateway: func() {}}
	s.network = s.Kafka.Net
	s.Cfg.Pane = pane
	s.Cfg.CommitInterval = 500 * time.Millisecond // idle commits would take most of the test's time
	s.Cfg.Client = append(s.Cfg.Client, kgo.Dialer(s.dial))
	s.Cfg.Stores = s.outdated
	s.startProcessor()
	s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("dog")})
	time.Sleep(20 * pane)
	s.stopProcessor()
	s.emptyStores()
	s.startProcessor()
	s.restartGateway()
	s.like(oldLikes)
	s.shows(oldLikes, 0)
	s.stopProcessor()
	admin := kadm.NewClient(s.Client)
	ends, err := admin.ListEndOffsets(t.Context(), s.Cfg.Topics.Ingestion, s.Cfg.Topics.Repartition)
	s.Must(err)
	_, err = admin.DeleteRecords(t.Context(), ends.Offsets())
	s.Must(err)
	return s
}

func (s *site) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := s.network.DialContext(ctx, network, address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	return slowConn{conn}, nil
}

// slowConn keeps fake time moving while a client repeats its requests for a deleted topic without a pause.
type slowConn struct{ net.Conn }

func (c slowConn) Read(p []byte) (int, error) {
	time.Sleep(time.Millisecond)
	return c.Conn.Read(p)
}

// like likes the cat, and waits for the final counts.
func (s *site) like(n int) {
	client := s.Kafka.Client()
	for range n {
		kafkatest.Produce(s.T, client, &kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat")})
	}
	time.Sleep(20 * pane)
}

func (s *site) startProcessor() {
	s.stopProcessor = fleettest.Start(s.T, s.Next())
	time.Sleep(20 * time.Second)
}

func (s *site) emptyStores() { s.Cfg.Stores = new(fleettest.Disks) }

// loseChangelog deletes the changelog, after which a processor must name a procedure.
func (s *site) loseChangelog(want procedure.Name) {
	s.Must(s.Kafka.DeleteTopic(s.Cfg.Topics.Changelog))
	err := fleettest.RunFor(s.T, s.Next(), time.Minute)
	if err == nil || !strings.Contains(err.Error(), string(want)) {
		s.Fatalf("a processor has ended with %v, want %q", err, want)
	}
	s.doomed = strings.Split(regexp.MustCompile(`TOPICS='(.*?)'`).FindStringSubmatch(err.Error())[1], ",")
}

func (s *site) deleteTopics() {
	for _, topic := range s.doomed {
		s.Must(s.Kafka.DeleteTopic(topic))
	}
}

func (s *site) deleteGroup() {
	_, err := kadm.NewClient(s.Client).DeleteGroup(s.Context(), s.Cfg.Group)
	s.Must(err)
}

func (s *site) renameTopics() {
	for i := range s.Cfg.Topics.Aggregations {
		s.Cfg.Topics.Aggregations[i] += "_new"
	}
	s.Cfg.NewNames = s.Cfg.Topics.Aggregations[:]
}

// replaceKafka starts an empty Kafka at the address of the old one.
func (s *site) replaceKafka() {
	s.Kafka.Close()
	s.Kafka = kafkatest.StartOn(s.T, s.network)
}

func (s *site) startNewFleet() {
	s.replaceKafka()
	s.emptyStores()
	s.startProcessor()
}

func (s *site) restartGateway() {
	s.stopGateway()
	listener := sockettest.Listen()
	s.http = listener.HTTP()
	s.metrics = prometheus.NewRegistry()
	log := slog.New(slog.NewTextHandler(&s.log, nil))
	cfg := server.Config{Listener: listener, Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: s.Cfg.Topics,
		Pane: pane, Group: s.Cfg.Group, Metrics: s.metrics, Log: log}
	cfg.HistoryBytes = 1 << 20
	closeFolder, err := server.UseFolder(&process.Process{Log: log,
		Settings: settings.Settings{GatewayDir: s.dir, GatewayCacheMiB: 8, GatewayKeepsDays: true}}, &cfg)
	s.Must(err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- gatewaytest.Run(ctx, cfg) }()
	s.stopGateway = sync.OnceFunc(func() {
		cancel()
		s.Must(<-ended)
		s.http.CloseIdleConnections()
		closeFolder()
	})
	s.Cleanup(s.stopGateway)
	time.Sleep(5 * time.Second)
}

// bringBack follows "Bring back a history that was set aside". Until then, the charts are empty and the alert lasts.
func (s *site) bringBack() {
	s.shows(0, 1)
	s.restartGateway()
	s.shows(0, 1)
	named := regexp.MustCompile(`the history was set aside.* file=(.+)`).FindStringSubmatch(s.log.All())
	copied, err := os.ReadFile(named[1])
	s.Must(err)
	s.Must(os.WriteFile(filepath.Join(s.dir, "restore.history.gz"), copied, 0o600))
	s.restartGateway()
}

// shows checks the sum of the cat's chart, and the gauge of the alert.
func (s *site) shows(likes int, aside float64) {
	s.Helper()
	response, err := s.http.Get("http://gateway/videos/cat/likes/sum?from=" + s.began.UTC().Format(time.RFC3339))
	s.Must(err)
	defer response.Body.Close()
	var sum struct{ Likes int }
	s.Must(json.NewDecoder(response.Body).Decode(&sum))
	families, err := s.metrics.Gather()
	s.Must(err)
	gauge := -1.0
	for _, family := range families {
		if family.GetName() == "likes_gateway_history_set_aside" {
			gauge = family.GetMetric()[0].GetGauge().GetValue()
		}
	}
	if response.StatusCode != http.StatusOK || sum.Likes != likes || gauge != aside {
		s.Fatalf("%s, %d likes, and %v histories set aside, want %d and %v:\n%s",
			response.Status, sum.Likes, gauge, likes, aside, s.log.All())
	}
}
