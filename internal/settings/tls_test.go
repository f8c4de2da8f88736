package settings_test

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/counttest"
)

func tlsEnviron(ca, cert, key string) []string {
	return []string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=" + ca, "COUNTER_KAFKA_TLS_CERT=" + cert, "COUNTER_KAFKA_TLS_KEY=" + key}
}

func tlsSettings(t *testing.T, ca, cert, key string) settings.Settings {
	t.Helper()
	s, _, err := settings.Load(tlsEnviron(ca, cert, key))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func tlsOptions(t *testing.T, ca, cert, key string) []kgo.Opt {
	t.Helper()
	opts, err := tlsSettings(t, ca, cert, key).KafkaOptions()
	if err != nil {
		t.Fatal(err)
	}
	return opts
}

func pemFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "client.pem")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFormsOfCertificates(t *testing.T) {
	c := kafkatest.NewCertificate(t, time.Hour)
	kafka := kafkatest.Start(t, kfake.TLS(c.Config))
	var secret atomic.Value
	secret.Store(fmt.Sprintf(`{"certificate":%q,"privateKey":%q}`, c.Cert, c.Key))
	extension(t, &secret)
	breaks := func(with string) func(string) string {
		return func(pem string) string { return strings.ReplaceAll(pem, "\n", with) }
	}
	for name, form := range map[string]func(string) string{
		"text": breaks("\n"), "escaped": breaks(`\n`), "spaces": breaks(" "), "joined": breaks(""), "indented": breaks("\n  "),
		"files":    func(pem string) string { return pemFile(t, pem) },
		"one file": func(string) string { return pemFile(t, "Bag Attributes\n"+c.Key+c.Cert) },
		"Notepad":  func(pem string) string { return pemFile(t, "\ufeff"+breaks("\r\n")(pem)) },
		"UTF-16":   func(pem string) string { return pemFile(t, "\xff\xfe"+strings.ReplaceAll(pem, "", "\x00")[1:]) },
		"a secret": func(string) string { return secretID },
	} {
		t.Run(name, func(t *testing.T) {
			if err := kafka.Client(tlsOptions(t, form(c.Cert), form(c.Cert), form(c.Key))...).Ping(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestRemedyForCertificates(t *testing.T) {
	race.SkipShort(t)
	c, stranger := kafkatest.NewCertificate(t, time.Hour), kafkatest.NewCertificate(t, time.Hour)
	var kafka *kafkatest.Cluster
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		config := c.Config.Clone()
		config.MaxVersion = version
		kafka = kafkatest.Start(t, kfake.TLS(config))
		for name, wrong := range map[string]kafkatest.Certificate{"missing": {}, "refused": stranger} {
			err := kafka.Client(tlsOptions(t, c.Cert, wrong.Cert, wrong.Key)...).Ping(t.Context())
			if !strings.Contains(kclient.LoginRemedy(err), "COUNTER_KAFKA_TLS_CERT") {
				t.Errorf("%s, %s: %v has the remedy %q", tls.VersionName(version), name, err, kclient.LoginRemedy(err))
			}
		}
	}
	counttest.Recount(t, tlsSettings(t, c.Cert, c.Cert, c.Key), kafka.ListenAddrs())
}

func TestRenewedCertificate(t *testing.T) {
	old, renewed := kafkatest.NewCertificate(t, time.Hour), kafkatest.NewCertificate(t, time.Hour)
	cert, key := pemFile(t, old.Cert), pemFile(t, old.Key)
	opts := tlsOptions(t, old.Cert+renewed.Cert, cert, key)
	for i, step := range []struct {
		file, text string
		presented  kafkatest.Certificate
	}{{cert, renewed.Cert, old}, {key, renewed.Key, renewed}} {
		os.WriteFile(step.file, []byte(step.text), 0o600)
		if err := kafkatest.Start(t, kfake.TLS(step.presented.Config)).Client(opts...).Ping(t.Context()); err != nil {
			t.Errorf("with %d new files: %v", i+1, err)
		}
	}
}

// An unusable certificate stops the start, and neither the error nor the list of settings shows the key.
func TestRenewedAuthority(t *testing.T) {
	old, renewed := kafkatest.NewCertificate(t, time.Hour), kafkatest.NewCertificate(t, time.Hour)
	file := pemFile(t, old.Cert)
	connect := kclient.DialerOf(kafkatest.NewClient(t, tlsOptions(t, file, "", "")...))
	for i, step := range []struct {
		text    string
		broker  kafkatest.Certificate
		trusted bool
	}{
		{old.Cert, old, true},
		{old.Cert, renewed, false},
		{renewed.Cert, renewed, true},
		{"", renewed, true}, // the file is being written
		{"", old, false},
	} {
		os.WriteFile(file, []byte(step.text), 0o600)
		cluster := kafkatest.Start(t, kfake.TLS(&tls.Config{Certificates: step.broker.Config.Certificates}))
		if err := cluster.Client(kclient.DialOptions(connect)...).Ping(t.Context()); (err == nil) != step.trusted {
			t.Errorf("step %d: %v, want trusted to be %v", i, err, step.trusted)
		}
	}
}

func TestUnusableCertificate(t *testing.T) {
	c, expired := kafkatest.NewCertificate(t, time.Hour), kafkatest.NewCertificate(t, -time.Hour)
	secret := strings.Split(c.Key, "\n")[2]
	for _, tc := range []struct{ cert, key, want string }{
		{c.Cert + c.Key, "", "set both"},
		{"", c.Key, "set both"},
		{c.Key, c.Cert, "switched"},
		{expired.Cert, c.Key, "does not match"},
		{expired.Cert, expired.Key, "expired"},
		{c.Cert, secret, "read COUNTER_KAFKA_TLS_KEY"},
		{c.Cert, strings.ReplaceAll(c.Key, "PRIVATE", "ENCRYPTED PRIVATE")[:100], "password"},
		{pemFile(t, "0\x82\x00\x01"), c.Key, "in PEM"},
	} {
		_, err := tlsSettings(t, "", tc.cert, tc.key).KafkaOptions()
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%v, want an error with %q", err, tc.want)
		}
		if strings.Contains(fmt.Sprint(err, settings.Values(tlsEnviron("", tc.cert, tc.key))), secret) {
			t.Errorf("%s: the key is shown", tc.want)
		}
	}
}
