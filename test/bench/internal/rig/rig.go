// Package rig sets up what every benchmark needs: the common flags, the broker and its topics, and for each run a
// folder and the programs under test. It removes all that it has set up when the run ends.
package rig

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/bench/program"
)

// Rig holds the common flags, and the connection to the broker.
type Rig struct {
	Broker    string // one address, or several with commas
	BrokerPID int
	Dir       string // where runs have their folders; a value from before Main is the flag's default

	Kafka *kgo.Client // for single requests
	Admin *kadm.Client

	claimed bool
}

// Main is the main function of a benchmark that has defined its own flags. See [program.Main].
func (r *Rig) Main(name string, run func(context.Context) error) {
	flag.StringVar(&r.Broker, "broker", "localhost:9094", "a broker of the benchmark's own, or several with commas")
	flag.IntVar(&r.BrokerPID, "broker-pid", 0, "the broker's process id, for benchmarks that show its CPU time")
	flag.StringVar(&r.Dir, "dir", cmp.Or(r.Dir, os.TempDir()), "folder for the programs' files during a run")
	program.Main(name, func(ctx context.Context) (err error) {
		// Runs create and delete topics, so the client must not answer from its cache.
		if r.Kafka, err = r.NewClient(kgo.MetadataMinAge(10 * time.Millisecond)); err != nil {
			return err
		}
		defer r.Kafka.Close()
		r.Admin = kadm.NewClient(r.Kafka)
		return run(ctx)
	})
}

// Brokers returns the addresses of the brokers.
func (r *Rig) Brokers() []string { return strings.Split(r.Broker, ",") }

// BrokerCPU returns the CPU time that the broker has used, or 0 without -broker-pid.
func (r *Rig) BrokerCPU() time.Duration { return program.CPU(r.BrokerPID) }

// NewClient returns a client of the brokers, which the caller closes.
func (r *Rig) NewClient(opts ...kgo.Opt) (*kgo.Client, error) {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(r.Brokers()...))...)
	if err != nil {
		return nil, fmt.Errorf("create Kafka client: %w", err)
	}
	return cl, nil
}

// Claim checks that the broker is empty. From then on, each run deletes all topics when it ends.
func (r *Rig) Claim(ctx context.Context) error {
	err := program.CheckEmpty(ctx, r.Admin)
	r.claimed = err == nil
	return err
}

// CreateTime are the settings of a topic that keeps the timestamps of its producers.
var CreateTime = map[string]*string{"message.timestamp.type": new("CreateTime")}

// Create creates topics with one replica. The settings may be nil.
func (r *Rig) Create(ctx context.Context, partitions int, settings map[string]*string, topics ...string) error {
	created, err := r.Admin.CreateTopics(ctx, int32(partitions), 1, settings, topics...)
	if err := errors.Join(err, created.Error()); err != nil {
		return fmt.Errorf("create %v: %w", topics, err)
	}
	return nil
}

// LeaveFlushingToBroker removes the setting flush.messages, which processors give to some topics with one replica.
// The broker's setting then applies to all systems alike. Call it once a processor is ready.
func (r *Rig) LeaveFlushingToBroker(ctx context.Context) error {
	topics, err := r.Admin.ListTopics(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	remove := []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "flush.messages"}}
	altered, err := r.Admin.AlterTopicConfigs(ctx, remove, topics.Names()...)
	for _, topic := range altered {
		if !errors.Is(topic.Err, kerr.UnknownTopicOrPartition) { // an earlier run's topic may just be going
			err = errors.Join(err, topic.Err)
		}
	}
	if err != nil {
		return fmt.Errorf("remove flush.messages: %w", err)
	}
	return nil
}

// Buffered is the most records that wait to be sent in [Rig.Load].
const Buffered = 200_000

// Load stores the records that fill passes to send, without compression, and returns when the broker has them all.
// After an error, send reports false.
func (r *Rig) Load(ctx context.Context, fill func(send func(*kgo.Record) bool), opts ...kgo.Opt) error {
	cl, err := r.NewClient(append(opts, kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MaxBufferedRecords(Buffered), kgo.UnknownTopicRetries(-1))...) // the topic may be new
	if err != nil {
		return err
	}
	defer cl.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	stored := func(_ *kgo.Record, err error) {
		if err != nil {
			fail(err)
		}
	}
	fill(func(rec *kgo.Record) bool {
		cl.Produce(ctx, rec, stored)
		return ctx.Err() == nil
	})
	flushed := cl.Flush(ctx)
	if err := cmp.Or(context.Cause(ctx), flushed); err != nil {
		return fmt.Errorf("load records: %w", err)
	}
	return nil
}

// Backlog are the options with which [Rig.Load] writes small batches to the partitions that the records name.
var Backlog = []kgo.Opt{
	kgo.RecordPartitioner(kgo.ManualPartitioner()),
	kgo.ProducerBatchMaxBytes(16 << 10), kgo.ProducerLinger(20 * time.Millisecond),
}

// Follow reads the committed records of topics from the start, until ctx is done. It passes each record to see,
// with the time of its arrival.
func (r *Rig) Follow(
	ctx context.Context, topics []string, see func(*kgo.Record, time.Time) error, opts ...kgo.Opt,
) error {
	cl, err := r.NewClient(append(opts, kgo.ConsumeTopics(topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for {
		fetches := cl.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("read %v: %w", topics, err)
		}
		at := time.Now()
		for iter := fetches.RecordIter(); !iter.Done(); {
			if err := see(iter.Next(), at); err != nil {
				return err
			}
		}
	}
}
