package status

import (
	"crypto/tls"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/testing/kafkatest"
)

// If the login fails, the brokers are evidently running. So the error names the settings
// for the login, and does not advise starting the brokers.
func TestRefusedLogin(t *testing.T) {
	https := httptest.NewTLSServer(nil) // for its certificate
	defer https.Close()
	mutual := kafkatest.NewCertificate(t, time.Hour).Config
	passwords := []kfake.Opt{kfake.EnableSASL(), kfake.Superuser("PLAIN", "ann", "secret")}
	certificate := []kfake.Opt{kfake.TLS(&tls.Config{Certificates: https.TLS.Certificates})}
	for _, tc := range []struct {
		name   string
		broker []kfake.Opt
		login  []kgo.Opt
	}{
		{"no password", passwords, nil},
		{"a wrong password", passwords, []kgo.Opt{kgo.SASL(plain.Auth{User: "ann", Pass: "guess"}.AsMechanism())}},
		{"no client certificate", []kfake.Opt{kfake.TLS(mutual)}, []kgo.Opt{kgo.DialTLSConfig(&tls.Config{RootCAs: mutual.RootCAs})}},
		{"an unknown certificate authority", certificate, []kgo.Opt{kgo.DialTLS()}},
	} {
		kafka := kafkatest.Start(t, tc.broker...)
		f, err := cluster.Open(cluster.Config{Brokers: kafka.ListenAddrs(), Kafka: tc.login})
		if err != nil {
			t.Fatal(err)
		}
		_, err = Look(t.Context(), f)
		f.Close()
		if err == nil || !strings.Contains(err.Error(), "COUNTER_KAFKA_TLS_CERT") || strings.Contains(err.Error(), "start the brokers") {
			t.Errorf("%s: %v, want an error that names the settings for the login", tc.name, err)
		}
	}
}
