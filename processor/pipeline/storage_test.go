package pipeline_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
)

// storage is a test setup of three parts: a Kafka whose disk can lose records
// and topics, a processor that can be stopped and started, and a client.
type storage struct {
	t       *testing.T
	dir     string
	cluster *kafkatest.Cluster
	cfg     pipeline.Config
	log     *lines
	cl      *kgo.Client
	login   []kgo.Opt // how the test's own clients log in

	// If twice is true, [storage.truncate] imitates two unclean leader elections in a row. The winner of the first
	// election leads in epoch 1. The winner of the second election has no record of epoch 1, but it has more
	// records of epoch 0 than the first winner had.
	twice bool

	stopProcessor context.CancelFunc // nil while no processor runs
	ended         chan error
}

func newStorage(t *testing.T) *storage { return newStorageWith(t, nil) }

// newStorageWith is like newStorage, but also takes options for the cluster and a login for
// the test's own clients.
func newStorageWith(t *testing.T, kafka []kfake.Opt, login ...kgo.Opt) *storage {
	s := &storage{t: t, dir: t.TempDir(), log: new(lines), login: login}
	s.cfg, s.cluster = broker(t, append(kafka, kfake.DataDir(s.dir))...)
	// Delay each request by a millisecond. Kafka's client repeats its requests for a deleted topic without pausing.
	// Without the delay, the client would always be busy, and synctest would never advance its fake clock.
	s.cfg.Client = (&link{VirtualNetwork: s.cluster.Net, request: time.Millisecond}).options()
	s.cfg.Pane = 10 * time.Second
	s.cfg.Log = slog.New(slog.NewTextHandler(s.log, nil))
	s.cl = s.client(kgo.DisableIdempotentWrite(), kgo.MetadataMinAge(100*time.Millisecond))
	t.Cleanup(func() {
		s.stop()
		if t.Failed() {
			t.Logf("the log of the processors:\n%s", s.log.all())
		}
	})
	return s
}

// start starts a processor, and waits until it works.
func (s *storage) start() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	s.stopProcessor, s.ended = cancel, ended
	cfg := s.cfg
	cfg.Metrics = prometheus.NewRegistry()
	s.cfg.Metrics = cfg.Metrics
	go func() { ended <- pipeline.Run(ctx, cfg) }()
	time.Sleep(10 * time.Second)
}

// stop stops the processor, which must not have ended by itself.
func (s *storage) stop() {
	if s.stopProcessor == nil {
		return
	}
	s.stopProcessor()
	s.stopProcessor = nil
	if err := <-s.ended; err != nil {
		s.t.Errorf("the processor ended: %v", err)
	}
}

// truncate restarts Kafka after a crash in which a partition has lost its last batches of records. The last argument is
// the number of batches to keep. A negative value counts from the end, so -2 removes the last two batches. If the
// batches that are left would end within a transaction, the partition keeps the rest of the transaction, too. The
// partition gets a new leader epoch, as in Kafka.
func (s *storage) truncate(topic string, partition int32, batches int) {
	s.t.Helper()
	s.cluster.Close()
	path := filepath.Join(s.dir, "partitions", fmt.Sprintf("%s-%d", topic, partition), "0.dat")
	log, err := os.ReadFile(path)
	if err != nil {
		s.t.Fatal(err)
	}
	const attributesAt, transactional, control = 21, 1 << 4, 1 << 5
	ends, open := []int{0}, []bool{false} // after each batch: its end, and whether a transaction is open
	for at := 0; at < len(log); {
		attributes := binary.BigEndian.Uint16(log[at+attributesAt:])
		at += 12 + int(binary.BigEndian.Uint32(log[at+8:]))
		ends, open = append(ends, at), append(open, attributes&(transactional|control) == transactional)
	}
	if batches < 0 {
		batches += len(ends) - 1
	}
	for open[batches] {
		batches++
	}
	size := ends[batches]
	if size == len(log) {
		s.t.Fatalf("%s/%d has no more than %d batches", topic, partition, batches)
	}
	if err := os.Truncate(path, int64(size)); err != nil {
		s.t.Fatal(err)
	}
	s.cluster.Reopen()
	end := s.cluster.PartitionInfo(topic, partition).HighWatermark
	s.cluster.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		return s.epochEnds(r.(*kmsg.OffsetForLeaderEpochRequest), topic, partition, end), nil, true
	})
	if err := s.cluster.MoveTopicPartition(topic, partition, 0); err != nil {
		s.t.Fatal(err)
	}
}

