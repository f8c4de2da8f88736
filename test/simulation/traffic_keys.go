package simulation

import (
	"cmp"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"time"
)

// keyedLike is a like with an idempotency key, as seen by the client that sends it.
type keyedLike struct {
	video       string
	n           int64     // 1, or −1 for a like taken back
	answered    bool      // whether the client got a 200
	first, last time.Time // when the first attempt began, and when the last attempt ended
}

// insistFor returns how long a client keeps retrying a like. This time is well within the
// time for which processors remember idempotency keys, and can read them again.
func (p *plan) insistFor() time.Duration { return cmp.Or(p.retention/2, 5*time.Minute) }

// insist sends a like with a key again and again, until the client gets a 200.
// The last argument is the number of 200 responses that get lost before one reaches the client.
func (c *crowd) insist(video string, n int64, lost int) {
	c.mu.Lock()
	l := &keyedLike{video: video, n: n, first: time.Now()}
	c.keyed = append(c.keyed, l)
	key := "viewer " + strconv.Itoa(len(c.keyed))
	c.mu.Unlock()
	method := http.MethodPost
	if n < 0 {
		method = http.MethodDelete
	}
	r := httptest.NewRequest(method, "/dev/videos/"+url.PathEscape(video)+"/likes", nil)
	r.Header.Set("Idempotency-Key", strconv.Quote(key))
	for wait := 50 * time.Millisecond; time.Since(l.first) < c.w.plan.insistFor(); wait = min(2*wait, 3*time.Second) {
		answer := httptest.NewRecorder()
		c.api.ServeHTTP(answer, r.Clone(r.Context()))
		c.mu.Lock()
		c.last, l.last = time.Now(), time.Now()
		c.w.counters.add("likes sent with a key")
		c.mu.Unlock()
		switch answer.Code {
		case http.StatusOK:
			c.mu.Lock()
			l.answered = true
			c.mu.Unlock()
			if lost--; lost < 0 {
				return
			}
		case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		default:
			c.w.addViolation("a like of %q with a key got the status %d: %s", video, answer.Code, answer.Body)
			return
		}
		time.Sleep(wait)
	}
}

// staleMetadata is how long a producer may go without noticing a new partition.
const staleMetadata = 15 * time.Second

// addKeyed adds each like that has a key to one of the two maps. It uses the first map if the API
// answered the like with 200, and the second map if the like's outcome is unknown. A like is normally
// added only once, because it counts at most once, however often it was sent. But processors may
// forget the key if the ingestion topic gained a partition or lost records while the like was being
// sent. Each such event may make the like count one more time, so addKeyed also adds the like to the
// second map once per event. The caller holds mu.
func (c *crowd) addKeyed(acked, unknown map[string]likesSent) {
	add := func(to map[string]likesSent, l *keyedLike) {
		sent := to[l.video]
		if l.n < 0 {
			sent.unlikes++
		} else {
			sent.likes++
		}
		to[l.video] = sent
	}
	for _, l := range c.keyed {
		if l.answered {
			add(acked, l)
		} else {
			add(unknown, l)
		}
		for _, at := range c.grown {
			if at.After(l.first.Add(-staleMetadata)) && at.Before(l.last) {
				add(unknown, l)
			}
		}
	}
}

// forgetKeys notes that Kafka may have lost the records of the likes sent so far. Processors
// may therefore no longer know the idempotency keys of those likes.
func (c *crowd) forgetKeys() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.grown = append(c.grown, time.Now())
	c.w.forgot = true
}
