package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A processor without a disk forgets keys. The status says so, and the audit forgets the same keys.
func TestForgottenKeys(t *testing.T) {
	inSite(t, func(s *site) {
		s.stop()
		cfg := s.processor()
		cfg.Keys.Most = 3
		s.launch(cfg)
		for _, key := range []int{1, 2, 3, 4, 5, 1, 5, 2, 3, 3} {
			s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("eel"),
				Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: fmt.Append(nil, key)}}})
			time.Sleep(time.Second)
		}
		s.prints("status", "ingestion partitions [0] do not fit into memory")
		time.Sleep(25 * time.Second)
		if printed := s.works("audit"); !strings.Contains(printed, "2 records that were sent again") {
			t.Errorf("want 2 repeats: %s", printed)
		}
	})
}
