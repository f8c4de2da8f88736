package settings_test

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
)

const user, password = "counter", "correct horse"

// certificate returns a server's configuration with a certificate for 127.0.0.1,
// and the path of the CA certificate that a client must trust.
func certificate(t *testing.T) (server *tls.Config, ca string) {
	t.Helper()
	s := httptest.NewTLSServer(nil) // started only to get its certificate
	defer s.Close()
	ca = filepath.Join(t.TempDir(), "ca.pem")
	block := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
	if err := os.WriteFile(ca, block, 0o644); err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: s.TLS.Certificates}, ca
}

// A broker accepts a client only if the client's settings match what the broker requires.
func TestKafkaOptions(t *testing.T) {
	server, ca := certificate(t)
	withTLS := []kfake.Opt{kfake.TLS(server)}
	sasl := func(method string) []kfake.Opt {
		return []kfake.Opt{kfake.EnableSASL(), kfake.Superuser(method, user, password)}
	}
	named := []string{"COUNTER_KAFKA_USER=" + user, "COUNTER_KAFKA_PASSWORD=" + password}
	for _, tc := range []struct {
		name    string
		broker  []kfake.Opt
		env     []string
		refused bool
	}{
		{"neither TLS nor SASL", nil, nil, false},
		{"TLS", withTLS, []string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=" + ca}, false},
		{"TLS with a certificate that the system does not trust", withTLS, []string{"COUNTER_KAFKA_TLS=on"}, true},
		{"no TLS, but the broker requires it", withTLS, nil, true},
		{"TLS, but the broker has none", nil, []string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=" + ca}, true},
		{"PLAIN", sasl("PLAIN"), append(named, "COUNTER_KAFKA_SASL=plain"), false},
		{"SCRAM-SHA-256", sasl("SCRAM-SHA-256"), append(named, "COUNTER_KAFKA_SASL=scram-sha-256"), false},
		{"SCRAM-SHA-512", sasl("SCRAM-SHA-512"), append(named, "COUNTER_KAFKA_SASL=SCRAM-SHA-512"), false},
		{"TLS and PLAIN", append(sasl("PLAIN"), withTLS...), append(named, "COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA="+ca), false},
		{"TLS and SCRAM-SHA-256", append(sasl("SCRAM-SHA-256"), withTLS...), append(named, "COUNTER_KAFKA_SASL=scram-sha-256", "COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA="+ca), false},
		{"TLS and SCRAM-SHA-512", append(sasl("SCRAM-SHA-512"), withTLS...), append(named, "COUNTER_KAFKA_SASL=scram-sha-512", "COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA="+ca), false},
		{"the wrong mechanism", sasl("SCRAM-SHA-512"), append(named, "COUNTER_KAFKA_SASL=scram-sha-256"), true},
		{"a wrong password", sasl("PLAIN"), []string{"COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_USER=" + user, "COUNTER_KAFKA_PASSWORD=x"}, true},
		{"no user", sasl("PLAIN"), nil, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			kafka := kafkatest.Start(t, tc.broker...)
			s, _, err := settings.Load(tc.env)
			if err != nil {
				t.Fatal(err)
			}
			opts, err := s.KafkaOptions()
			if err != nil {
				t.Fatal(err)
			}
			client := kafka.Client(append(opts, kgo.RequestRetries(0))...)
			timeout := 30 * time.Second
			if tc.refused {
				timeout = time.Second // if only one side uses TLS, the ping may hang until this timeout
			}
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			if err := client.Ping(ctx); (err != nil) != tc.refused {
				t.Errorf("ping: %v, want an error: %v", err, tc.refused)
			}
		})
	}
}

// Each fetch request carries the client's rack, so that a broker can
// refer the client to a replica nearby.
func TestKafkaRack(t *testing.T) {
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, "likes"))
	racks := make(chan string, 1)
	kafka.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
		select {
		case racks <- req.(*kmsg.FetchRequest).Rack:
		default: // not the first fetch
		}
		return nil, nil, false
	})
	s, _, err := settings.Load([]string{"COUNTER_KAFKA_RACK=zone-2"})
	if err != nil {
		t.Fatal(err)
	}
	opts, err := s.KafkaOptions()
	if err != nil {
		t.Fatal(err)
	}
	kafka.Client(append(opts, kgo.ConsumeTopics("likes"))...)
	if got := <-racks; got != "zone-2" {
		t.Errorf("a fetch has the rack %q, want zone-2", got)
	}
}

func TestKafkaOptionsThatDoNotFit(t *testing.T) {
	none := filepath.Join(t.TempDir(), "none.pem")
	for _, tc := range []struct {
		name string
		env  []string
		want string
	}{
		{"a CA without TLS", []string{"COUNTER_KAFKA_TLS_CA=" + none}, "COUNTER_KAFKA_TLS=on"},
		{"a key without TLS", []string{"COUNTER_KAFKA_TLS_KEY=" + none}, "COUNTER_KAFKA_TLS=on"},
		{"no such file", []string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=" + none}, "none.pem"},
		{"no certificate", []string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=kafka_test.go"}, "in PEM"},
		{"a mechanism without a user", []string{"COUNTER_KAFKA_SASL=plain"}, "COUNTER_KAFKA_USER"},
		{"no password", []string{"COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_USER=x"}, "COUNTER_KAFKA_PASSWORD"},
		{"IAM without TLS", []string{"COUNTER_KAFKA_SASL=aws-msk-iam"}, "COUNTER_KAFKA_TLS=on"},
		{"IAM with a user", []string{"COUNTER_KAFKA_SASL=aws-msk-iam", "COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_USER=x"}, "COUNTER_KAFKA_USER"},
		{"a secret and a user", []string{"COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_USER=x", "COUNTER_KAFKA_SECRET=x"}, "COUNTER_KAFKA_SECRET"},
		{"IAM with a secret", []string{"COUNTER_KAFKA_SASL=aws-msk-iam", "COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_SECRET=x"}, "COUNTER_KAFKA_SECRET"},
		{"a user without a mechanism", []string{"COUNTER_KAFKA_USER=x"}, "COUNTER_KAFKA_SASL"},
	} {
		s, _, err := settings.Load(tc.env)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.KafkaOptions(); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want an error with %q", tc.name, err, tc.want)
		}
	}
}

// If Load refuses a password, its error does not contain the password.
func TestPasswordIsNeverShown(t *testing.T) {
	_, notes, err := settings.Load([]string{"COUNTER_KAFKA_PASSWORD=se\x01cret"})
	if err == nil || strings.Contains(err.Error(), "cret") || len(notes) > 0 {
		t.Errorf("%v, notes %v; want an error without the password", err, notes)
	}
}

func TestLocalhostBrokers(t *testing.T) {
	for given, want := range map[string]string{
		"":                              "bundled:9092",
		"kafka://Localhost:9094":        "bundled:9092",
		"127.0.0.1:1,[::1]:2,0.0.0.0:3": "bundled:9092",
		"mine:9092":                     "mine:9092",
		"localhost:1,192.0.2.1:2":       "localhost:1,192.0.2.1:2",
	} {
		s, _, err := settings.Load([]string{"KAFKA_BROKERS=" + given, "COUNTER_LOCALHOST_BROKERS=bundled"})
		if got := strings.Join(s.Brokers, ","); err != nil || got != want {
			t.Errorf("KAFKA_BROKERS=%s: %s, %v; want %s", given, got, err, want)
		}
	}
}
