package partition

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/window"
)

// site has one task of PARTITION. The files task_*_test.go test it without a group, and without COUNT.
type site struct {
	*tasktest.Site
	task *partitionTask
}

func withTask(t *testing.T, partitions int, test func(*site)) {
	tasktest.Run(t, partitions, func(base *tasktest.Site) {
		s := &site{Site: base}
		stage := New(s.Env, Options{
			Keys:     window.KeyConfig{Window: time.Hour, Most: 1 << 12},
			KeyFetch: 1 << 20, ClientOptions: s.Env.Producers.ClientOptions,
		})
		s.task = stage.NewWork(s.NewTask(stage)).(*partitionTask)
		s.write(s.positionAt(0))
		test(s)
	})
}

func (s *site) positionAt(next int64) window.IngestionPosition {
	id := window.Identity{Group: "g", Pane: time.Minute, From: s.Env.TopicID(s.Topics.Ingestion), To: s.Env.TopicID(s.Topics.Repartition)}
	return window.IngestionPosition{Identity: id, Next: next, Epoch: window.NoEpoch}
}

func (s *site) write(pos window.IngestionPosition) {
	s.Write(s.Topics.Positions, s.task.positionRecord(pos))
}

// lead starts an attempt of the active task.
func (s *site) lead() (stop func() error) {
	if !s.task.Leads() {
		s.task.TakeOver()
	}
	stop = s.Go(s.task.Attempt)
	s.Settle()
	return stop
}

// runAt returns a task at a position, whose steps the test calls.
func (s *site) runAt(pos window.IngestionPosition) *partitionRun {
	cfg := window.CombinerConfig{RepartitionPartitions: s.Env.RepartitionPartitions, Keys: s.task.stage.Keys}
	return &partitionRun{partitionTask: s.task, combiner: window.NewCombiner(cfg, pos)}
}

func like(video string) *kgo.Record { return tasktest.Record("", video) }
func keyed(key string) *kgo.Record  { return tasktest.Record("", "cat", likes.KeyHeader, key) }

func likeAt(at time.Time) *kgo.Record { return &kgo.Record{Value: []byte("cat"), Timestamp: at} }

// send writes records to the ingestion topic, and lets the task handle them.
func (s *site) send(records ...*kgo.Record) {
	s.Write(s.Topics.Ingestion, records...)
	s.Settle()
}

func (s *site) committed() window.IngestionPosition {
	pos, err := window.ParseIngestionPosition(s.Last(s.Topics.Positions, window.PositionKey).Value)
	s.Must(err)
	return pos
}

// wantLikes checks the likes in the repartition topic, and that no chain is broken.
func (s *site) wantLikes(want int) {
	s.Helper()
	var sum uint64
	for p := range int32(s.Env.RepartitionPartitions) {
		counter := window.NewCounter(s.countPosition())
		for _, r := range s.Read(s.Topics.Repartition, p) {
			folded, err := counter.Fold(r.Offset, r.Value)
			s.Must(err)
			sum += folded.Likes
		}
	}
	s.Want("likes", sum, want)
}

// countPosition returns the first position of a task of COUNT.
func (s *site) countPosition() window.Position {
	id := window.Identity{Group: "g", Pane: time.Minute, From: s.Env.TopicID(s.Topics.Repartition), To: s.Env.TopicID(s.Topics.Changelog)}
	return window.Position{Identity: id, Published: likes.Never, At: window.Progress{Frontier: likes.Never}}
}

func (s *site) wantCommits(n float64) {
	s.Helper()
	s.WantMetric("likes_transactions_total", n)
}
