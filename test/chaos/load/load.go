// Package load sends likes to the API at a steady rate over HTTP, as any client
// would, and logs the answers.
//
// Callers need not care about connections, pacing and retries. By default, each like has an
// idempotency key of its own. After a 503, a 429 or a lost connection, the like is sent again
// with that key, until it is acknowledged. So the counter must count exactly one like per key.
// judge.ReadAnswers reads the log.
package load

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Config configures a Load.
type Config struct {
	URL    string   // the URL of the API, without a path
	Videos []string // the first one gets the most likes
	// Zipf is the exponent, above 1, of the Zipf distribution of likes over the
	// videos. If it is 0, the first video gets half of all likes and the others
	// share the rest.
	Zipf float64
	Rate int // likes per second
	Seed uint64
	Log  string // name of the log of answers, which New creates

	Viewers int    // if it is not 0, half of the requests are intents of this many viewers
	Key     string // the server key for intents

	// Deadline is the API's deadline, if that is long. The Load then keeps its rate while answers take that long.
	Deadline time.Duration
}

// waiting returns the most likes that are sent within the deadline. It adds to the two bounds below.
func (c Config) waiting() int { return int(2 * float64(c.Rate) * c.Deadline.Seconds()) }

// maxInFlight is the largest number of likes that may wait for an answer. At this limit, new likes are delayed.
const maxInFlight = 512

// MaxConnections bounds the connections to the API.
const MaxConnections = 64

// maxBehind limits catching up. On a busy machine, Run may fall behind schedule. It makes up
// for a delay of at most maxBehind; after a longer delay, it sends fewer likes than the rate calls for.
const maxBehind = 100 * time.Millisecond

// requestTimeout is how long a Load waits for one answer. Config.Deadline adds to it.
const requestTimeout = 5 * time.Second

const (
	// minPause and maxPause bound the pause before a like is sent again. The pause
	// doubles each time. It is shortened by a random amount of up to half, so that
	// likes that failed together are not all repeated at the same moment.
	minPause = 50 * time.Millisecond
	maxPause = time.Second
	// giveUpAfter is how long a Load keeps trying to send one like or bad record. It is longer than any
	// outage in the tests, and shorter than the time for which a processor remembers a key.
	giveUpAfter = 2 * time.Minute
)

// Load sends likes and logs the answers.
type Load struct {
	cfg    Config
	client *http.Client
	giveUp time.Duration // normally giveUpAfter; a test sets a shorter time

	mu  sync.Mutex // guards log
	log *bufio.Writer

	file    *os.File
	name    uint64       // the prefix of all keys, so that no two Loads use the same key
	keys    atomic.Int64 // the number of keys used so far
	plain   atomic.Bool
	retries atomic.Int64
	failed  atomic.Int64
	counts  [len(answers)]atomic.Int64
	lastAck atomic.Int64 // milliseconds since the epoch
	silence atomic.Int64 // the longest time between two acknowledgements, in milliseconds
}

// answers holds the word that the log uses for each kind of answer.
var answers = [...]string{"acknowledged", "refused", "unknown", "bad", "intent"}

const (
	acknowledged = iota
	refused
	unknown
	bad
	intended
)

// New returns a Load and creates its log.
func New(cfg Config) (*Load, error) {
	f, err := os.Create(cfg.Log)
	if err != nil {
		return nil, fmt.Errorf("create log of answers: %w", err)
	}
	return &Load{
		cfg: cfg, file: f, log: bufio.NewWriter(f), name: rand.Uint64(), giveUp: giveUpAfter,
		client: &http.Client{
			Timeout: requestTimeout + cfg.Deadline,
			Transport: &http.Transport{
				MaxConnsPerHost: MaxConnections + cfg.waiting(), MaxIdleConnsPerHost: MaxConnections,
			},
		},
	}, nil
}

// Run sends likes until ctx is done, and returns once every like is answered
// or given up.
func (l *Load) Run(ctx context.Context) {
	random := rand.New(rand.NewPCG(l.cfg.Seed, 1))
	next := l.videos(random)
	every := time.Second / time.Duration(l.cfg.Rate)
	due := time.Now()
	timer := time.NewTimer(0)
	defer timer.Stop()
	room := make(chan struct{}, maxInFlight+l.cfg.waiting())
	var flying sync.WaitGroup
	defer flying.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		video := next()
		send := func() { l.write(l.like(video), video) }
		if l.cfg.Viewers > 0 && random.IntN(2) == 0 {
			in := l.randomIntent(random, video)
			send = func() { l.intend(in) }
		}
		select {
		case <-ctx.Done():
			return
		case room <- struct{}{}:
		}
		flying.Go(func() {
			send()
			<-room
		})
		if l.plain.Load() {
			flying.Go(func() { l.write(l.first(func() int { return l.try(video, "") }), video) })
		}
		due = due.Add(every)
		if late := time.Since(due); late > maxBehind {
			due = due.Add(late - maxBehind)
		}
		timer.Reset(time.Until(due))
	}
}

