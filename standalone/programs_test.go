package main_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/processor/rocksdb"
	"distributed-counter/processor/state"
)

// programs lists the programs that run until they are stopped.
var programs = []string{"functions", "gateway", "processor", "standalone"}

func TestMain(m *testing.M) { program.Main(m) }

// command returns a command that runs a program in a folder of its own, with only the settings in environ. The name is
// that of one of the module's programs, or a path.
func command(t *testing.T, name string, environ ...string) *exec.Cmd {
	t.Helper()
	if !filepath.IsAbs(name) {
		name = filepath.Join(program.Shared(t, "./"+name), name)
	}
	return program.Command(t, name, environ...)
}

// The flag -h prints the settings, and a mistyped argument is an error. In both cases,
// the program exits without starting its work.
func TestArgumentsStartNothing(t *testing.T) {
	race.SkipShort(t)
	for _, name := range programs {
		for argument, want := range map[string]string{"-h": "COUNTER_DATA_DIR", "--help": "COUNTER_DATA_DIR", "strat": `unknown argument "strat"`} {
			t.Run(name+" "+argument, func(t *testing.T) {
				cmd := command(t, name)
				cmd.Args = append(cmd.Args, argument)
				out, err := cmd.CombinedOutput()
				if helped := err == nil; helped != strings.HasPrefix(argument, "-") || !strings.Contains(string(out), want) {
					t.Errorf("error %v, printed %.200q, want %q in it", err, out, want)
				}
				if left, _ := os.ReadDir(cmd.Dir); len(left) > 0 {
					t.Errorf("the program left %s behind, want no files", left[0].Name())
				}
			})
		}
	}
}

// run starts a program that listens on free ports and uses the brokers of the given cluster. It
// returns the process and the URL of its metrics.
func run(t *testing.T, name string, cluster *kafkatest.Cluster, environ ...string) (p *program.Process, url string) {
	t.Helper()
	p = program.Start(t, command(t, name, append([]string{"COUNTER_LOG_FORMAT=json", "COUNTER_ADMIN_ADDR=127.0.0.1:0", "COUNTER_API_ADDR=127.0.0.1:0",
		"COUNTER_GATEWAY_ADDR=127.0.0.1:0", "COUNTER_KAFKA_ADDR=127.0.0.1:0", "KAFKA_BROKERS=" + strings.Join(cluster.ListenAddrs(), ",")}, environ...)...))
	var line struct{ URL string }
	if err := json.Unmarshal([]byte(p.Line(t, `"serving health checks and metrics"`)), &line); err != nil {
		t.Fatal(err)
	}
	return p, line.URL
}

// Anonymous likes defeat one like per viewer, but refusing them loses likes. So the operator must choose.
func TestAPIWithViewersNeedsAChoice(t *testing.T) {
	race.SkipShort(t)
	cluster := kafkatest.Start(t)
	viewers := []string{"COUNTER_VIEWERS=on", "COUNTER_API_KEYS=server:" + strings.Repeat("ab", 32)}
	out, err := command(t, "functions", viewers...).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "set COUNTER_ANONYMOUS to off, or to single") {
		t.Errorf("error %v, printed %s, want a refusal with the remedy", err, out)
	}
	for _, choice := range []string{"COUNTER_ANONYMOUS=off", "COUNTER_ANONYMOUS=single", "MODE=dev"} {
		p, _ := run(t, "functions", cluster, append(viewers, choice)...)
		p.Line(t, "taking likes")
		p.Kill(t)
	}
}

// If the disk is full, a processor starts and waits instead of exiting, so that a supervisor does
// not restart it again and again. A processor that keeps its state in memory works even on a full
// disk. The program standalone, in contrast, prints one line and exits.
func TestStartOnFullDisk(t *testing.T) {
	race.SkipShort(t)
	const reserve = 1 << 20 // MiB that must stay free; the disk has less, so it counts as full
	if free, err := state.FreeSpace(t.TempDir()); err != nil {
		t.Skip("the disk of temporary files cannot be measured:", err)
	} else if free >= reserve<<20 {
		t.Skip("the disk of temporary files has more free space than the reserve, so it cannot count as full")
	}
	cluster := kafkatest.Start(t)
	setting := fmt.Sprint("COUNTER_DISK_RESERVE_MIB=", reserve)
	if keepsStateOnDisk(t) {
		p, url := run(t, "processor", cluster, setting)
		ready := strings.Replace(url, "metrics", "readyz", 1)
		program.Await(t, ready, `partition 0 waits: open store: the disk of data is full`)
		program.Await(t, ready, `{"name":"disk","state":"not ready","reason":"the disk of data is full`)
		if left, err := os.ReadDir(filepath.Join(p.Cmd.Dir, "data")); err != nil || len(left) != 2 {
			t.Errorf("the data folder has %v, %v, want only the lock file and the file \"member\"", left, err)
		}
		p.Kill(t) // so that the next processor gets its partitions
	}
	_, url := run(t, "processor", cluster, setting, "COUNTER_STORE=memory") // writes nothing to the disk
	program.Await(t, strings.Replace(url, "metrics", "readyz", 1), `{"ok":true`)
	standalone := command(t, "standalone", setting)
	out, err := standalone.CombinedOutput()
	want := "standalone: the disk of " + filepath.Join(standalone.Dir, "data") + " is full"
	if err == nil || strings.Count(string(out), "\n") != 1 || !strings.HasPrefix(string(out), want) {
		t.Errorf("standalone: %v, printed %q, want one line", err, out)
	}
}

// keepsStateOnDisk reports whether the programs were built with RocksDB.
func keepsStateOnDisk(t *testing.T) bool {
	t.Helper()
	dir, err := state.OpenDir(t.TempDir(), state.Config{RocksDB: rocksdb.Engine().Counts})
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	return dir.Kind() == state.InRocksDB
}

// TestMetricsFollowConventions checks the metrics of every program against
// Prometheus's conventions. If promtool is installed, or the variable PROMTOOL holds its
// path, promtool checks the metrics, too.
func TestMetricsFollowConventions(t *testing.T) {
	race.SkipShort(t)
	cluster := kafkatest.Start(t)
	for name, last := range map[string]string{ // the metric that is registered last
		"functions": "likes_api_in_flight", "gateway": "likes_kafka_connects_total",
		"processor": "likes_kafka_connects_total", "standalone": "likes_kafka_connects_total",
	} {
		t.Run(name, func(t *testing.T) {
			_, url := run(t, name, cluster)
			text := program.Await(t, url, "\n"+last)
			problems, err := promlint.New(strings.NewReader(text)).Lint()
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range problems {
				t.Errorf("%s: %s", p.Metric, p.Text)
			}
			t.Run("promtool", func(t *testing.T) {
				check := exec.CommandContext(t.Context(), tool.Promtool(t), "check", "metrics")
				check.Stdin = strings.NewReader(text)
				if out, err := check.CombinedOutput(); err != nil || len(out) > 0 {
					t.Errorf("promtool check metrics: %v\n%s", err, out)
				}
			})
		})
	}
}
