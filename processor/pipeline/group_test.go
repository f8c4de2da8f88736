package pipeline

import (
	"context"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/group"
)

type noHealth struct{}

func (noHealth) Set(string, error)   {}
func (noHealth) Note(string, string) {}

// The group can assign partitions to a process that is already leaving the group. The process must not start a task
// then, because it would not wait for that task to end.
func TestNoTaskStartsWhileLeaving(t *testing.T) {
	m, err := newMetrics(prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	cl, err := kgo.NewClient()
	if err != nil {
		t.Fatal(err)
	}
	peers := group.Listen(group.Config{Log: slog.New(slog.DiscardHandler), Metrics: m.peers})
	defer peers.Close()
	leaving := &member{
		w:     &worker{cfg: &Config{Log: slog.New(slog.DiscardHandler), Health: noHealth{}, throttle: new(throttle)}, metrics: m},
		stage: &stage{name: stagePartition}, cl: cl, group: peers.Join("g"), running: make(map[int32]*runningTask),
	}
	leaving.group.Use(cl)
	leaving.leave()
	ctx, stop := context.WithCancel(t.Context())
	stop() // the end of the process
	leaving.assigned(ctx, []int32{0})
	if n := len(leaving.running); n > 0 {
		t.Errorf("%d tasks have started, want none", n)
	}
	leaving.tasks.Wait()
}
