package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// A row that waits for a pane takes the worst one, with which a ten-minute window ends. It begins paneLead before that
// end, and the pane is due five seconds after it.
const (
	longestWindow = 10 * time.Minute
	paneLead      = 10 * time.Second
	paneSpan      = 30 * time.Second
	loadLead      = time.Minute               // the rate is sent for the whole pane
	sweepLead     = loadLead + 20*time.Second // before that, every video gets a like
)

// nextWindowEnd returns the end of the first ten-minute window for which there is enough time.
func nextWindowEnd(now time.Time) time.Time {
	return now.Add(sweepLead).Truncate(longestWindow).Add(longestWindow)
}

// fillWindow waits until the last pane of a window begins. By then, all videos are in the window, as they would be
// after ten minutes at a high rate.
func (t *trial) fillWindow(ctx context.Context, end time.Time) error {
	fmt.Printf("  waiting for the ten-minute window that ends in %v\n", time.Until(end).Round(time.Second))
	t.sender.send(ctx, baseRate, end.Add(-sweepLead))
	t.sender.sweep(ctx)
	t.sender.send(ctx, baseRate, end.Add(-loadLead))
	return context.Cause(ctx)
}

// Other rows avoid this part of each minute, so that chance does not decide which points of a curve include a pane.
const (
	publishingFrom  = 5 * time.Second
	publishingUntil = 10 * time.Second
)

// betweenPanes returns the first instant from now on after which no pane is published for the given time.
// If no gap is that long, it returns now.
func betweenPanes(now time.Time, span time.Duration) time.Time {
	const gap = time.Minute - publishingUntil + publishingFrom
	gapBegan := now.Add(-publishingUntil).Truncate(time.Minute).Add(publishingUntil)
	if span > gap || now.Sub(gapBegan)+span <= gap {
		return now
	}
	return gapBegan.Add(time.Minute)
}

// mostNarrow is the greatest number of partitions whose rows avoid a pane. In a wider fleet, the tasks that publish
// crowd the brokers, so a row without them would flatter it.
const mostNarrow = 12

// wideLead is for how long a wide fleet's pane gets likes. It is fixed, so that all rows publish panes of equal size,
// and short enough for a row to begin in the minute in which the one before it has ended.
const wideLead = 40 * time.Second

// nextPaneEnd returns the first end of a minute that leaves time for the load, and with which no longer window ends.
func nextPaneEnd(now time.Time) time.Time {
	end := now.Add(wideLead).Truncate(time.Minute).Add(time.Minute)
	if end.Truncate(5 * time.Minute).Equal(end) {
		return end.Add(time.Minute)
	}
	return end
}

// reading holds a trial's counters at one instant.
type reading struct {
	at                                 time.Time
	stored, running, finals, alarms    int64
	stale                              bool
	contestant, broker, gateway, bench time.Duration // CPU time
}

// readAt waits for an instant, or for the trial's failure, and reads the counters.
func (t *trial) readAt(ctx context.Context, at time.Time) reading {
	wait.Sleep(ctx, time.Until(at))
	return reading{
		at: time.Now(), stored: t.sender.stored.Load(), running: t.running.Load(), finals: t.finals.Load(),
		alarms: t.audience.alarms.Load(), stale: t.audience.stale.Load(),
		contestant: program.CPU(t.pid), broker: t.o.BrokerCPU(),
		gateway: program.CPU(t.gatewayPID), bench: program.CPU(os.Getpid()),
	}
}

