package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

const (
	javaWarmRate = 10_000          // a JVM compiles code after a number of calls, so more likes warm it up sooner
	longestStall = 2 * time.Minute // Kafka Streams is slow to start with many partitions
)

// trial is a running contestant, with the sender of its likes and the readers of its counts.
type trial struct {
	o      options
	series series
	run    *rig.Run

	fail    context.CancelCauseFunc // ends the context that the methods get
	helpers sync.WaitGroup

	pid        int              // of the contestant
	processor  *program.Program // nil for a peer
	gateway    *program.Program // nil without clients
	gatewayPID int              // 0 without clients

	sender          *sender // nil until the contestant runs
	ledger          ledger
	audience        audience
	history         history
	running, finals atomic.Int64 // counts that were read
}

func newTrial(o options, s series, run *rig.Run, fail context.CancelCauseFunc) *trial {
	return &trial{o: o, series: s, run: run, fail: fail, audience: audience{clients: s.clients}}
}

// close ends all but our own programs, which belong to the run.
func (t *trial) close() {
	t.fail(nil)
	t.helpers.Wait()
	if t.sender != nil {
		t.sender.client.Close()
	}
}

// keep runs work that must last as long as the trial.
func (t *trial) keep(name string, work func() error) {
	t.helpers.Go(func() { t.fail(errors.Join(fmt.Errorf("%s has ended", name), work())) })
}

// file returns the path of a file that outlasts the trial.
func (t *trial) file(suffix string) string { return filepath.Join(t.o.out, t.series.String()+suffix) }

// start starts the contestant, and warms it up.
func (t *trial) start(ctx context.Context) error {
	if t.series.who != ours {
		if err := t.startPeer(ctx); err != nil {
			return err
		}
		return t.warmUp(ctx, javaWarmRate, t.o.warmStreams)
	}
	if err := t.startOurs(ctx); err != nil {
		return err
	}
	return t.warmUp(ctx, min(baseRate, t.series.rates[0]), t.o.warm)
}

func (t *trial) startPeer(ctx context.Context) error {
	topics := t.run.Topics
	if err := t.o.Create(ctx, t.series.partitions, nil, topics.Ingestion, topics.Live); err != nil {
		return err
	}
	if err := t.o.Create(ctx, 1, nil, topics.Aggregations[:]...); err != nil {
		return err
	}
	cmd := t.run.Java(ctx, javaContestant(t.series.who), t.series.partitions)
	if err := cmd.Start(); err != nil {
		return err
	}
	t.pid = cmd.Process.Pid
	t.keep(names[t.series.who], cmd.Wait)
	return nil
}

func (t *trial) startOurs(ctx context.Context) (err error) {
	lasting := context.WithoutCancel(ctx) // the run stops its programs, and they must not get a second signal
	cfg := program.Config{Path: t.o.processor, Env: rig.Partitions(t.series.partitions), Log: t.file(".log")}
	if t.processor, err = t.run.Launch(lasting, cfg); err != nil {
		return err
	}
	t.pid = t.processor.PID()
	if _, err := t.processor.Ready(ctx); err != nil {
		return err
	}
	if err := t.o.LeaveFlushingToBroker(ctx); err != nil {
		return err
	}
	if t.series.clients == 0 {
		return nil
	}
	env := []string{"COUNTER_GATEWAY_DIR=" + t.run.Path("counts"), "COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=0"}
	gateway, url, err := t.run.Serve(lasting, t.o.gateway, "COUNTER_GATEWAY_ADDR", append(env, t.o.settings...)...)
	if err != nil {
		return err
	}
	t.gateway = gateway
	t.gatewayPID = gateway.PID()
	t.keep("the reader of the history", func() error { return t.history.watch(ctx, gateway) })
	for client := range t.series.clients {
		t.keep("a client of the gateway", func() error { return t.audience.follow(ctx, url, client) })
	}
	return nil
}

// warmUp waits until the contestant has counted some first likes, and then sends likes for the given time.
func (t *trial) warmUp(ctx context.Context, rate int, span time.Duration) error {
	topics := t.run.Topics
	client, err := t.o.NewClient(kgo.ProduceRequestTimeout(longestStall))
	if err != nil {
		return err
	}
	w, err := newWriter(ctx, client, topics.Ingestion)
	if err != nil {
		client.Close()
		return err
	}
	t.sender = newSender(w, t.note)
	t.sender.fromDue = t.series.throttle
	t.keep("the writer of likes", func() error { return w.run(ctx) })
	t.keep("the reader of counts", func() error {
		return t.o.Follow(ctx, []string{topics.Live, topics.Aggregations[0]}, t.see,
			kgo.FetchMaxWait(500*time.Millisecond), kgo.MetadataMinAge(250*time.Millisecond))
	})
	t.sender.send(ctx, baseRate, time.Now().Add(time.Second/2))
	if err := t.drain(ctx); err != nil {
		return err
	}
	fmt.Printf("  warming up for %v\n", span)
	t.sender.send(ctx, rate, time.Now().Add(span))
	return t.drain(ctx)
}

func (t *trial) note(video int, at time.Time, timed bool) {
	t.ledger.send(video, at, timed)
	t.audience.note(video, at, timed)
}

// see notes a running or final count. It parses only the total, which costs the same for all contestants.
func (t *trial) see(r *kgo.Record, at time.Time) error {
	if r.Topic != t.run.Topics.Live {
		t.finals.Add(1)
		return nil
	}
	t.running.Add(1)
	video, err := parseVideo(r.Key)
	if err != nil {
		return err
	}
	_, rest, _ := bytes.Cut(r.Value, []byte(`"total":`))
	digits := rest[:max(0, bytes.IndexAny(rest, ",}"))]
	total, err := strconv.ParseInt(string(digits), 10, 64)
	if err != nil {
		return fmt.Errorf("parse the running count %q: %w", r.Value, err)
	}
	return t.ledger.see(video, total, at)
}

// drain waits until every total is exact, in Kafka and at the clients, and has stayed so for a moment.
func (t *trial) drain(ctx context.Context) error {
	before := int64(-1)
	progressed := time.Now()
	for polls := 1; wait.Sleep(ctx, 250*time.Millisecond); polls++ {
		inKafka, atClients := t.ledger.missing(), t.audience.ledger.missing()
		switch missing := inKafka + atClients; {
		case missing != before:
			before = missing
			progressed = time.Now()
		case missing == 0:
			return nil
		case program.Resident(t.pid) == 0:
			return errors.New("the contestant has ended")
		case time.Since(progressed) > longestStall:
			return fmt.Errorf("the counts are not exact: for %v, %d likes have been missing in Kafka, and %d at clients",
				longestStall, inKafka, atClients)
		}
		if polls%40 == 0 {
			fmt.Printf("  waiting for %d likes to show\n", max(inKafka, atClients))
		}
	}
	return context.Cause(ctx)
}