// videos returns a function that returns the video to like next.
func (l *Load) videos(random *rand.Rand) func() string {
	all := l.cfg.Videos
	if l.cfg.Zipf > 0 {
		law := rand.NewZipf(random, l.cfg.Zipf, 1, uint64(len(all)-1))
		return func() string { return all[law.Uint64()] }
	}
	return func() string {
		if random.IntN(2) > 0 {
			return all[0]
		}
		return all[1+random.IntN(len(all)-1)]
	}
}

// like sends one like until it is acknowledged, refused or given up, and returns
// the answer.
func (l *Load) like(video string) int {
	key := fmt.Sprintf("%016x-%d", l.name, l.keys.Add(1))
	return l.insist(func() int { return l.try(video, key) })
}

// first makes the first try of a request, and counts it if it fails.
func (l *Load) first(try func() int) int {
	answer := try()
	if answer == unknown || answer == refused {
		l.failed.Add(1)
	}
	return answer
}

// insist calls try until its answer is known, or it is time to give up.
func (l *Load) insist(try func() int) int {
	begun := time.Now()
	answer := l.first(try)
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		if answer != unknown || time.Since(begun) > l.giveUp {
			return answer
		}
		l.retries.Add(1)
		time.Sleep(pause/2 + rand.N(pause/2))
		answer = try()
	}
}

// try sends a like once.
func (l *Load) try(video, key string) int {
	req, err := http.NewRequest(http.MethodPost, l.cfg.URL+"/dev/videos/"+video+"/likes", strings.NewReader("{}"))
	if err != nil {
		return refused // the URL is malformed
	}
	req.Header.Set("Content-Type", "application/json")
	if key != "" {
		req.Header.Set("Idempotency-Key", `"`+key+`"`)
	}
	resp, err := l.client.Do(req)
	if err != nil {
		return unknown
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<16))
	switch {
	case resp.StatusCode == http.StatusOK && (err != nil || !strings.Contains(string(body), video)):
		return unknown // the answer does not name this video, so the API may have stored a like for another one
	case resp.StatusCode == http.StatusOK:
		l.acknowledge(time.Now())
		return acknowledged
	case resp.StatusCode >= 400 && resp.StatusCode < 500 && resp.StatusCode != http.StatusTooManyRequests:
		return refused
	}
	return unknown
}

// acknowledge notes that a like was acknowledged.
func (l *Load) acknowledge(now time.Time) {
	last := l.lastAck.Swap(now.UnixMilli())
	if last == 0 {
		return
	}
	for silence := now.UnixMilli() - last; ; {
		longest := l.silence.Load()
		if silence <= longest || l.silence.CompareAndSwap(longest, silence) {
			return
		}
	}
}

func (l *Load) write(answer int, what string) {
	l.counts[answer].Add(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	fmt.Fprintln(l.log, time.Now().UnixMilli(), answers[answer], what)
}

// LastAcknowledged returns when a like was last acknowledged.
func (l *Load) LastAcknowledged() time.Time { return time.UnixMilli(l.lastAck.Load()) }

// SetPlain sets whether likes without a key are sent too, which doubles the rate. Each is sent only once.
func (l *Load) SetPlain(on bool) { l.plain.Store(on) }

// Failed returns the number of likes and intents whose first try was not acknowledged.
func (l *Load) Failed() int64 { return l.failed.Load() }

// Unanswered returns the number of likes that were given up.
func (l *Load) Unanswered() int64 { return l.counts[unknown].Load() }

// String reports how many answers of each kind have come so far, the number of retries, and the longest
// time without an acknowledgement.
func (l *Load) String() string {
	var s []string
	for i := range answers {
		s = append(s, fmt.Sprint(l.counts[i].Load(), " ", answers[i]))
	}
	silence := time.Duration(l.silence.Load()) * time.Millisecond
	s = append(s, fmt.Sprint(l.retries.Load(), " retries"),
		fmt.Sprint("at most ", silence, " between acknowledgements"))
	return strings.Join(s, ", ")
}

// Close completes the log. Call it after Run has returned.
func (l *Load) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return errors.Join(l.log.Flush(), l.file.Close())
}
