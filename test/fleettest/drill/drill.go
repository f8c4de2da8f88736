// Package drill takes a long-running program through outages of Kafka, under fake time. The program must report an
// outage for as long as it lasts, be quiet otherwise, catch up exactly, and stop promptly.
//
// The TestMain of a package that runs a drill calls faketime.Main.
package drill

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/testing/outage"
	"distributed-counter/internal/testing/race"
)

// Program is a program in a drill.
type Program struct {
	// Run runs it until ctx ends. It is called again for a restart.
	Run func(ctx context.Context) error
	// Like gives it the nth like, which is the only one of [Video](n).
	Like func(n int)
	// Counted returns the video of each like in its output.
	Counted func() []string
	// Signs returns the signs by which it reports an outage, and whether each is on.
	Signs func() map[string]bool
}

// Video returns the video of the nth like.
func Video(n int) string { return fmt.Sprintf("video-%03d", n) }

const (
	short = 8 * time.Second
	// long outlasts all timeouts and retries of Kafka's client.
	long = 3 * time.Minute
	// noticeWithin includes the minute of lag that an alert may need.
	noticeWithin  = 90 * time.Second
	recoverWithin = time.Minute
	lookEvery     = 5 * time.Second
)

// place is where an outage is.
type place string

const (
	everywhere   place = "everywhere"
	firstBroker  place = "first broker" // one of the two also coordinates the program's group
	secondBroker place = "second broker"
	onlySeed     place = "spare seed" // which must not matter
)

// Run runs a subtest for each kind and place of an outage, on the program that prepare returns.
func Run(t *testing.T, prepare func(*Site) Program) {
	race.SkipSlow(t)
	for _, kind := range outage.Kinds {
		for _, at := range []place{everywhere, firstBroker, secondBroker, onlySeed} {
			t.Run(fmt.Sprintf("%s/%s", kind, at), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					d := &drill{Site: newSite(t), kind: kind, place: at}
					d.program = prepare(d.Site)
					d.run()
				})
			})
		}
	}
}

type drill struct {
	*Site
	kind    outage.Kind
	place   place
	program Program
	stop    func()
	liked   []string
}

func (d *drill) run() {
	d.begin()
	d.start()
	d.stopsAfter(2 * short)
	d.begin()
	d.start()
	d.outlasts(noticeWithin + 2*lookEvery)
	d.begin()
	d.outlasts(short)
	if d.place != onlySeed { // without that seed, the program has already worked for two minutes
		d.begin()
		d.outlasts(long)
	}

	d.begin()
	d.stopsAfter(0)
	d.start()
	d.recovers()
	d.begin()
	d.stopsAfter(2 * short)
}

func (d *drill) begin() {
	d.Log.Info("drill: an outage begins")
	addrs := d.Kafka.ListenAddrs()
	hit := map[place][]string{firstBroker: addrs[:1], secondBroker: addrs[1:], onlySeed: {spareSeed}}
	d.network.Begin(d.kind, hit[d.place]...)
}

func (d *drill) end() {
	d.Log.Info("drill: the outage ends")
	d.network.End()
}

func (d *drill) start() {
	d.Health = new(admin.Health)
	d.Metrics = prometheus.NewRegistry()
	ctx, cancel := context.WithCancel(d.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := d.program.Run(ctx); err != nil || ctx.Err() == nil {
			d.Errorf("the program has ended with error %v; before it was stopped: %t", err, ctx.Err() == nil)
		}
	})
	d.stop = func() {
		cancel()
		running.Wait()
	}
	d.Cleanup(d.stop)
	synctest.Wait()
}

// like sends a like to each partition.
func (d *drill) like() {
	for range Partitions {
		n := len(d.liked)
		d.program.Like(n)
		d.liked = append(d.liked, Video(n))
	}
}

// outlasts lets the outage that has begun last for a time. Likes are rare, so that the program is also idle.
func (d *drill) outlasts(length time.Duration) {
	d.Helper()
	for passed := time.Duration(0); passed < length; passed += lookEvery {
		if passed%time.Minute == 0 {
			d.like()
		}
		time.Sleep(min(lookEvery, length-passed))
		if passed >= noticeWithin {
			d.Must(d.checkSigns(d.place != onlySeed))
		}
	}
	if d.place == onlySeed {
		d.recovers()
		d.end()
		return
	}
	d.end()
	d.recovers()
}

// recovers waits until the program is quiet and has caught up, and checks that it stays so.
func (d *drill) recovers() {
	d.Helper()
	d.like()
	for passed := time.Duration(0); passed < recoverWithin; passed += lookEvery {
		time.Sleep(lookEvery)
		if d.checkSigns(false) == nil && d.checkCounts() == nil {
			break
		}
	}
	for range 3 {
		time.Sleep(lookEvery)
		d.Must(d.checkSigns(false))
	}
	d.Must(d.checkCounts())
}

func (d *drill) checkSigns(want bool) error {
	for name, on := range d.program.Signs() {
		if on != want {
			return fmt.Errorf("at %s, the sign %q is on: %t, want %t; health: %+v",
				time.Now().Format(time.TimeOnly), name, on, want, d.Health.Report())
		}
	}
	return nil
}

func (d *drill) checkCounts() error {
	if got := slices.Sorted(slices.Values(d.program.Counted())); !slices.Equal(got, d.liked) {
		return fmt.Errorf("the output has %q, want each of %d videos once", got, len(d.liked))
	}
	return nil
}

// stopsAfter stops the program when the outage that has begun has lasted for a time.
func (d *drill) stopsAfter(length time.Duration) {
	d.Helper()
	time.Sleep(length)
	began := time.Now()
	d.stop()
	if took, limit := time.Since(began), d.stopWithin(length); took > limit {
		d.Errorf("%v into the outage, the program took %v to stop, want at most %v", length, took, limit)
	}
	d.end()
}

func (d *drill) stopWithin(length time.Duration) time.Duration {
	switch {
	case d.place != everywhere: // a member waits for its coordinator, since another broker may take that role over
		return 10 * time.Second
	case d.kind == outage.Silent || d.kind == outage.Frozen: // the brokers might only be slow
		return 4 * time.Second
	case length == 0: // one broken connection is no outage yet
		return 1500 * time.Millisecond
	}
	return 200 * time.Millisecond
}
