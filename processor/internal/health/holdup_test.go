package health

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// If Kafka's answer lacks the last stable offset, the processor still remembers how long a transaction has been
// open.
func TestOpenTransactionOutlastsAMissingAnswer(t *testing.T) {
	at := func(offset int64) kadm.ListedOffsets {
		return kadm.ListedOffsets{"sums": {0: {Topic: "sums", Offset: offset}}}
	}
	var h HoldUps
	first := time.Now().Add(time.Hour) // in the future, so that update asks no broker for the owner
	for i, stable := range []kadm.ListedOffsets{at(5), nil, at(5)} {
		h.Update(t.Context(), nil, &OffsetSnapshot{Time: first.Add(time.Duration(i) * time.Second), Ends: at(9), Stable: stable})
	}
	if since := h.open[TopicPartition{"sums", 0}].since; !since.Equal(first) {
		t.Errorf("the transaction is open since %v, want %v", since, first)
	}
}

// A warning about one cause does not keep another cause out of the log.
func TestEachCauseIsLogged(t *testing.T) {
	var r Reminders
	if !r.Due(CauseOther) || !r.Due(CauseTransaction) {
		t.Error("a new cause is not logged")
	}
	if r.Due(CauseOther) || r.Due(CauseTransaction) {
		t.Error("a cause is logged twice")
	}
}

// A quota is reported as a hold-up if it delays every request, but not if it has delayed only one request.
func TestThrottlingIsAHoldUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := Throttle{Seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
		look := func(want string) {
			t.Helper()
			found, held := h.HoldUp()
			if held != (found.Cause == "throttled") {
				t.Errorf("held up: %v, but the cause is %q", held, found.Cause)
			}
			if !strings.HasPrefix(found.Text, want) || (found.Text == "") != (want == "") {
				t.Errorf("got the text %q, want %q", found.Text, want)
			}
		}
		h.OnBrokerThrottle(kgo.BrokerMetadata{}, time.Second, true)
		look("")
		for range 9 {
			time.Sleep(2 * time.Second)
			h.OnBrokerThrottle(kgo.BrokerMetadata{}, time.Second, true)
		}
		look("Kafka has throttled this process for 10s in total since 2000-01-01 00:00:00")
		time.Sleep(throttleWindow + 2*time.Second)
		look("")
	})
}

// A process that is always a little above its quota is paused often and briefly. Brief
// pauses hold nothing up, no matter how long they keep occurring. The quota is reported only
// while the pauses are long.
func TestBriefPausesAreNoHoldUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := Throttle{Seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
		for _, tt := range []struct {
			pause time.Duration // in each second
			held  bool
		}{{50 * time.Millisecond, false}, {500 * time.Millisecond, true}, {50 * time.Millisecond, false}} {
			for range 1000 {
				h.OnBrokerThrottle(kgo.BrokerMetadata{}, tt.pause, true)
				time.Sleep(time.Second)
			}
			if found, held := h.HoldUp(); held != tt.held {
				t.Errorf("with a pause of %v in each second, holdUp reports %v, want %v; its text is %q",
					tt.pause, held, tt.held, found.Text)
			}
		}
	})
}

// Pauses of several connections at the same time are not added up. A pause that is longer than CommitTimeout is
// recorded as CommitTimeout, because no producer waits longer than that.
func TestThrottlingIsMeasuredOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := Throttle{Seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
		for range 5 {
			h.OnBrokerThrottle(kgo.BrokerMetadata{}, time.Hour, true)
		}
		if found, _ := h.HoldUp(); !strings.Contains(found.Text, "for 10s in total") {
			t.Errorf("the hold-up's text is %q, want it to report pauses of %v in total", found.Text, CommitTimeout)
		}
		time.Sleep(CommitTimeout + throttleWindow + time.Second)
		if found, held := h.HoldUp(); held {
			t.Errorf("a hold-up is still reported long after the last pause: %v", found)
		}
	})
}

// A transaction that a quota has held back ends with a timeout, and the quota is
// reported as the cause. An error with a known cause, such as a missing permission,
// is not blamed on the quota.
func TestThrottlingExplainsTimeouts(t *testing.T) {
	h := Throttle{Seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
	timeout := fmt.Errorf("write transaction: %w", context.DeadlineExceeded)
	if found := h.CauseOf(timeout); found.Cause != CauseOther {
		t.Errorf("without a quota, the cause of a timeout is %q, want %q", found.Cause, CauseOther)
	}
	h.OnBrokerThrottle(kgo.BrokerMetadata{}, time.Hour, true)
	if found := h.CauseOf(timeout); found.Cause != causeThrottle || !strings.Contains(found.Text, "quota") {
		t.Errorf("with a quota, the cause of a timeout is %q, with the text %q; want %q, and a text about the quota",
			found.Cause, found.Text, causeThrottle)
	}
	if found := h.CauseOf(kerr.TopicAuthorizationFailed); found.Cause != causePermission {
		t.Errorf("the cause of a missing permission is %q, want %q", found.Cause, causePermission)
	}
}
