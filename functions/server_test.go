package main_test

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/program"
)

func field(t *testing.T, line, name string) string {
	t.Helper()
	var fields map[string]any
	if err := json.Unmarshal([]byte(line), &fields); err != nil {
		t.Fatalf("log line %q: %v", line, err)
	}
	value, _ := fields[name].(string)
	return value
}

// awaitReadiness waits until the answer of /readyz contains a text. It takes the URL of the metrics.
func awaitReadiness(t *testing.T, metrics, want string) {
	t.Helper()
	program.Await(t, strings.Replace(metrics, "metrics", "readyz", 1), want)
}

// A server is ready from its first login on, even if Kafka goes away later.
func TestReadinessOfTheServer(t *testing.T) {
	kafka := broker(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "counter", "right"))
	address := kafka.ListenAddrs()[0]
	start := func(password string) (metrics string) {
		p := startAs(t, []string{server(t)}, "COUNTER_API_ADDR=127.0.0.1:0", "COUNTER_ADMIN_ADDR=127.0.0.1:0", "KAFKA_BROKERS="+address,
			"COUNTER_GRACE=40s", "COUNTER_API_DEADLINE=25s", "COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_USER=counter", "COUNTER_KAFKA_PASSWORD="+password)
		p.Line(t, "taking likes")
		return field(t, p.Line(t, "serving health checks and metrics"), "url")
	}
	awaitReadiness(t, start("wrong"), `"not ready","reason":"cannot log in to Kafka`)
	working := start("right")
	awaitReadiness(t, working, `"ok":true`)
	kafka.Close()
	awaitReadiness(t, start("right"), `"not ready","reason":"cannot reach Kafka`)
	awaitReadiness(t, working, `"ok":true`)
}

// The plain server takes likes, and serves the list of videos, health and metrics.
// When it is stopped, it finishes the requests that have begun.
func TestServer(t *testing.T) {
	kafka := broker(t)
	p := startAs(t, []string{server(t)}, "COUNTER_API_ADDR=127.0.0.1:0", "COUNTER_ADMIN_ADDR=127.0.0.1:0", "COUNTER_GRACE=40s", "COUNTER_API_DEADLINE=25s",
		"KAFKA_BROKER_URL=kafka://"+kafka.ListenAddrs()[0], "AGGREGATION_TABLE_NAME_1_MIN=x")
	url := "http://" + field(t, p.Line(t, "taking likes"), "addr")
	metrics := field(t, p.Line(t, "serving health checks and metrics"), "url")
	p.Line(t, "AGGREGATION_TABLE_NAME_1_MIN") // the log must mention that this setting is ignored

	post := func(id string) int {
		resp, err := http.Post(url+"/dev/videos/"+id+"/likes", "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Error(err)
			return 0
		}
		defer resp.Body.Close()
		return resp.StatusCode
	}
	if code := post("cat"); code != 200 {
		t.Fatalf("a like: %d, want 200", code)
	}
	awaitReadiness(t, metrics, `"ok":true`)
	for url, want := range map[string]string{
		url + "/dev/videos/metadata": "Faust rocks",
		metrics:                      `likes_api_requests_total{code="200",resource="likes"} 1`,
	} {
		resp, err := http.Get(url)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil || resp.StatusCode != 200 || !strings.Contains(string(text), want) {
			t.Errorf("GET %s: %d, error %v, want 200 with %q", url, resp.StatusCode, err, want)
		}
	}

	// A request that waits for Kafka when SIGTERM arrives is still answered.
	held, release := make(chan struct{}), make(chan struct{})
	kafka.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		kafka.SleepControl(func() {
			close(held)
			<-release
		})
		return nil, nil, false
	})
	var wg sync.WaitGroup
	wg.Go(func() {
		if code := post("dog"); code != 200 {
			t.Errorf("a like that had begun before SIGTERM: %d, want 200", code)
		}
	})
	<-held
	if err := p.Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	for { // until the server does not accept connections any more
		conn, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
		if err != nil {
			break
		}
		conn.Close()
	}
	close(release)
	wg.Wait()
	if code := p.exit(0); code != 0 {
		t.Errorf("exit code %d, want 0", code)
	}
	if diff := cmp.Diff(map[string]int{"cat": 1, "dog": 1}, likesIn(t, kafka)); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
}

// A failed start prints one line per error and exits with status 1.
func TestFailedStart(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, tc := range []struct {
		name    string
		program string
		environ []string
		want    []string // a part of each line
	}{
		{"the bootstrap outside of Lambda", bootstrap(t), nil, []string{"AWS_LAMBDA_RUNTIME_API is not set"}},
		{"a port in use", server(t), []string{"COUNTER_API_ADDR=" + taken.Addr().String()}, []string{"is in use: end the program that listens there, or set COUNTER_API_ADDR"}},
		{"a bad setting, and an unknown one", server(t), []string{"COUNTER_API_DEADLINE=1h", "COUNTER_API_ADRR=:1"}, []string{"COUNTER_API_DEADLINE", "COUNTER_API_ADDR?"}},
		{"no file with the list of videos", server(t), []string{"COUNTER_API_ADDR=127.0.0.1:0", "COUNTER_VIDEOS_FILE=none.json"}, []string{"none.json"}},
	} {
		p := startAs(t, []string{tc.program}, tc.environ...)
		code := p.exit(0)
		lines := strings.Split(strings.TrimSpace(p.Output()), "\n")
		if code != 1 || len(lines) != len(tc.want) {
			t.Errorf("%s: exit code %d, log %q; want 1 and %d lines", tc.name, code, lines, len(tc.want))
			continue
		}
		for i, want := range tc.want {
			if !strings.Contains(lines[i], want) {
				t.Errorf("%s: line %q, want %q in it", tc.name, lines[i], want)
			}
		}
	}
}