// measure measures one rate, checks the totals, and prints the row.
func (t *trial) measure(ctx context.Context, rate int, awaitPane bool) (row, error) {
	switch {
	case t.series.turn:
		return t.measureTurn(ctx, rate)
	case t.series.throttle:
		return t.measureThrottled(ctx, rate)
	case awaitPane:
	case t.series.partitions > mostNarrow:
		end := nextPaneEnd(time.Now())
		wait.Sleep(ctx, time.Until(end.Add(-wideLead)))
		t.sender.send(ctx, rate, end.Add(-t.o.settle))
	default: // Kafka Streams publishes only while likes arrive
		t.sender.send(ctx, min(rate, baseRate), betweenPanes(time.Now(), t.o.settle+t.o.span))
	}
	from := time.Now().Add(t.o.settle)
	span := t.o.span
	if awaitPane {
		end := nextWindowEnd(time.Now())
		if err := t.fillWindow(ctx, end); err != nil {
			return row{}, err
		}
		from, span = end.Add(-paneLead), max(span, paneSpan)
		fmt.Printf("  sending %d likes/s across the window's end\n", rate)
	}
	to := from.Add(span)
	var working sync.WaitGroup
	// The load goes on a little longer, so that the last likes cannot be in time only because it has ended.
	working.Go(func() {
		t.sender.send(ctx, rate, to.Add(inTimeMS*time.Millisecond))
		// The history must catch up under load. If the totals are stale too, the rate is too high anyway.
		for t.history.lags() && !t.audience.stale.Load() && time.Since(from) < longestWindow && ctx.Err() == nil {
			t.sender.send(ctx, rate, time.Now().Add(time.Second))
		}
	})
	first := t.readAt(ctx, from)
	t.history.worst.Store(0)
	working.Go(func() { t.profile(ctx, t.processor, span, fmt.Sprintf("-%d.pprof", rate)) })
	working.Go(func() { t.profile(ctx, t.gateway, span, fmt.Sprintf("-%d-gateway.pprof", rate)) })
	last := t.readAt(ctx, to)
	working.Wait()
	if err := t.drain(ctx); err != nil {
		return row{}, fmt.Errorf("at %d likes/s: %w", rate, err)
	}
	r := t.between(first, last)
	r.Rate = rate
	r.AwaitedPane = awaitPane
	if r.All.Timed == 0 || r.Sent == 0 {
		return row{}, fmt.Errorf("at %d likes/s: the broker took no like in %v; raise -for", rate, span)
	}
	fmt.Println(r)
	return r, program.ForgetPeak(t.pid)
}

// profile saves a CPU profile of a program, if that runs and the flags ask for one.
func (t *trial) profile(ctx context.Context, p *program.Program, span time.Duration, suffix string) {
	if !t.o.profile || p == nil {
		return
	}
	if err := p.Profile(ctx, span, t.file(suffix)); err != nil {
		t.fail(err)
	}
}

// between returns the results of the period between two readings.
func (t *trial) between(first, last reading) row {
	seconds := last.at.Sub(first.at).Seconds()
	percent := func(cpu time.Duration) float64 { return 100 * cpu.Seconds() / seconds }
	r := row{
		Who:        t.series.who,
		Partitions: t.series.partitions,
		Sent:       float64(last.stored-first.stored) / seconds,
		All:        t.ledger.delay(first.at, last.at, anyVideo),
		Busy:       t.ledger.delay(first.at, last.at, isBusy),
		Quiet:      t.ledger.delay(first.at, last.at, isQuiet),
		CPU:        percent(last.contestant - first.contestant),
		BrokerCPU:  percent(last.broker - first.broker),
		BenchCPU:   percent(last.bench - first.bench),
		PeakMiB:    program.Peak(t.pid) >> 20,
		Running:    float64(last.running-first.running) / seconds,
		Finals:     last.finals - first.finals,
	}
	if t.series.clients > 0 {
		r.Gateway = &gatewayRow{
			Clients:    t.series.clients,
			All:        t.audience.ledger.delay(first.at, last.at, anyVideo),
			Busy:       t.audience.ledger.delay(first.at, last.at, isBusy),
			Quiet:      t.audience.ledger.delay(first.at, last.at, isQuiet),
			CPU:        percent(last.gateway - first.gateway),
			PeakMiB:    program.Peak(t.gatewayPID) >> 20,
			HistoryLag: time.Duration(t.history.worst.Load()).Seconds(),
			WasStale:   first.stale || t.audience.alarms.Load() > first.alarms,
		}
	}
	return r
}
