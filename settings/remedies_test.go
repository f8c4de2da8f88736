package settings_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/settings"
)

// Settings for the login contradict each other, and the error names a remedy. After the
// remedy, a broker accepts the client.
func TestRemediesForLogins(t *testing.T) {
	var secret atomic.Value
	secret.Store(fmt.Sprintf(`{"username":%q,"password":%q}`, user, password))
	extension(t, &secret)
	server, ca := certificate(t)
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.TLS(server), kfake.EnableSASL(),
		kfake.Superuser("PLAIN", user, password), kfake.Superuser("SCRAM-SHA-256", user, password), kfake.Superuser("SCRAM-SHA-512", user, password))
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	named := []string{"USER=" + user, "PASSWORD=" + password}
	for _, tc := range []struct {
		wrong  []string // without the prefix COUNTER_KAFKA_; an empty value removes a setting
		remedy string
		follow []string
	}{
		{append(named, "SASL=plain", "TLS=off"), "set COUNTER_KAFKA_TLS=on", []string{"TLS=on"}},
		{named, "set it to plain", []string{"SASL=plain"}},
		{named, "scram-sha-256", []string{"SASL=scram-sha-256"}},
		{named, "or scram-sha-512", []string{"SASL=scram-sha-512"}},
		{[]string{"SASL=plain"}, "set COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD", named},
		{[]string{"SASL=plain"}, "or COUNTER_KAFKA_SECRET", []string{"SECRET=" + secretID}},
		{append(named, "SASL=plain", "SECRET="+secretID), "remove COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD", []string{"USER=", "PASSWORD="}},
	} {
		options := func(changes ...string) ([]kgo.Opt, error) {
			var environ []string
			for _, setting := range slices.Concat([]string{"TLS=on", "TLS_CA=" + ca}, tc.wrong, changes) {
				environ = append(environ, "COUNTER_KAFKA_"+setting)
			}
			s, _, err := settings.Load(environ)
			if err != nil {
				t.Fatal(err)
			}
			return s.KafkaOptions()
		}
		if _, err := options(); err == nil || !strings.Contains(err.Error(), tc.remedy) {
			t.Errorf("%q: %v, want an error with %q", tc.wrong, err, tc.remedy)
		}
		opts, err := options(tc.follow...)
		if err != nil {
			t.Fatalf("%s: %v", tc.remedy, err)
		}
		client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(kafka.ListenAddrs()...))...)
		if err != nil {
			t.Fatal(err)
		}
		if err := client.Ping(t.Context()); err != nil {
			t.Errorf("%s: %v", tc.remedy, err)
		}
		client.Close()
	}
}
