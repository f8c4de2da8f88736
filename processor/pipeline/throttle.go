package pipeline

import (
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"
)

// throttle finds out from the brokers' answers whether a quota slows this
// process down. It is installed as a hook in all Kafka clients.
type throttle struct {
	seconds prometheus.Counter

	mu           sync.Mutex // guards the fields below
	until        time.Time  // when the last pause ends
	before, last pauses     // the pauses in the previous throttleWindow, and in the current one
}

// pauses holds the pauses that began in the same throttleWindow.
type pauses struct {
	since time.Time
	total time.Duration // the time spent in pauses; where pauses overlap, the time is added only once
}

// Brokers enforce a quota by making clients pause. The quota counts as a hold-up if the pauses in the current and the
// previous throttleWindow add up to at least throttleMatters. A client that is only a little above its quota is paused
// often, but so briefly that the sum stays below that limit. A hold-up ends at the latest when a whole throttleWindow
// has passed without a pause.
const (
	throttleWindow  = 30 * time.Second
	throttleMatters = 5 * time.Second
)

// OnBrokerThrottle implements [kgo.HookBrokerThrottle]. A broker may ask for a pause of hours
// if a large batch far exceeds the quota. But a producer waits only for commitTimeout, and then
// begins again with a new connection. A pause is therefore recorded as lasting at most commitTimeout.
func (h *throttle) OnBrokerThrottle(_ kgo.BrokerMetadata, pause time.Duration, _ bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if now.Sub(h.until) > throttleWindow {
		h.before, h.last = pauses{since: now}, pauses{since: now}
	} else if now.Sub(h.last.since) > throttleWindow {
		h.before, h.last = h.last, pauses{since: now}
	}
	from, until := now, now.Add(min(pause, commitTimeout))
	if h.until.After(now) {
		from = h.until
	}
	if longer := until.Sub(from); longer > 0 {
		h.last.total += longer
		h.until = until
		h.seconds.Add(longer.Seconds())
	}
}

// holdUp returns the hold-up that a quota causes. It returns false if no quota holds up the tasks.
func (h *throttle) holdUp() (holdUp, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	total := h.before.total + h.last.total
	if time.Since(h.until) > throttleWindow || total < throttleMatters {
		return holdUp{}, false
	}
	return holdUp{causeThrottle, fmt.Sprintf("Kafka has throttled this process for %v in total since %s: raise the quota of its user or client ids",
		total.Round(time.Second), h.before.since.UTC().Format(time.DateTime))}, true
}

// causeOf returns the hold-up that has caused an error of a task. A request that was held
// back by a quota fails with a timeout, which does not name the quota. So while a quota
// holds up the tasks, causeOf attributes each error without a known cause to the quota.
func (h *throttle) causeOf(err error) holdUp {
	found := holdUpOf(err)
	if found.cause == causeOther {
		if throttled, ok := h.holdUp(); ok {
			return throttled
		}
	}
	return found
}
