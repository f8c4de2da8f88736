package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// result holds the measurements of one run of one contestant, or the medians of several runs.
// A row is a final count that the contestant has published.
type result struct {
	who       string
	likes     int
	ready     time.Duration // from start to ready
	took      time.Duration // from ready to the last row
	cpu       time.Duration // the contestant's CPU time from ready to the last row; for "ceiling", from its start
	brokerCPU time.Duration // the broker's CPU time over the period that the field cpu covers
	rss       int64         // peak resident memory, bytes
	spread    string
	// secondHalf is the time in which a JVM counted the second half of the likes, without closing the last windows.
	secondHalf time.Duration
}

func (r result) rate() float64 { return float64(r.likes) / r.took.Seconds() }

// warmRate leaves out the first half of a JVM's run, in which it is still compiling. For others it is the whole rate.
func (r result) warmRate() float64 {
	if r.secondHalf == 0 {
		return r.rate()
	}
	return float64(r.likes/2) / r.secondHalf.Seconds()
}

// values returns the measured quantities, for program.PrintLine.
func (r result) values() []program.Value {
	million := float64(r.likes) / 1e6
	return []program.Value{
		{N: r.rate(), Unit: "likes/s"},
		{N: r.cpu.Seconds() / million, Unit: "cpu-s/M-likes"},
		{N: r.brokerCPU.Seconds() / million, Unit: "broker-cpu-s/M-likes"},
		{N: float64(r.rss >> 20), Unit: "peak-MB"},
	}
}

const header = "contestant                 likes/s   CPU s per million   broker CPU   peak MB   seconds to count (to start)"

func (r result) String() string {
	million := float64(r.likes) / 1e6
	if r.secondHalf > 0 {
		r.spread += fmt.Sprintf(" second half: %.0f likes/s", r.warmRate())
	}
	return fmt.Sprintf("%-23s %10.0f   %17.2f   %10.2f   %7d   %.2f (%.2f) %s",
		r.who, r.rate(), r.cpu.Seconds()/million, r.brokerCPU.Seconds()/million, r.rss>>20,
		r.took.Seconds(), r.ready.Seconds(), r.spread)
}

func median(rs []result) result {
	by := func(f func(result) int64) int64 {
		v := make([]int64, len(rs))
		for i, r := range rs {
			v[i] = f(r)
		}
		slices.Sort(v)
		return v[len(v)/2]
	}
	m := result{who: rs[0].who, likes: rs[0].likes}
	m.ready = time.Duration(by(func(r result) int64 { return int64(r.ready) }))
	m.took = time.Duration(by(func(r result) int64 { return int64(r.took) }))
	m.cpu = time.Duration(by(func(r result) int64 { return int64(r.cpu) }))
	m.brokerCPU = time.Duration(by(func(r result) int64 { return int64(r.brokerCPU) }))
	m.secondHalf = time.Duration(by(func(r result) int64 { return int64(r.secondHalf) }))
	m.rss = by(func(r result) int64 { return r.rss })
	took := func(r result) int64 { return int64(r.took) }
	lo, hi := slices.MinFunc(rs, cmpBy(took)), slices.MaxFunc(rs, cmpBy(took))
	m.spread = fmt.Sprintf("(median; %.2f to %.2f s)", lo.took.Seconds(), hi.took.Seconds())
	return m
}

func cmpBy(f func(result) int64) func(a, b result) int {
	return func(a, b result) int { return int(f(a) - f(b)) }
}

