package simulation_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"time"
)

// keyedLike is a like with an idempotency key, and what the client that sends it knows.
type keyedLike struct {
	video       string
	n           int64     // 1, or −1 for a like taken back
	answered    bool      // whether the client got a 200
	first, last time.Time // when the first attempt began, and the last one ended
}

// insistFor bounds how long a client sends a like again. It is well within the
// time for which keys are remembered.
const insistFor = 5 * time.Minute

// insist sends a like with a key again and again, until the client gets a 200.
// The argument lost is how many 200 responses get lost before one reaches the client.
func (c *crowd) insist(video string, n int64, lost int) {
	c.mu.Lock()
	l := &keyedLike{video: video, n: n, first: time.Now()}
	c.keyed = append(c.keyed, l)
	key := "viewer " + strconv.Itoa(len(c.keyed))
	c.mu.Unlock()
	for wait := 50 * time.Millisecond; time.Since(l.first) < insistFor; wait = min(2*wait, 3*time.Second) {
		method := http.MethodPost
		if n < 0 {
			method = http.MethodDelete
		}
		r := httptest.NewRequest(method, "/dev/videos/"+url.PathEscape(video)+"/likes", nil)
		r.Header.Set("Idempotency-Key", strconv.Quote(key))
		answer := httptest.NewRecorder()
		c.api.ServeHTTP(answer, r)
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
			c.w.addViolation("a like of %q with a key was answered %d: %s", video, answer.Code, answer.Body)
			return
		}
		time.Sleep(wait)
	}
}

// staleMetadata is how long a producer may go without noticing a new partition.
const staleMetadata = 15 * time.Second

// addKeyed adds each like with a key to the map acked if it was answered 200, and to the
// map unknown otherwise. However often a like was sent, it counts at most once. But if
// the ingestion topic got another partition, or lost records, while the like was
// sent, its key may be forgotten. Then the like may count twice, so it is added to the map
// unknown once more. The caller holds mu.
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

// forgetKeys notes that from now on, the records of all earlier likes with keys may be
// missing.
func (c *crowd) forgetKeys() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.grown = append(c.grown, time.Now())
	c.w.forgot = true
}
