package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// rowWithin bounds the time of one row.
const rowWithin = 15 * time.Minute

// contestant is a running program that counts likes.
type contestant struct {
	name                    string
	pid                     int
	ingestion, live, finals string // its topics; finals is that of the longest window, or empty if it has no windows
}

// reading holds what a process has used up to an instant.
type reading struct {
	at   time.Time
	cpu  time.Duration
	read int64 // bytes
}

func readingOf(pid int) reading { return reading{time.Now(), program.CPU(pid), bytesRead(pid)} }

// bytesRead returns the bytes that a process has read so far, or 0 if it has ended. They include what came from the
// page cache and from sockets.
func bytesRead(pid int) (n int64) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	if err != nil {
		return 0
	}
	_, _ = fmt.Sscanf(string(text), "rchar: %d", &n) // cannot fail: the kernel writes this line first
	return n
}

// row is the result of one backlog.
type row struct {
	who, kind             string
	size, likes           int
	began, counted, ended reading // counted is at the last running count, and ended at the last final count
	peak                  int64
}

const heading = "who                            likes   likes/s   CPU µs per like   of them for windows   " +
	"kB read per like   peak MB"

func (r row) print() {
	n := float64(r.likes)
	rate := n / r.counted.at.Sub(r.began.at).Seconds()
	cpu := float64((r.ended.cpu - r.began.cpu).Microseconds()) / n
	windows := float64((r.ended.cpu - r.counted.cpu).Microseconds()) / n
	read := float64(r.ended.read-r.began.read) / 1000 / n
	fmt.Printf("%-28s %7s %9.0f %17.1f %21.1f %18.1f %9d\n", r.who, r.kind, rate, cpu, windows, read, r.peak>>20)
	program.PrintLine(os.Stdout, fmt.Sprintf("Catalog/videos=%d/likes=%s/who=%s", r.size, r.kind, r.who),
		program.Value{N: rate, Unit: "likes/s"}, program.Value{N: cpu, Unit: "cpu-us/like"},
		program.Value{N: read, Unit: "read-kB/like"}, program.Value{N: float64(r.peak >> 20), Unit: "peak-MB"})
}

// measure hands a backlog to a contestant, and waits until all its counts are right.
func (o *options) measure(ctx context.Context, who contestant, b backlog) (row, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(watch(ctx, who)) }()
	r := row{who: who.name, kind: b.kind, likes: len(b.videos)}
	missing := awaited{totals: maps.Clone(b.totals)}
	topics := []string{who.live}
	if who.finals != "" {
		missing.likes = maps.Clone(b.likes)
		topics = append(topics, who.finals)
	}
	ends, err := o.Admin.ListEndOffsets(ctx, topics...)
	if err := errors.Join(err, ends.Error()); err != nil {
		return r, fmt.Errorf("find the ends of %v: %w", topics, err)
	}
	if err := o.release(ctx, who, b, func() { r.began = readingOf(who.pid) }); err != nil {
		return r, err
	}
	err = o.Follow(ctx, nil, func(rec *kgo.Record, _ time.Time) error {
		if err := missing.see(rec, rec.Topic == who.live); err != nil {
			return err
		}
		if len(missing.totals) == 0 && r.counted.at.IsZero() {
			r.counted = readingOf(who.pid)
		}
		if missing.none() && r.ended.at.IsZero() {
			r.ended = readingOf(who.pid)
			cancel(nil)
		}
		return nil
	}, from(ends))
	if err == nil && !missing.none() {
		err = fmt.Errorf("%d running and %d final counts are missing: %w",
			len(missing.totals), len(missing.likes), context.Cause(ctx))
	}
	r.peak = program.Peak(who.pid)
	return r, err
}

