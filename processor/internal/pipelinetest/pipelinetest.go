// Package pipelinetest adds faults and checks to the processors of package fleettest, for the tests of package pipeline
// and of the packages that it wires. Those packages import it from external test packages, and their TestMain calls
// faketime.Main.
package pipelinetest

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/pipeline"
	"distributed-counter/test/fleettest"
)

// These names come from package fleettest, so that the test of a stage needs only one of the two packages.
type (
	Disks  = fleettest.Disks
	Health = fleettest.Health
	Log    = fleettest.Log
)

// Start and RunFor run a processor; see [fleettest.Start] and [fleettest.RunFor].
var Start, RunFor = fleettest.Start, fleettest.RunFor

// New starts a Kafka on an in-memory network, and returns it with the configuration of a processor that uses it.
func New(t *testing.T, opts ...kfake.Opt) (pipeline.Config, *kafkatest.Cluster) {
	t.Helper()
	kafka := kafkatest.StartInMemory(t, opts...)
	return Config(t, kafka), kafka
}

// Config returns the configuration of a processor with three partitions. If
// the test fails, the processor's log is printed.
func Config(t *testing.T, kafka *kafkatest.Cluster) pipeline.Config {
	log := new(Log)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of %s:\n%s", t.Name(), log.All())
		}
	})
	return fleettest.Config(kafka, slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})))
}

// Reader returns a client that reads topics from their start, and writes each record
// to the partition in the record's field Partition.
func Reader(kafka *kafkatest.Cluster, topics ...string) *kgo.Client {
	return kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0), kafkatest.ShortFetches(),
		kgo.ConsumeTopics(topics...), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.DisableFetchCRCValidation())
}

// Login returns the option to log in as a user whose password is its name.
func Login(name string) kgo.Opt {
	return kgo.SASL(plain.Auth{User: name, Pass: name}.AsMechanism())
}

// TopicConfig returns the settings of a topic, given as keys and values in turn.
func TopicConfig(pairs ...string) map[string]*string {
	config := make(map[string]*string)
	for i := 0; i < len(pairs); i += 2 {
		config[pairs[i]] = &pairs[i+1]
	}
	return config
}

// LikeAll sends a like for each of the given number of videos, at the beginning
// of a minute.
func LikeAll(t *testing.T, cfg pipeline.Config, cl *kgo.Client, videos int) {
	t.Helper()
	time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
	for i := range videos {
		video := fmt.Appendf(nil, "a video with a long name, %d", i)
		cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: video}, nil)
	}
	if err := cl.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}
