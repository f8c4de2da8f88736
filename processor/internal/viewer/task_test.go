package viewer

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
)

const intentsTopic, likesTopic = pairs.DefaultIntents, pairs.DefaultPairs

// site has one task of VIEWER. The files task_*_test.go test it without a group, and without the other stages.
type site struct {
	*tasktest.Site
	task  *viewerTask
	stage *stage
}

func withTask(t *testing.T, partitions int, test func(*site)) {
	tasktest.Run(t, partitions, func(base *tasktest.Site) {
		s := &site{Site: base}
		service := NewService("", s.Metrics)
		s.stage = New(s.Env, Options{
			Viewers: s.Env.TopicSet.Viewers, Stores: pairstore.NewMemory(), Service: service,
			Transaction: 2 << 20, Fetches: 32 << 20,
		}).(*stage)
		s.Must(s.stage.Start())
		s.Go(func(ctx context.Context) error {
			s.stage.Readers.Run(ctx)
			return nil
		})
		s.newTask()
		test(s)
	})
}

// newTask ends the task, and replaces it with a standby.
func (s *site) newTask() {
	if s.task != nil {
		s.task.Ended()
	}
	s.task = s.stage.NewWork(s.NewTask(s.stage)).(*viewerTask)
	s.task.Started()
}

// lead starts an attempt of the active task, and waits until it works. stop returns nil unless the attempt has failed.
func (s *site) lead() (stop func() error) {
	if !s.task.Leads() {
		s.task.TakeOver()
	}
	stop = s.Go(func(ctx context.Context) error {
		if err := s.task.Attempt(ctx); ctx.Err() == nil {
			return err
		}
		return nil
	})
	s.Pass(3 * time.Second)
	return stop
}

// intent returns the record of a viewer's intent, such as "+cat".
var intent = tasktest.Record

// send writes intents, and lets the task handle them.
func (s *site) send(records ...*kgo.Record) {
	s.Write(intentsTopic, records...)
	s.Settle()
}

// handled lets an attempt handle some intents, and ends it.
func (s *site) handled(records ...*kgo.Record) {
	s.Helper()
	s.Write(intentsTopic, records...)
	s.Must(s.lead()())
}

func (s *site) ask(q pairs.Query) (pairs.Answer, int) {
	a, code, _ := s.stage.Service.read(s.Context(), &q)
	return a, code
}

func (s *site) wantLiked(viewer string, want ...string) {
	s.Helper()
	a, code := s.ask(pairs.Query{Viewer: viewer, Limit: pairs.MaxCheck})
	var got []string
	for _, l := range a.Likes {
		got = append(got, l.Video)
	}
	slices.Sort(got)
	s.Want("status", code, 200)
	s.Want("likes of "+viewer, got, want)
}

func (s *site) committed() pairs.Position {
	pos, err := pairs.ParsePosition(s.Last(likesTopic, pairs.PositionKey).Value)
	s.Must(err)
	return pos
}

func positionRecord(pos pairs.Position) *kgo.Record {
	return &kgo.Record{Key: []byte(pairs.PositionKey), Value: pos.Encode()}
}

// viewerOf returns a viewer of one of two partitions.
func viewerOf(partition int32) string {
	viewer := "a"
	for pairs.Owner(viewer, 2) != partition {
		viewer += "a"
	}
	return viewer
}
