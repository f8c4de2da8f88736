//go:build unix

package main_test

import (
	"context"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/wait"
)

var onKafka = flag.Bool("kafka", false, "run the tests that start Apache Kafka, which need Java")

const (
	herdSize    = 20
	herdSettles = 15 * time.Second
	herdRuns    = 45 * time.Second // long enough for several refreshes of metadata, and for idle connections to end
)

// Twenty instances start within two seconds, and the broker admits four new connections a second. Once the herd has
// settled, every like is accepted.
func TestHerd(t *testing.T) {
	if !*onKafka {
		t.Skip("needs -kafka; run make test-kafka")
	}
	key, entry, _ := auth.NewServerKey("shop")
	like := event(t, "load-balancer.json", balanced("/videos/cat/likes"))
	intent := event(t, "load-balancer.json", func(e map[string]any) {
		withMethod("PUT", "/viewers/ann/likes/cat")(e)
		e["headers"].(map[string]any)["authorization"] = "Bearer " + key
	})
	bootstrap(t)
	for _, tc := range []struct {
		name    string
		secure  bool
		viewers string
		events  [][]byte
	}{
		{"anonymous", false, "off", [][]byte{like}},
		{"viewers", false, "on", [][]byte{like, intent}},
		{"viewers with TLS and SASL", true, "on", [][]byte{intent, like}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			admin, environ := startSmallKafka(t, tc.secure)
			environ = append(environ, "COUNTER_VIEWERS="+tc.viewers, "COUNTER_API_KEYS="+entry)
			h := &herd{began: time.Now()}
			var running sync.WaitGroup
			for range herdSize {
				lambda := newRuntime(t)
				instance := start(t, lambda.environ(environ...)...)
				running.Go(func() { h.drive(lambda, instance, tc.events) })
				time.Sleep(2 * time.Second / herdSize)
			}
			running.Wait()

			t.Logf("%d likes were accepted and %d refused; the last of those was sent after %s",
				h.accepted, h.refused, h.lastRefused)
			if h.lastRefused >= herdSettles {
				t.Errorf("likes are still refused after %s", herdSettles)
			}
			ends, err := admin.ListEndOffsets(t.Context(), topic, pairs.DefaultIntents)
			if err != nil {
				t.Fatal(err)
			}
			var stored int64
			ends.Each(func(end kadm.ListedOffset) { stored += end.Offset })
			if stored < h.accepted || stored > h.accepted+h.refused {
				t.Errorf("Kafka has %d records, want one for each accepted like, and at most one for each refused", stored)
			}
		})
	}
}

// herd sums up the answers of all instances.
type herd struct {
	began time.Time

	mu                sync.Mutex // guards the rest
	accepted, refused int64
	lastRefused       time.Duration // when that like was sent
}

// drive gives an instance an event each second, and freezes it in between, as Lambda does.
func (h *herd) drive(lambda *lambdaRuntime, instance *process, events [][]byte) {
	for i := 0; time.Since(h.began) < herdRuns; i++ {
		sent := time.Now()
		a := lambda.invoke(fmt.Sprint(i), events[i%len(events)], 10*time.Second)
		instance.freeze()
		h.mu.Lock()
		if a.StatusCode == 200 || a.StatusCode == 202 {
			h.accepted++
		} else {
			h.refused++
			h.lastRefused = max(h.lastRefused, sent.Sub(h.began))
		}
		h.mu.Unlock()
		time.Sleep(time.Until(sent.Add(time.Second)))
		instance.thaw()
	}
}

// startSmallKafka starts a broker that admits four connections a second, with both topics. It returns a client, and
// the variables with which the function reaches the broker.
func startSmallKafka(t *testing.T, secure bool) (admin *kadm.Client, environ []string) {
	t.Helper()
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	addrs := program.FreeAddrs(t, 2)
	environ = []string{"KAFKA_BROKERS=" + addrs[0]}
	opts := []kgo.Opt{kgo.SeedBrokers(addrs[0])}
	properties := []string{"listener.name.outside.max.connection.creation.rate=4"}
	if secure {
		c := kafkatest.NewCertificate(t, time.Hour)
		ca := write("ca.pem", c.Cert)
		properties = append(properties, "listener.security.protocol.map=OUTSIDE:SASL_SSL,CONTROLLER:PLAINTEXT",
			"ssl.keystore.type=PEM", "ssl.keystore.location="+write("broker.pem", c.Key+c.Cert),
			"ssl.truststore.type=PEM", "ssl.truststore.location="+ca,
			"sasl.enabled.mechanisms=PLAIN", "sasl.mechanism.inter.broker.protocol=PLAIN",
			"listener.name.outside.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule "+
				`required username="api" password="test" user_api="test";`)
		environ = append(environ, "COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA="+ca,
			"COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_USER=api", "COUNTER_KAFKA_PASSWORD=test")
		opts = append(opts, kgo.DialTLSConfig(c.Config), kgo.SASL(plain.Auth{User: "api", Pass: "test"}.AsMechanism()))
	}
	_, port, _ := net.SplitHostPort(addrs[0])
	_, controller, _ := net.SplitHostPort(addrs[1])
	cmd := program.Command(t, filepath.Join(program.Root(t), "deploy", "kafka", "start.sh"), os.Environ()...)
	cmd.Env = append(cmd.Env, "RUNNER=host", "BROKERS=1", "KAFKA_FOREGROUND=1", "KAFKA_HEAP=512m", "KAFKA_DATA="+dir,
		"KAFKA_PORT="+port, "KAFKA_CONTROLLER_PORT="+controller,
		"KAFKA_SETTINGS="+write("more.properties", strings.Join(properties, "\n")))
	kafka := program.Start(t, cmd)

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute) // the first start fetches Kafka
	defer cancel()
	for !strings.Contains(kafka.Output(), "Kafka Server started") {
		if !kafka.Running() || !wait.Sleep(ctx, 200*time.Millisecond) {
			t.Fatal("Kafka does not start")
		}
	}
	admin = kadm.NewClient(kafkatest.NewClient(t, opts...))
	for _, name := range []string{topic, pairs.DefaultIntents} {
		if _, err := admin.CreateTopic(ctx, 3, 1, nil, name); err != nil {
			t.Fatal(err)
		}
	}
	return admin, environ
}
