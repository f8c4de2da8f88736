//go:build linux && cgo

package main_test

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

var long = flag.Bool("long", false, "also count a million videos in one window")

// A processor stays within COUNTER_MEMORY_MIB while it counts a backlog, even if it owns very
// many partitions. The test asks the kernel for the processor's peak memory use.
func TestBacklogStaysWithinTheMemory(t *testing.T) {
	race.SkipSlow(t)
	program := filepath.Join(t.TempDir(), "processor")
	if out, err := exec.Command("go", "build", "-buildvcs=false", "-o", program, ".").CombinedOutput(); err != nil {
		t.Fatalf("build the processor: %v\n%s", err, out)
	}
	const memory = 512 // MiB
	for _, backlog := range []struct{ ingestion, repartition, likes, videos int }{
		{100, 100, 300_000, 50_000},
		{12, 12, 1_000_000, 1_000_000},
	} {
		if backlog.videos >= 1_000_000 && !*long {
			continue
		}
		t.Run(fmt.Sprintf("%d partitions, %d videos", backlog.repartition, backlog.videos), func(t *testing.T) {
			cluster := kafkatest.Start(t)
			fill(t, cluster.ListenAddrs(), backlog.ingestion, backlog.likes, backlog.videos)
			admin := freeAddr(t)
			p := exec.Command(program)
			p.Env = []string{
				"KAFKA_BROKERS=" + strings.Join(cluster.ListenAddrs(), ","), "COUNTER_DATA_DIR=" + t.TempDir(),
				"COUNTER_ADMIN_ADDR=" + admin, "COUNTER_LOG_FORMAT=json", "COUNTER_PANE=5s", "COUNTER_EVENT_TIME=create",
				fmt.Sprintf("COUNTER_MEMORY_MIB=%d", memory),
				fmt.Sprintf("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=%d", backlog.ingestion),
				fmt.Sprintf("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=%d", backlog.repartition),
			}
			p.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
			log, err := os.Create(filepath.Join(t.TempDir(), "log"))
			if err != nil {
				t.Fatal(err)
			}
			defer log.Close()
			p.Stderr = log
			defer func() {
				if t.Failed() {
					text, _ := os.ReadFile(log.Name())
					t.Logf("the processor's log:\n%s", text)
				}
			}()
			began := time.Now()
			if err := p.Start(); err != nil {
				t.Fatal(err)
			}
			defer func() { _ = p.Process.Kill() }()
			ended := make(chan error, 1)
			go func() { ended <- p.Wait() }()
			await := func(metric string, want int) {
				t.Helper()
				for got, end := 0, time.Now().Add(5*time.Minute); got < want; got = value(t, admin, metric) {
					if time.Now().After(end) {
						t.Fatalf("%s is only %d after five minutes, want %d", metric, got, want)
					}
					select {
					case err := <-ended:
						t.Fatalf("the processor ended by itself: %v", err)
					case <-time.After(200 * time.Millisecond):
					}
				}
			}
			await("likes_counted_total", backlog.likes)
			counted := time.Since(began)
			await("likes_final_counts_total", backlog.videos)
			most := highWater(t, p.Process.Pid)
			t.Logf("%d likes were counted after %v, and their counts were final after %v; the peak memory use was %d MiB",
				backlog.likes, counted.Round(time.Millisecond), time.Since(began).Round(time.Millisecond), most)
			if n := value(t, admin, "likes_parts_total"); n > 0 {
				t.Errorf("likes_parts_total is %d, want 0: all videos should fit into memory", n)
			}
			if most > memory {
				t.Errorf("the processor took %d MiB, want at most %d", most, memory)
			}
			_ = p.Process.Signal(syscall.SIGTERM)
			if err := <-ended; err != nil {
				t.Errorf("the processor ended with %v", err)
			}
		})
	}
}

// fill creates the ingestion topic and writes likes to it.
func fill(t *testing.T, brokers []string, partitions, likes, videos int) {
	t.Helper()
	const topic = "video_clicks_ingestion"
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cl, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	created := "CreateTime"
	if _, err := kadm.NewClient(cl).CreateTopic(ctx, int32(partitions), 1, map[string]*string{"message.timestamp.type": &created}, topic); err != nil {
		t.Fatal(err)
	}
	at := time.Now() // all in one window
	for i := range likes {
		cl.Produce(ctx, &kgo.Record{Timestamp: at, Value: fmt.Appendf(nil, "%08d-0000-4000-8000-000000000000", i*7919%videos)}, nil)
	}
	if err := cl.Flush(ctx); err != nil {
		t.Fatal(err)
	}
}

// freeAddr returns an address of this machine that is not in use.
func freeAddr(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

// value returns a metric of a process, summed over its labels. It returns 0 if the
// process does not answer yet.
func value(t *testing.T, admin, name string) int {
	t.Helper()
	resp, err := http.Get("http://" + admin + "/metrics")
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for line := range strings.Lines(string(text)) {
		var v float64
		if rest, ok := strings.CutPrefix(line, name); ok && (rest[0] == ' ' || rest[0] == '{') {
			if _, err := fmt.Sscan(rest[strings.LastIndexByte(rest, ' '):], &v); err != nil {
				t.Fatal(err)
			}
			sum += v
		}
	}
	return int(sum)
}

// highWater returns the most memory that a process has ever had, in MiB.
func highWater(t *testing.T, pid int) int {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kib int
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		t.Fatal(err)
	}
	return kib >> 10
}
