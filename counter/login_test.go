package main

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/test/fleettest"
)

// A broker that demands a login closes the connection, as a proxy does during a restart.
func TestMissingLoginIsNamed(t *testing.T) {
	for _, verb := range []string{"status", "audit", "transactions"} {
		synctest.Test(t, func(t *testing.T) {
			kafka := kafkatest.StartInMemory(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "operator", "secret"))
			defer time.Sleep(time.Minute) // for the last dials to end
			var said fleettest.Log
			began := time.Now()
			status := run(t.Context(), []string{verb}, &console{out: &said, err: &said, network: kafka.ClientOptions()})
			if status != exitUnknown || !strings.Contains(said.All(), "is SASL missing?") {
				t.Errorf("%s ends with %d, and does not name the cause:\n%s", verb, status, said.All())
			}
			if took := time.Since(began); took > 7*time.Second {
				t.Errorf("%s fails only after %v", verb, took)
			}
		})
	}
}
