//go:build unix

package chaos_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/proxy"
)

// broker is a Kafka broker that a test has started for itself. Clients reach it through a proxy,
// but in most tests with three brokers they connect directly.
type broker struct {
	t       *testing.T
	name    string // the name of its log
	dir     string // the folder of its log
	data    string
	addr    string // the broker's own address
	env     []string
	docker  string // name of its container; empty if it runs from its jars
	on      host
	process *process
	network *proxy.Proxy
	client  string // what clients connect to: the proxy's address, or all brokers' addresses, separated by commas
}

// kafkaWithin is the longest time that a broker may take to start, including the download of its jars.
const kafkaWithin = 3 * time.Minute

// startBroker starts a broker. The broker runs in a container if Docker is running and has Compose, and the
// argument host is false. Otherwise it runs as a process of this machine. The script that starts the broker also gets
// the variables in env.
func startBroker(t *testing.T, dir string, host bool, env ...string) *broker {
	t.Helper()
	b := &broker{t: t, name: "kafka", dir: dir, data: filepath.Join(dir, "kafka"), addr: freeAddr(t), client: freeAddr(t)}
	port := func(addr string) string {
		_, p, err := net.SplitHostPort(addr)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	runner := "host"
	if !host && exec.Command("docker", "info").Run() == nil && exec.Command("docker", "compose", "version").Run() == nil {
		runner, b.docker = "docker", "distributed-counter-chaos-"+port(b.addr)
	}
	b.env = append(env,
		"KAFKA_FOREGROUND=1", "KAFKA_HEAP=512m", "RUNNER="+runner,
		"KAFKA_PORT="+port(b.addr), "KAFKA_ADVERTISED_PORT="+port(b.client),
		"KAFKA_CONTROLLER_PORT="+port(freeAddr(t)),
		"KAFKA_DATA="+b.data, "KAFKA_CONTAINER="+b.docker,
	)
	if b.docker != "" {
		t.Cleanup(func() {
			_ = exec.Command("docker", "rm", "-fv", b.docker).Run() // the container is usually gone already
			if out, err := exec.Command("docker", "volume", "rm", "-f", b.docker).CombinedOutput(); err != nil {
				t.Errorf("remove Kafka's volume: %v\n%s", err, out)
			}
		})
	}
	var err error
	if b.network, err = proxy.Start(b.client, b.addr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.network.Close)
	b.start()
	return b
}

// start starts the broker, and returns once it answers.
func (b *broker) start() {
	b.t.Helper()
	b.launch()
	b.awaitAnswer()
}

func (b *broker) launch() {
	b.t.Helper()
	env := append([]string{"KAFKA_VERSION=" + os.Getenv("KAFKA_VERSION")}, b.env...) // a KAFKA_VERSION in b.env wins
	b.process = start(b.t, launch{name: b.name, on: b.on, dir: b.dir, env: env, path: filepath.Join(root(b.t), "deploy", "kafka", "start.sh")})
}

// awaitAnswer waits until Kafka answers.
func (b *broker) awaitAnswer() {
	b.t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(b.client, ",")...), kgo.RetryTimeout(time.Second), kgo.DialTimeout(time.Second))
	if err != nil {
		b.t.Fatal(err)
	}
	defer cl.Close()
	began := time.Now()
	for {
		ctx, cancel := context.WithTimeout(b.t.Context(), 2*time.Second)
		err := cl.Ping(ctx)
		cancel()
		if err == nil {
			break
		}
		if !b.process.running() || time.Since(began) > kafkaWithin {
			b.t.Fatalf("Kafka does not answer: %v\n%s", err, b.process.tail(30))
		}
		time.Sleep(50 * time.Millisecond)
	}
	b.t.Logf("Kafka answers after %v", time.Since(began).Round(100*time.Millisecond))
}

// kill kills the broker with SIGKILL.
func (b *broker) kill() {
	b.t.Helper()
	if b.docker != "" {
		if out, err := exec.Command("docker", "kill", "--signal", "KILL", b.docker).CombinedOutput(); err != nil {
			b.t.Fatalf("kill Kafka's container: %v\n%s", err, out)
		}
		b.process.exitExpected = true
		if err := b.process.Wait(20 * time.Second); err == nil {
			b.t.Fatal("Kafka's container ended by itself")
		}
		return
	}
	b.process.kill()
}

// workDir returns a folder for the test. With -keep, the folder outlives the
// test.
func workDir(t *testing.T) string {
	t.Helper()
	if *keep == "" {
		return t.TempDir()
	}
	dir, err := filepath.Abs(filepath.Join(*keep, fmt.Sprintf("%s-%d", t.Name(), time.Now().Unix())))
	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
