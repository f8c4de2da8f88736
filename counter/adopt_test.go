package main

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// --yes alone does not accept that totals may come out wrong.
func TestAdoptRefusesInexactCopies(t *testing.T) {
	inSite(t, func(s *site) {
		s.copyTopics()
		for _, age := range []time.Duration{0, time.Hour} {
			s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("dog"), Timestamp: time.Now().Add(-age)})
		}
		s.prints("adopt", "add --accept-inexact")
		s.refuses("run counter adopt")
		s.prints("adopt --accept-inexact", "Totals may come out wrong: 1 record is")
		if printed := s.works("adopt"); !strings.Contains(printed, "nothing to adopt") {
			s.Errorf("after the adoption, the command prints: %s", printed)
		}
	})
}