// epochEnds answers an OffsetForLeaderEpoch request as Kafka does: the first epoch of a
// truncated partition ends where the partition was cut. It is needed because kfake returns
// that offset only after the partition has received a record of the next epoch.
func (s *storage) epochEnds(r *kmsg.OffsetForLeaderEpochRequest, topic string, partition int32, end int64) kmsg.Response {
	resp := r.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	for _, t := range r.Topics {
		rt := kmsg.NewOffsetForLeaderEpochResponseTopic()
		rt.Topic = t.Topic
		for _, p := range t.Partitions {
			rp := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			rp.Partition, rp.LeaderEpoch, rp.EndOffset = p.Partition, p.LeaderEpoch, math.MaxInt64
			switch truncated := t.Topic == topic && p.Partition == partition; {
			case truncated && s.twice && p.LeaderEpoch == 1:
				rp.LeaderEpoch = 0
			case truncated && p.LeaderEpoch == 0:
				rp.EndOffset = end
			}
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}

// hideOffsets makes Kafka refuse all requests for offsets until Kafka restarts. The error is the one that Kafka returns
// for a partition without a leader.
func (s *storage) hideOffsets() {
	s.cluster.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
		for _, t := range r.(*kmsg.ListOffsetsRequest).Topics {
			rt := kmsg.NewListOffsetsResponseTopic()
			rt.Topic = t.Topic
			for _, p := range t.Partitions {
				rp := kmsg.NewListOffsetsResponseTopicPartition()
				rp.Partition, rp.ErrorCode = p.Partition, kerr.LeaderNotAvailable.Code
				rt.Partitions = append(rt.Partitions, rp)
			}
			resp.Topics = append(resp.Topics, rt)
		}
		return resp, nil, true
	})
}

// produce writes records with the test's client.
func (s *storage) produce(records ...*kgo.Record) {
	s.t.Helper()
	kafkatest.Produce(s.t, s.cl, records...)
}

// like sends likes of a video to ingestion partition 0, each in a request of its
// own.
func (s *storage) like(video string, n int) {
	s.t.Helper()
	for range n {
		s.produce(&kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte(video)})
	}
}

// likeAt sends a like with the given timestamp. The ingestion topic keeps that timestamp if
// [pipeline.Config.CreateTime] is set.
func (s *storage) likeAt(video string, at time.Time) {
	s.t.Helper()
	s.produce(&kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte(video), Timestamp: at})
}

// recreateIngestion deletes the ingestion topic, and creates it again.
func (s *storage) recreateIngestion() {
	s.t.Helper()
	s.deleteTopic(s.cfg.Topics.Ingestion)
	s.createIngestion(3)
}

// createIngestion creates the ingestion topic as an administrator would.
func (s *storage) createIngestion(partitions int32) {
	s.t.Helper()
	if _, err := kadm.NewClient(s.cl).CreateTopic(context.Background(), partitions, 1, map[string]*string{"cleanup.policy": kadm.StringPtr("delete")}, s.cfg.Topics.Ingestion); err != nil {
		s.t.Fatal(err)
	}
}

// partitionOf returns the repartition partition that owns a video.
func (s *storage) partitionOf(video string) int32 {
	return int32(likes.Partition([]byte(video), s.cfg.RepartitionPartitions))
}

func (s *storage) deleteTopic(topic string) {
	s.t.Helper()
	if _, err := kadm.NewClient(s.cl).DeleteTopic(context.Background(), topic); err != nil {
		s.t.Fatal(err)
	}
	s.cl.PurgeTopicsFromClient(topic)
}

// finals returns the sum of a video's final counts in windows of one pane, and the
// video's greatest total. It fails the test if a window has two records.
func (s *storage) finals(video string) (sum, total uint64) {
	s.t.Helper()
	seen := make(map[time.Time]bool)
	s.read(s.cfg.Topics.Aggregations[0], func(r *kgo.Record) {
		f, err := likes.ParseFinal(r.Value)
		if err != nil {
			s.t.Error(err)
		}
		if string(f.Video) != video {
			return
		}
		if seen[f.Start] {
			s.t.Errorf("%s: two final records for the window from %v", video, f.Start)
		}
		seen[f.Start] = true
		sum, total = sum+f.Count, max(total, uint64(f.Total))
	})
	return sum, total
}

// read calls the given function for each committed record that is currently in a topic.
func (s *storage) read(topic string, see func(*kgo.Record)) {
	s.t.Helper()
	cl := s.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer cl.Close()
	kafkatest.Poll(s.t, cl, 5*time.Second, see)
}

// want checks that a video has the given number of likes, both in its final counts and in its total.
func (s *storage) want(video string, likes uint64) {
	s.t.Helper()
	if sum, total := s.finals(video); sum != likes || total != likes {
		s.t.Errorf("%s: final counts add up to %d, and the total is %d; want %d for both", video, sum, total, likes)
	}
}

// wantLine checks that n lines in the log of the processors contain a text.
func (s *storage) wantLine(text string, n int) {
	s.t.Helper()
	if got := s.log.with(text); got != n {
		s.t.Errorf("%d log lines with %q, want %d", got, text, n)
	}
}
