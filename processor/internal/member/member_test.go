package member

import (
	"context"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/reach"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
)

// idleStage is a stage whose tasks do nothing.
type idleStage struct{ task.Info }

func (*idleStage) DiskFull() bool { return false }

func (s *idleStage) NewWork(*task.Task) task.Work { return s }
func (*idleStage) Inherit(task.Work)              {}
func (*idleStage) Started()                       {}
func (*idleStage) Promoted()                      {}
func (*idleStage) Attempt(context.Context) error  { return nil }
func (*idleStage) Ended()                         {}

type noHealth struct{}

func (noHealth) Set(string, error)   {}
func (noHealth) Note(string, string) {}

// The group can assign partitions to a process that is already leaving the group. The process must not start a task
// then, because it would not wait for that task to end.
func TestNoTaskStartsWhileLeaving(t *testing.T) {
	m := health.NewMetrics(prometheus.NewRegistry())
	cl, err := kgo.NewClient()
	if err != nil {
		t.Fatal(err)
	}
	peers := group.Listen(group.Config{Log: slog.New(slog.DiscardHandler), Metrics: m.Peers})
	defer peers.Close()
	idle := &idleStage{task.Info{Name: "idle"}}
	leaving := &member{
		groups: &Groups{Health: noHealth{}, Links: new(reach.Links)}, env: &task.Env{Log: slog.New(slog.DiscardHandler), Metrics: m},
		stage: idle, info: idle.Describe(), cl: cl, group: peers.Join("g"), running: make(map[int32]*runningTask),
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
