package simulation

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/window"
)

// Only records make idempotency keys expire. So a retry has the same fate whether the task keeps running, is taken
// over, or rebuilds its position from the repartition topic, which has only a watermark that follows the clock.
func TestRetryAfterSilenceHasOneFate(t *testing.T) {
	t.Parallel()
	race.SkipSlow(t)
	kill := func(w *world) { w.hosts[0].kill(restart{store: keepStores}) }
	rebuild := func(w *world) {
		kill(w)
		request := &kgo.Record{Topic: w.topics.Positions, Key: []byte(window.ResumeKey)}
		if err := w.crowd.plain.ProduceSync(context.Background(), request).FirstErr(); err != nil {
			w.addViolation("ask for a rebuild: %v", err)
		}
	}
	nothing := func(*world) {}
	for name, s := range map[string]lateRetry{
		"no fault":                         {before: nothing, after: nothing},
		"takeover before the retry":        {before: kill, after: nothing},
		"rebuild before the retry":         {before: rebuild, after: nothing},
		"rebuild after the retry":          {before: nothing, after: rebuild},
		"expired key":                      {before: nothing, after: nothing, expired: true},
		"expired key, and then a takeover": {before: kill, after: nothing, expired: true},
		"expired key, and then a rebuild":  {before: rebuild, after: nothing, expired: true},
	} {
		t.Run(name, func(t *testing.T) { synctest.Test(t, s.run) })
	}
}

// lateRetry is the story of a like that is sent again long after the window for its key, in a wide fleet.
type lateRetry struct {
	before, after func(*world) // what happens before and after the retry
	expired       bool         // a like without a key has ended the window, so the retry counts
}

func (s lateRetry) run(t *testing.T) {
	p := quiet()
	p.widen()
	w := newWorld(p)
	w.cfg.Keys.Window = 2 * time.Second
	verdict := story{script: s.script}.judge(w)
	want := uint64(1)
	if s.expired {
		want = 2
		verdict = w.violations // the judge assumes that no key expires
	}
	if len(verdict) > 0 {
		t.Error(verdict)
	}
	var got uint64
	for win, c := range w.finals {
		if win.video == "cat" && win.panes == 1 {
			got += c.likes
		}
	}
	if got != want {
		t.Errorf("the like counts %d times, want %d", got, want)
	}
}

func (s lateRetry) script(w *world) {
	send := func() {
		key := kgo.RecordHeader{Key: "idempotency-key", Value: []byte("k")}
		if err := w.crowd.produce(&kgo.Record{Value: []byte("cat"), Headers: []kgo.RecordHeader{key}}); err != nil {
			w.addViolation("send a like: %v", err)
		}
	}
	w.start(1)
	send()
	w.crowd.account("cat", 1, true)
	if s.expired {
		w.until(8 * time.Second)
		w.crowd.post("dog")
	}
	w.until(24 * time.Second) // the watermark has ended two panes
	s.before(w)
	send()
	time.Sleep(time.Second)
	s.after(w)
	w.start(1)
}
