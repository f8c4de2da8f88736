package settings_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/counttest"
)

// If the settings for the login contradict each other, the error names a remedy. Once the
// remedy has been applied, a processor can log in and count likes.
func TestRemediesForLogins(t *testing.T) {
	race.SkipShort(t)
	var secret atomic.Value
	secret.Store(fmt.Sprintf(`{"username":%q,"password":%q}`, user, password))
	extension(t, &secret)
	server, ca := certificate(t)
	var all sync.WaitGroup // the cases mostly wait, so all run at once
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
		load := func(changes ...string) settings.Settings {
			var environ []string
			for _, setting := range slices.Concat([]string{"TLS=on", "TLS_CA=" + ca}, tc.wrong, changes) {
				environ = append(environ, "COUNTER_KAFKA_"+setting)
			}
			s, _, err := settings.Load(environ)
			if err != nil {
				t.Fatal(err)
			}
			return s
		}
		wrong, right := load(), load(tc.follow...)
		if _, err := wrong.KafkaOptions(); err == nil || !strings.Contains(err.Error(), tc.remedy) {
			t.Errorf("%q: %v, want an error with %q", tc.wrong, err, tc.remedy)
		}
		kafka := kafkatest.Start(t, kfake.TLS(server), kfake.EnableSASL(),
			kfake.Superuser("PLAIN", user, password), kfake.Superuser("SCRAM-SHA-256", user, password),
			kfake.Superuser("SCRAM-SHA-512", user, password))
		all.Go(func() { t.Run(tc.remedy, func(t *testing.T) { counttest.Recount(t, right, kafka.ListenAddrs()) }) })
	}
	all.Wait()
}