// watch returns nil when ctx ends, and an error if the contestant ends or takes too long before that.
func watch(ctx context.Context, who contestant) error {
	for seconds := 1; wait.Sleep(ctx, time.Second); seconds++ {
		switch {
		case program.Resident(who.pid) == 0:
			return errors.New("the program has ended")
		case time.Duration(seconds)*time.Second > rowWithin:
			return fmt.Errorf("%v have passed", rowWithin)
		case seconds%60 == 0:
			fmt.Printf("  waiting for the counts of %s\n", who.name)
		}
	}
	return nil
}

// from returns the option that reads partitions from the listed offsets on.
func from(listed kadm.ListedOffsets) kgo.Opt {
	offsets := map[string]map[int32]kgo.Offset{}
	for topic, partitions := range listed {
		offsets[topic] = map[int32]kgo.Offset{}
		for p, o := range partitions {
			offsets[topic][p] = kgo.NewOffset().At(o.Offset)
		}
	}
	return kgo.ConsumePartitions(offsets)
}

// release writes a backlog, calls begin, and then lets the contestant see all of it at once.
func (o *options) release(ctx context.Context, who contestant, b backlog, begin func()) error {
	topic := who.ingestion
	if b.kind == viewers {
		topic = pairs.DefaultIntents
	}
	listed, err := o.Admin.ListTopics(ctx, topic)
	if err := errors.Join(err, listed.Error()); err != nil {
		return fmt.Errorf("find the partitions of %s: %w", topic, err)
	}
	partitions := len(listed[topic].Partitions)
	return o.Hold(ctx, topic, partitions, func() error {
		defer begin()
		return o.Load(ctx, func(send func(*kgo.Record) bool) {
			for i, video := range b.videos {
				like := &kgo.Record{Topic: topic, Partition: int32(i % partitions), Value: []byte(video)}
				if b.kind == viewers {
					in := pairs.Intent{Op: pairs.Like, Viewer: rand.Text(), Video: video}
					like.Partition = pairs.Owner(in.Viewer, partitions)
					like.Key, like.Value = []byte(in.Viewer), in.AppendValue(nil)
				}
				if !send(like) {
					return
				}
			}
		}, rig.Backlog...)
	})
}

// awaited holds, by video, the totals that no running count has had yet, and the likes that no final count has had.
type awaited struct{ totals, likes map[string]int64 }

func (a awaited) none() bool { return len(a.totals) == 0 && len(a.likes) == 0 }

// see takes a running or a final count, and fails if it is too high.
func (a awaited) see(rec *kgo.Record, running bool) error {
	if running {
		return a.seeRunning(string(rec.Key), rec.Value)
	}
	final, err := likes.ParseFinal(rec.Value)
	if err != nil {
		return err
	}
	video := string(rec.Key)
	a.likes[video] -= int64(final.Count)
	switch left := a.likes[video]; {
	case left < 0:
		return fmt.Errorf("the counts are not exact: the final counts of %s have %d likes too many", video, -left)
	case left == 0:
		delete(a.likes, video)
	}
	return nil
}

func (a awaited) seeRunning(video string, value []byte) error {
	var count struct {
		Total int64 `json:"total"`
	}
	if err := json.Unmarshal(value, &count); err != nil {
		return fmt.Errorf("parse the running count %q: %w", value, err)
	}
	switch want, ok := a.totals[video]; {
	case ok && count.Total > want:
		return fmt.Errorf("the counts are not exact: %s has the total %d, want %d", video, count.Total, want)
	case count.Total == want:
		delete(a.totals, video)
	}
	return nil
}

// settle waits until a process has been nearly idle for some seconds in a row, so that no compaction of an earlier
// step is charged to the next one.
func settle(ctx context.Context, pid, seconds int) error {
	const idle = 80 * time.Millisecond // of CPU time in a second
	for quiet := 0; quiet < seconds; {
		before := program.CPU(pid)
		if !wait.Sleep(ctx, time.Second) {
			return context.Cause(ctx)
		}
		quiet++
		if program.CPU(pid)-before > idle {
			quiet = 0
		}
	}
	return nil
}
