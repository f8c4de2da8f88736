package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/bench/program"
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
		r.spread += fmt.Sprintf(" second half: %.0f likes/s", float64(r.likes/2)/r.secondHalf.Seconds())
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
func measure(ctx context.Context, o options, w *workload, who, run string) (_ result, err error) {
	if o.peers != "" && !isJava(who) && !slices.Contains([]string{"ceiling", "walk", "floor", "ours", "before"}, who) {
		return measurePeer(ctx, o, w, who)
	}
	n := namesOf(run)
	defer func() { err = errors.Join(err, drop(o, n)) }()
	if who == "floor" {
		return measureFloor(ctx, o, w, n)
	}
	if err := load(ctx, o, w, n.ingestion); err != nil {
		return result{}, err
	}
	switch who {
	case "ceiling":
		return measureCeiling(ctx, o, w, n)
	case "walk":
		return measureWalk(ctx, o, w, n)
	case "streams", "jet":
		return measureJava(ctx, o, w, n, who)
	case "ours":
		return measureOurs(ctx, o, w, n)
	case "before":
		o.processor = o.before
		r, err := measureOurs(ctx, o, w, n)
		r.who = who
		return r, err
	}
	return result{}, fmt.Errorf("contestant %q: -h lists those that are built in; others need -peers", who)
}

// measureCeiling measures a plain franz-go consumer: it reads the likes and
// counts them in maps, but stores nothing and publishes nothing.
func measureCeiling(ctx context.Context, o options, w *workload, n names) (result, error) {
	self, err := os.Executable()
	if err != nil {
		return result{}, err
	}
	cmd := exec.CommandContext(ctx, self, "-broker", o.broker, "-likes", fmt.Sprint(w.likes), "-ceiling", n.ingestion)
	cmd.Stderr = os.Stderr
	before := program.CPU(o.brokerPID)
	out, err := cmd.Output()
	if err != nil {
		return result{}, fmt.Errorf("ceiling: %w", err)
	}
	r := result{who: "ceiling", likes: w.likes, brokerCPU: program.CPU(o.brokerPID) - before}
	if _, err := fmt.Sscan(string(out), &r.took, &r.rss); err != nil {
		return result{}, fmt.Errorf("parse the ceiling's output %q: %w", out, err)
	}
	r.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return r, nil
}

func measureOurs(ctx context.Context, o options, w *workload, n names) (result, error) {
	dir, err := os.MkdirTemp(o.dir, "bench-")
	if err != nil {
		return result{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a failure to clean up must not fail the benchmark
	cfg := program.Config{Path: o.processor, Env: environment(o, n, dir), Log: filepath.Join(dir, "log")}
	if o.kill {
		return measureKilled(ctx, o, w, n, cfg)
	}
	want := w.expected()
	p, err := program.Start(ctx, cfg)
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
	last, err := output{n, want, p.PID()}.await(counting, o)
	ready := <-began
	usage, stopped := p.Stop()
	if err := errors.Join(err, ready.err, stopped); err != nil {
		return result{}, err
	}
	if o.audit != "" {
		if err := audit(ctx, o, n); err != nil {
			return result{}, err
		}
	}
	bytes, err := written(ctx, o, n, w.likes)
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

// environment returns the processor's settings for a run: the broker, the run's own
// topics, group and folder, the numbers of partitions, and the memory. Event time is the
// timestamp that the benchmark gave each like. All other settings have their defaults.
func environment(o options, n names, dir string) []string {
	env := []string{
		"MODE=prod", "KAFKA_BROKERS=" + o.broker, "KAFKA_GROUP_ID_FOR_WORKER=" + n.group,
		"VIDEO_EVENTS_INGESTION_TOPIC_NAME=" + n.ingestion,
		fmt.Sprint("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=", o.parts),
		"VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME=" + n.log,
		fmt.Sprint("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=", o.parts),
		"VIDEO_LIKES_LIVE_TOPIC_NAME=" + n.live, "VIDEO_CLICKS_DEAD_TOPIC_NAME=" + n.dead,
		"COUNTER_EVENT_TIME=create", "COUNTER_DATA_DIR=" + dir,
	}
	// Older processors have no setting for their memory, and use as much memory as they need.
	if help, err := exec.Command(o.processor, "-h").Output(); err == nil &&
		strings.Contains(string(help), "COUNTER_MEMORY_MIB") {
		env = append(env, fmt.Sprint("COUNTER_MEMORY_MIB=", o.memory))
	}
	for i, minutes := range windows {
		env = append(env, fmt.Sprintf("LIKES_%d_MIN_AGGREGATION_TOPIC_NAME=%s", minutes, n.final[i]))
	}
	return env
}
