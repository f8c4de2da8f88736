//go:build unix

package chaos_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// host is a network namespace of scripts/bench/hosts.sh.
type host int

// here is the host of the test itself. No fault cuts it off.
const here host = 0

var (
	brokerHosts    = []host{1, 2, 3}
	processorHosts = []host{4, 5, 6}
	apiHosts       = []host{7, 8}
	gatewayHosts   = []host{9, 10}
	allHosts       = slices.Concat(brokerHosts, processorHosts, apiHosts, gatewayHosts)
)

func (h host) ip() string           { return fmt.Sprint("198.18.77.", int(h)) }
func (h host) addr(port int) string { return fmt.Sprintf("%s:%d", h.ip(), port) }

func (h host) command(ctx context.Context, path string, args ...string) *exec.Cmd {
	if h == here {
		return exec.CommandContext(ctx, path, args...)
	}
	return exec.CommandContext(ctx, "ip", append([]string{"netns", "exec", fmt.Sprint("likes-", int(h)), path}, args...)...)
}

// filter gives rules to a host's nftables.
func (w *world) filter(h host, rules string) {
	w.Helper()
	cmd := h.command(context.Background(), "nft", "-f", "-")
	cmd.Stdin = strings.NewReader(rules)
	if out, err := cmd.CombinedOutput(); err != nil {
		w.Fatalf("nft on host %d: %v\n%s", h, err, out)
	}
}

// drop drops a share of the packets from one host to others, in percent. The receivers drop them, so that the sender
// gets no error.
func (w *world) drop(percent int, from host, to ...host) {
	w.Helper()
	chance := ""
	if percent < 100 {
		chance = fmt.Sprint("numgen random mod 100 < ", percent)
	}
	for _, h := range to {
		w.filter(h, fmt.Sprintf("table ip cuts {\nchain in {\ntype filter hook input priority 0\nip saddr %s %s drop\n}\n}\n", from.ip(), chance))
	}
}

// cut drops a share of the packets between one host and others, in both directions.
func (w *world) cut(percent int, one host, others ...host) {
	w.Helper()
	for _, h := range others {
		if h != one {
			w.drop(percent, one, h)
			w.drop(percent, h, one)
		}
	}
}

func (w *world) heal() {
	w.Helper()
	for _, h := range allHosts {
		w.filter(h, "flush ruleset")
	}
}

// The ports of the programs, on each of their hosts.
const apiPort, gatewayPort, adminPort = 3000, 8000, 9100

// startBrokersOnHosts starts three brokers, and returns once all answer.
func (w *world) startBrokersOnHosts() (all []*broker) {
	w.Helper()
	const port = 9094
	var ips, addrs []string
	for i, h := range brokerHosts {
		ips, addrs = append(ips, h.ip()), append(addrs, h.addr(port+i))
	}
	data := filepath.Join(w.dir, "kafka")
	for i, h := range brokerHosts {
		b := &broker{t: w.T, name: fmt.Sprint("kafka-", i+1), dir: w.dir, on: h, client: addrs[i], env: []string{
			"KAFKA_FOREGROUND=1", "KAFKA_HEAP=512m", "RUNNER=host", "BROKERS=3", fmt.Sprint("KAFKA_NODE=", i+1),
			"KAFKA_SETTINGS=" + w.kafka, "KAFKA_DATA=" + data, "KAFKA_HOSTS=" + strings.Join(ips, " "),
			"JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1", // three optimizing compilers would take the fleet's CPU
		}}
		b.launch()
		eventually(w.T, kafkaWithin, "the first broker's folder has the cluster's id", func() bool {
			_, err := os.Stat(filepath.Join(data, "topics", "meta.properties"))
			return err == nil
		})
		all = append(all, b)
	}
	for _, b := range all {
		b.awaitAnswer()
	}
	all[0].client = strings.Join(addrs, ",")
	return all
}

// startOnHosts starts an API or a gateway on each of the hosts.
func (w *world) startOnHosts(program string, hosts []host) (all []*process) {
	w.Helper()
	for _, h := range hosts {
		all = append(all, start(w.T, launch{
			name: fmt.Sprint(program, "-", int(h)), path: filepath.Join(w.bin, program), dir: w.dir, on: h,
			env: append(w.settings(), "COUNTER_ADMIN_ADDR="+h.addr(adminPort), "LOG_LEVEL="+*logLevel,
				"COUNTER_GATEWAY_DIR="+filepath.Join(w.dir, fmt.Sprint("history-", int(h)))),
		}))
	}
	return all
}

// balance starts a balancer that gives requests to the APIs in turn, and returns its address.
func (w *world) balance() string {
	var turn atomic.Int64
	server := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = "http", apiHosts[int(turn.Add(1))%len(apiHosts)].addr(apiPort)
		},
		Transport:    &http.Transport{ResponseHeaderTimeout: w.deadline + time.Second, MaxIdleConnsPerHost: 64},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	w.Cleanup(server.Close)
	return server.Listener.Addr().String()
}
