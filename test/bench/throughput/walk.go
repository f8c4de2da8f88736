package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/test/bench/internal/rig"
)

// measureWalk measures the contestant "walk", which only fetches the likes, verifies the checksums, and steps from
// record to record. No counter can read for less. It runs in this process.
func measureWalk(ctx context.Context, o options, w *workload, run *rig.Run) (result, error) {
	topics, err := o.Admin.ListTopics(ctx, run.Topics.Ingestion)
	if err := errors.Join(err, topics.Error()); err != nil {
		return result{}, fmt.Errorf("describe %s: %w", run.Topics.Ingestion, err)
	}
	topic := topics[run.Topics.Ingestion]
	runtime.GC() // the garbage from loading is not this contestant's
	var walked atomic.Int64
	var g errgroup.Group
	first := now(o, os.Getpid())
	for _, p := range topic.Partitions {
		g.Go(func() error {
			likes, err := walk(ctx, o.Kafka.Broker(int(p.Leader)), topic, p.Partition)
			walked.Add(likes)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return result{}, err
	}
	last := now(o, os.Getpid())
	if walked.Load() != int64(w.likes) {
		return result{}, fmt.Errorf("walked %d likes, expected %d", walked.Load(), w.likes)
	}
	return result{
		who: "walk", likes: w.likes, took: last.at.Sub(first.at),
		cpu: last.cpu - first.cpu, brokerCPU: last.brokerCPU - first.brokerCPU,
	}, nil
}

// walk reads a partition to its end, and returns the number of records that have an id.
func walk(ctx context.Context, leader *kgo.Broker, topic kadm.TopicDetail, partition int32) (likes int64, _ error) {
	ask := kmsg.NewFetchRequestTopicPartition()
	ask.Partition, ask.PartitionMaxBytes = partition, 1<<20
	for {
		req := kmsg.NewPtrFetchRequest()
		req.Topics = []kmsg.FetchRequestTopic{
			{Topic: topic.Topic, TopicID: topic.ID, Partitions: []kmsg.FetchRequestTopicPartition{ask}},
		}
		resp, err := req.RequestWith(ctx, leader)
		if err == nil {
			err = kerr.ErrorForCode(resp.ErrorCode)
		}
		if err != nil {
			return 0, fmt.Errorf("fetch: %w", err)
		}
		got := resp.Topics[0].Partitions[0]
		if err := kerr.ErrorForCode(got.ErrorCode); err != nil {
			return 0, fmt.Errorf("fetch partition %d: %w", partition, err)
		}
		for raw, rest := recordbatch.Cut(got.RecordBatches); raw != nil; raw, rest = recordbatch.Cut(rest) {
			var batch recordbatch.Batch
			if !batch.Parse(raw) {
				return 0, fmt.Errorf("partition %d is damaged at offset %d", partition, ask.FetchOffset)
			}
			for it := batch.Iterate(batch.Records); it.Left > 0; {
				if it.Next(); len(it.Value) > 0 {
					likes++
				}
			}
			ask.FetchOffset = batch.End()
		}
		if ask.FetchOffset >= got.HighWatermark {
			return likes, nil
		}
	}
}
