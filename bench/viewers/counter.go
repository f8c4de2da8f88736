//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/internal/rig"
)

// partitions is the number of partitions of the ingestion topic and of the repartition topic.
const partitions = 3

// counter is the processor that counts the likes of one run. The server under test (our gateway or
// the reference server) sends the resulting counts to the viewers. Each run has its own topics.
type counter struct {
	*rig.Run
	client *kgo.Client

	records atomic.Int64 // running counts read so far
}

// startCounter starts a processor and waits until it is ready. The reference server handles only
// running counts, so the comparison is fair only if our gateway gets no final counts either. The pane is
// therefore set to an hour, so that a window hardly ever closes during a run.
func startCounter(ctx context.Context, o options, who string) (*counter, error) {
	run, err := o.Begin(append(rig.Partitions(partitions), "COUNTER_PANE=1h")...)
	if err != nil {
		return nil, err
	}
	run.OwnTopics(fmt.Sprintf("bench-gateway-%d-%s", os.Getpid(), who))
	k := &counter{Run: run}
	if _, err = run.Ready(ctx, o.processor); err == nil {
		k.client, err = o.NewClient(kgo.ProducerLinger(0),
			kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	}
	if err != nil {
		run.End(&err)
	}
	return k, err
}

// follow reads the records of running counts until ctx ends. It counts these records, and passes each
// record's value to the function take, unless take is nil.
func (k *counter) follow(ctx context.Context, o options, take func(value []byte)) error {
	return o.Follow(ctx, []string{k.Topics.Live}, func(r *kgo.Record, _ time.Time) error {
		k.records.Add(1)
		if take != nil {
			take(r.Value)
		}
		return nil
	})
}

// stop ends the run, and adds its errors to *err.
func (k *counter) stop(err *error) {
	k.client.Close()
	k.End(err)
}
