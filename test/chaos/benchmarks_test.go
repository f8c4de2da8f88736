//go:build linux

package chaos_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// TestBenchmarksRun runs benchmarks through their make targets, with very small loads.
func TestBenchmarksRun(t *testing.T) {
	needTools(t)
	dir := useClone(t).dir
	for _, tc := range []struct {
		name string
		run  func(*checkout)
	}{
		{"compare", benchCompare},
		{"gateway", benchGateway},
		{"pane", benchPane},
		{"takeover", benchTakeover},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c := useCheckout(t, dir)
			// Find six free ports in a row: three for Kafka's controllers, then three for its brokers.
			// BENCH_KAFKA_PORT is the first broker's port.
			c.env["BENCH_KAFKA_PORT"] = fmt.Sprint(freePorts(t, 6) + 3)
			// A benchmark's processors would inherit these settings, but the benchmark expects the defaults.
			delete(c.env, "COUNTER_IDLE_AFTER")
			delete(c.env, "COUNTER_PANE")
			tc.run(c)
		})
	}
}

func benchCompare(c *checkout) {
	const compare = `make bench-compare OLD=HEAD~1 ROUNDS=1 BENCH="-work zipf -likes 3000 -videos 10 -span 1m -warm 0"`
	p := start(c.T, launch{
		name: "compare", dir: c.TempDir(), path: "bash", env: c.environ(),
		args: []string{"-c", `cd "$0" && ` + compare + " && echo compared", c.dir},
	})
	eventually(c.T, 3*patience, "the benchmark's Kafka listens", func() bool {
		if !p.running() {
			c.Fatalf("the benchmark has ended:\n%s", p.tail(20))
		}
		return listens("127.0.0.1:" + c.env["BENCH_KAFKA_PORT"])
	})
	p.signal(syscall.SIGSTOP) // so that the benchmark cannot end before clean-data runs
	out, _ := c.shell("make clean-data")
	p.signal(syscall.SIGCONT)
	if !strings.Contains(out, "or wait until the measurement ends") {
		c.Errorf("make clean-data printed:\n%s\nwant the advice to wait", out)
	}
	<-p.Ended
	if out := p.tail(100); !strings.Contains(out, "vs base") || !strings.Contains(out, "compared") {
		c.Fatalf("the benchmark has not compared the commits:\n%s", out)
	}
	c.works("make clean-data")
	c.env["COUNTER_PANE"], c.env["COUNTER_IDLE_AFTER"] = "1s", "500ms"
	c.makeRun()
	c.recount()
}

func benchGateway(c *checkout) {
	// The crowd must shrink to fit within the limit on open files.
	c.reports(`ulimit -n 1024 && make bench-gateway BENCH="-videos 10 -who ours -rate 100 -for 2s"`, "BenchmarkGateway/who=ours")
}

func benchPane(c *checkout) {
	c.reports(`make bench-pane BENCH="-pane 100"`, "BenchmarkPane")
}

func benchTakeover(c *checkout) {
	const bench = `make bench-takeover BENCH="-processors 2 -rate 100 -trials 1 -warm 1s -settle 1s -watch 1s %s"`
	c.reports(fmt.Sprintf(bench, "-cost 1s"), "BenchmarkCost")
	c.reports("BROKERS=3 "+fmt.Sprintf(bench, "-events broker"), "BenchmarkTakeover/event=broker")
}
