package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

// While a fleet is counting, "counter status" reports no problems and lists the fleet's processor.
func TestStatusOfAStack(t *testing.T) {
	t.Parallel()
	s := startStack(t)
	s.like("cat", 3)
	var st status.Status
	unknown := func(t status.Task) bool { return t.Until.IsZero() }
	s.eventually("a window is final in each partition, and the status is good", func() bool {
		exit, out, errOut := execute(t, s.environ, "status", "--output", "json")
		st = status.Status{}
		if err := json.Unmarshal([]byte(out), &st); err != nil {
			t.Fatalf("status %d, %v: %s %s", exit, err, out, errOut)
		}
		if good := exit == exitGood; good != (len(st.Problems) == 0) {
			t.Fatalf("exit status %d with %d problems", exit, len(st.Problems))
		}
		return exit == exitGood && !slices.ContainsFunc(st.Tasks, unknown) && st.Processors[0].Ready == status.IsReady
	})
	if len(st.Processors) != 1 || len(st.Processors[0].Partition) != 3 || len(st.Processors[0].Count) != 3 || len(st.Processors[0].Viewer) != 3 {
		t.Errorf("processors %+v, want one processor that leads all tasks", st.Processors)
	}
	if len(st.Tasks) != 9 || st.Tasks[0].Stage != status.StagePartition || st.FinalUntil.IsZero() {
		t.Errorf("got tasks %+v and FinalUntil %v; want nine tasks, PARTITION first, and a nonzero time",
			st.Tasks, st.FinalUntil)
	}
	if _, out, _ := execute(t, s.environ, "status"); !strings.HasPrefix(out, "OK ") {
		t.Errorf("printed %s", out)
	}
	s.send(&kgo.Record{Topic: pairs.DefaultIntents, Partition: pairs.Owner("ann", 3), Key: []byte("ann"), Value: []byte("+cat")})
	s.eventually("the audit sees the pair", func() bool {
		status, out, errOut := execute(t, s.environ, "audit", "--viewers")
		if status != exitGood || !strings.HasPrefix(out, "EXACT ") {
			t.Fatalf("audit --viewers: status %d: %s %s", status, out, errOut)
		}
		return strings.Contains(out, "1  like")
	})
}

// Without Kafka there is no status, and the error states what to do.
func TestStatusWithoutKafka(t *testing.T) {
	status, _, errOut := execute(t, []string{"KAFKA_BROKERS=127.0.0.1:1"}, "status")
	if status != exitUnknown || !strings.Contains(errOut, "no Kafka at 127.0.0.1:1: connect: connection refused: ") ||
		!strings.Contains(errOut, "start the brokers") {
		t.Errorf("status %d, errors %s", status, errOut)
	}
	if !strings.Contains(errOut, "start standalone") {
		t.Errorf("want a newcomer's command: %s", errOut)
	}
}

// Only processors need these settings, so the commands must learn them from the fleet.
func TestCommandsGoByTheTimesOfTheProcessors(t *testing.T) {
	race.SkipSlow(t)
	for _, setting := range []string{"COUNTER_GRACE=3m", "COUNTER_IDLE_AFTER=3m"} {
		t.Run(setting, func(t *testing.T) {
			inSite(t, func(s *site) {
				own := slices.Clone(s.environ)
				s.set(setting)
				s.restart()
				s.environ = own
				for range 8 {
					s.like(1)
					time.Sleep(30 * time.Second)
					s.ends(exitGood, "status")
				}
				s.like(1)
				s.says(exitGood, "export --wait", "cat,16")
			})
		})
	}
}
