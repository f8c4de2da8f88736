package pipeline

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A quota is reported as a hold-up if it delays every request, but not if it has delayed only one request.
func TestThrottlingIsAHoldUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := throttle{seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
		look := func(want string) {
			t.Helper()
			found, held := h.holdUp()
			if held != (found.cause == "throttled") {
				t.Errorf("held up: %v, but the cause is %q", held, found.cause)
			}
			if !strings.HasPrefix(found.text, want) || (found.text == "") != (want == "") {
				t.Errorf("got the text %q, want %q", found.text, want)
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
		h := throttle{seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
		for _, tt := range []struct {
			pause time.Duration // in each second
			held  bool
		}{{50 * time.Millisecond, false}, {500 * time.Millisecond, true}, {50 * time.Millisecond, false}} {
			for range 1000 {
				h.OnBrokerThrottle(kgo.BrokerMetadata{}, tt.pause, true)
				time.Sleep(time.Second)
			}
			if found, held := h.holdUp(); held != tt.held {
				t.Errorf("with a pause of %v in each second, holdUp reports %v, want %v; its text is %q",
					tt.pause, held, tt.held, found.text)
			}
		}
	})
}

// Pauses of several connections at the same time are not added up. A pause that is longer than commitTimeout is
// recorded as commitTimeout, because no producer waits longer than that.
func TestThrottlingIsMeasuredOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := throttle{seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
		for range 5 {
			h.OnBrokerThrottle(kgo.BrokerMetadata{}, time.Hour, true)
		}
		if found, _ := h.holdUp(); !strings.Contains(found.text, "for 10s in total") {
			t.Errorf("the hold-up's text is %q, want it to report pauses of %v in total", found.text, commitTimeout)
		}
		time.Sleep(commitTimeout + throttleWindow + time.Second)
		if found, held := h.holdUp(); held {
			t.Errorf("a hold-up is still reported long after the last pause: %v", found)
		}
	})
}

// A transaction that a quota has held back ends with a timeout, and the quota is
// reported as the cause. An error with a known cause, such as a missing permission,
// is not blamed on the quota.
func TestThrottlingExplainsTimeouts(t *testing.T) {
	h := throttle{seconds: prometheus.NewCounter(prometheus.CounterOpts{Name: "x"})}
	timeout := fmt.Errorf("write transaction: %w: %w", errNotCommitted, context.DeadlineExceeded)
	if found := h.causeOf(timeout); found.cause != causeOther {
		t.Errorf("without a quota, the cause of a timeout is %q, want %q", found.cause, causeOther)
	}
	h.OnBrokerThrottle(kgo.BrokerMetadata{}, time.Hour, true)
	if found := h.causeOf(timeout); found.cause != causeThrottle || !strings.Contains(found.text, "quota") {
		t.Errorf("with a quota, the cause of a timeout is %q, with the text %q; want %q, and a text about the quota",
			found.cause, found.text, causeThrottle)
	}
	if found := h.causeOf(kerr.TopicAuthorizationFailed); found.cause != causePermission {
		t.Errorf("the cause of a missing permission is %q, want %q", found.cause, causePermission)
	}
}