// measure makes one run: it loads the topic, starts the contestant, waits for its
// last row, and stops it.
func measure(ctx context.Context, o options, w *workload, who, name string) (_ result, err error) {
	run, err := o.Begin(rig.Partitions(o.parts)...)
	if err != nil {
		return result{}, err
	}
	defer run.End(&err)
	run.OwnTopics(name)
	if who == "floor" {
		return measureFloor(ctx, o, w, run)
	}
	if who == "streams" && o.long {
		w = w.firstFifth()
	}
	if who == "before" {
		o.processor = o.before
	}
	if err := o.Create(ctx, o.parts, rig.CreateTime, run.Topics.Ingestion); err != nil {
		return result{}, err
	}
	if o.processors > 1 && (who == "ours" || who == "before") {
		r, err := measureSeveral(ctx, o, w, run)
		r.who = who
		return r, err
	}
	if err := load(ctx, o, w, run.Topics.Ingestion); err != nil {
		return result{}, err
	}
	switch who {
	case "ceiling":
		return measureCeiling(ctx, o, w, run)
	case "walk":
		return measureWalk(ctx, o, w, run)
	case "streams", "jet":
		return measureJava(ctx, o, w, run, who)
	case "ours":
		return measureOurs(ctx, o, w, run)
	case "before":
		r, err := measureOurs(ctx, o, w, run)
		r.who = who
		return r, err
	}
	return result{}, fmt.Errorf("contestant %q: there is none of this name, and -h lists them", who)
}

// measureCeiling measures a plain franz-go consumer: it reads the likes and
// counts them in maps, but stores nothing and publishes nothing.
func measureCeiling(ctx context.Context, o options, w *workload, run *rig.Run) (result, error) {
	self, err := os.Executable()
	if err != nil {
		return result{}, err
	}
	cmd := exec.CommandContext(ctx, self,
		"-broker", o.Broker, "-likes", fmt.Sprint(w.likes), "-ceiling", run.Topics.Ingestion)
	cmd.Stderr = os.Stderr
	before := o.BrokerCPU()
	out, err := cmd.Output()
	if err != nil {
		return result{}, fmt.Errorf("ceiling: %w", err)
	}
	r := result{who: "ceiling", likes: w.likes, brokerCPU: o.BrokerCPU() - before}
	if _, err := fmt.Sscan(string(out), &r.took, &r.rss); err != nil {
		return result{}, fmt.Errorf("parse the ceiling's output %q: %w", out, err)
	}
	r.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return r, nil
}

func measureOurs(ctx context.Context, o options, w *workload, run *rig.Run) (result, error) {
	run.Env = append(run.Env, environment(o)...)
	if o.kill {
		return measureKilled(ctx, o, w, run)
	}
	want := w.expected()
	p, err := run.Start(ctx, o.processor)
	if err != nil {
		return result{}, err
	}
	began := make(chan readiness, 1)
	counting, failed := context.WithCancel(ctx)
	defer failed()
	go func() {
		ready := whenReady(ctx, o, p)
		if ready.err != nil {
			failed()
		}
		began <- ready
	}()
	last, err := output{run.Topics.Aggregations[:], want, cpuOf(p.PID())}.await(counting, o)
	ready := <-began
	usage, stopped := run.Stop(p)
	if err := errors.Join(err, ready.err, stopped); err != nil {
		return result{}, err
	}
	if o.audit != "" {
		if err := audit(ctx, o, run); err != nil {
			return result{}, err
		}
	}
	bytes, err := written(ctx, o, run, w.likes)
	if err != nil {
		return result{}, err
	}
	return result{
		who: "ours", spread: bytes, likes: w.likes, ready: ready.at.Sub(p.Began), took: last.at.Sub(ready.at),
		cpu: last.cpu - ready.cpu, brokerCPU: last.brokerCPU - ready.brokerCPU, rss: usage.Peak,
	}, nil
}

type readiness struct {
	instant
	err error // from waiting for the program, or from taking the profile
}

// whenReady waits until a program is ready, and returns that instant. If a profile
// is wanted, the profile begins at that instant, and whenReady returns only when the profile is done.
func whenReady(ctx context.Context, o options, p *program.Program) readiness {
	_, err := p.Ready(ctx)
	at := now(o, p.PID())
	if err == nil && o.profile != "" {
		err = p.Profile(ctx, o.profiled, o.profile)
	}
	return readiness{at, err}
}

// environment returns the processor's settings that differ from the defaults, apart from those of the rig. Event
// time is the timestamp that the benchmark gave each like.
func environment(o options) []string {
	return []string{"MODE=prod", "COUNTER_EVENT_TIME=create", fmt.Sprint("COUNTER_MEMORY_MIB=", o.memory)}
}
