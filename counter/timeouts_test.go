package main

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Some commands write to Kafka in transactions. These commands succeed even if the brokers allow
// only short transactions.
func TestCommandsFollowTheBrokersTimeout(t *testing.T) {
	inSite(t, func(s *site) {
		s.likeDog()
		s.stop()
		bound := []kadm.AlterConfig{{Name: "transaction.max.timeout.ms", Value: new("4000")}}
		_, err := kadm.NewClient(s.Client).AlterBrokerConfigs(s.Context(), bound)
		s.Must(err)
		s.resize(resizeTo5)
		s.start()
		s.works("erase dog")
		s.recount()
	})
}
