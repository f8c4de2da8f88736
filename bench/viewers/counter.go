//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/program"
	"distributed-counter/likes"
)

// partitions is the number of partitions of the ingestion topic and of the repartition topic.
const partitions = 3

// counter is the processor that counts the likes of one run. The server under test (our gateway or
// the reference server) sends the resulting counts to the viewers. Each run has its own topics.
type counter struct {
	env       []string // settings that the processor and our gateway share
	topics    likes.Topics
	dir       string
	client    *kgo.Client
	processor *program.Program

	records atomic.Int64 // running counts read so far
}

// startCounter starts a processor and waits until it is ready. The reference server handles only
// running counts, so the comparison is fair only if our gateway gets no final counts either. The pane is
// therefore set to an hour, so that a window hardly ever closes during a run.
func startCounter(ctx context.Context, o options, who string) (k *counter, err error) {
	prefix := fmt.Sprintf("bench-gateway-%d-%s-", os.Getpid(), who)
	k = &counter{topics: likes.Topics{
		Ingestion: prefix + "likes", Repartition: prefix + "log", Live: prefix + "live", Dead: prefix + "dead",
	}}
	k.env = []string{
		"KAFKA_BROKERS=" + o.broker, "KAFKA_GROUP_ID_FOR_WORKER=" + prefix + "group", "COUNTER_PANE=1h",
		"VIDEO_EVENTS_INGESTION_TOPIC_NAME=" + k.topics.Ingestion,
		fmt.Sprint("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=", partitions),
		"VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME=" + k.topics.Repartition,
		fmt.Sprint("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=", partitions),
		"VIDEO_LIKES_LIVE_TOPIC_NAME=" + k.topics.Live, "VIDEO_CLICKS_DEAD_TOPIC_NAME=" + k.topics.Dead,
	}
	for i, w := range likes.Windows {
		k.topics.Aggregations[i] = prefix + w.Name
		k.env = append(k.env, fmt.Sprintf("LIKES_%d_MIN_AGGREGATION_TOPIC_NAME=%s", w.Panes, k.topics.Aggregations[i]))
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, k.stop(ctx))
		}
	}()
	if k.dir, err = os.MkdirTemp("", "bench-gateway-"); err != nil {
		return k, err
	}
	if k.client, err = kgo.NewClient(kgo.SeedBrokers(o.broker), kgo.ProducerLinger(0),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression())); err != nil {
		return k, err
	}
	if k.processor, err = program.Start(ctx, program.Config{
		Path: o.processor, Log: filepath.Join(k.dir, "log"),
		Env: append([]string{"COUNTER_DATA_DIR=" + filepath.Join(k.dir, "data")}, k.env...),
	}); err != nil {
		return k, err
	}
	_, err = k.processor.Ready(ctx)
	return k, err
}

// follow reads the records of running counts until ctx ends. It counts these records, and passes each
// record's value to the function take, unless take is nil.
func (k *counter) follow(ctx context.Context, o options, take func(value []byte)) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(o.broker), kgo.ConsumeTopics(k.topics.Live),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			k.records.Add(1)
			if take != nil {
				take(r.Value)
			}
		})
	}
	return nil
}

// stop ends the processor, and deletes the run's topics and files.
func (k *counter) stop(ctx context.Context) (err error) {
	if k.processor != nil {
		_, err = k.processor.Stop()
	}
	if k.client != nil {
		t := k.topics
		all := append([]string{
			t.Ingestion, t.Ingestion + "-positions", t.Repartition, t.Repartition + "-changelog", t.Live, t.Dead,
		}, t.Aggregations[:]...)
		if _, e := kadm.NewClient(k.client).DeleteTopics(context.WithoutCancel(ctx), all...); e != nil {
			err = errors.Join(err, fmt.Errorf("delete topics: %w", e))
		}
		k.client.Close()
	}
	return errors.Join(err, os.RemoveAll(k.dir))
}
