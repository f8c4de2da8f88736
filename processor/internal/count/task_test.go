package count

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/internal/schedule"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// site has one task of COUNT. The files task_*_test.go test it without a group, and write the sums themselves.
type site struct {
	*tasktest.Site
	task     *countTask
	stage    *stage
	disk     *oneDisk
	combiner *window.Combiner // plays PARTITION
	first    likes.Pane       // the pane in which the test began
}

// oneDisk has the store of partition 0.
type oneDisk struct {
	state.Disk
	listed              []int
	headErr, videosErr  error
	destroyed, setAside int
}

func (d *oneDisk) Partitions() ([]int, error) { return d.listed, nil }

func (d *oneDisk) Open(int) (state.Store, error) {
	store, err := d.Disk.Open()
	return failingStore{store, d}, err
}

func (d *oneDisk) Destroy(int) error {
	d.destroyed++
	d.headErr = nil
	return d.Disk.Destroy()
}

func (d *oneDisk) moveAway(int) (string, error) {
	d.setAside++
	return "aside", d.Disk.Destroy()
}

// failingStore returns the errors of its disk.
type failingStore struct {
	state.Store
	disk *oneDisk
}

func (f failingStore) Head() (state.Head, bool, error) {
	head, found, err := f.Store.Head()
	return head, found, cmp.Or(f.disk.headErr, err)
}

func (f failingStore) Videos(ids []string, videos []window.Video) error {
	return cmp.Or(f.disk.videosErr, f.Store.Videos(ids, videos))
}

func withTask(t *testing.T, test func(*site)) {
	tasktest.Run(t, 1, func(base *tasktest.Site) {
		s := &site{Site: base, disk: new(oneDisk), first: likes.PaneOf(time.Now().UnixMilli(), time.Minute)}
		s.stage = New(s.Env, Options{
			Stores: s.disk, SetAside: s.disk.moveAway, Health: s.Env.TopicSet.Health,
		}).(*stage)
		s.newTask()
		id := window.Identity{Group: "g", Pane: time.Minute, From: s.Env.TopicID(s.Topics.Ingestion), To: s.Env.TopicID(s.Topics.Repartition)}
		s.combiner = window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1, LeaveOut: 1000}, window.IngestionPosition{Identity: id})
		test(s)
	})
}

// newTask replaces the task with a standby that remembers nothing.
func (s *site) newTask() { s.task = s.stage.NewWork(s.NewTask(s.stage)).(*countTask) }

func (s *site) promote() {
	if !s.task.Leads() {
		s.task.TakeOver()
	}
}

// lead starts an attempt of the active task, and waits until it works.
func (s *site) lead() (stop func() error) {
	s.promote()
	stop = s.Go(s.task.Attempt)
	s.Pass(3 * time.Second)
	return stop
}

// steps returns an active task whose steps the test calls.
func (s *site) steps() *countRun {
	s.promote()
	r, err := s.task.restore(s.Context())
	s.Must(err)
	c := &countRun{
		env: s.Env, stage: s.stage, task: s.task, restored: r, producer: r.producer, store: r.store, repair: r.repair,
		counter: window.NewCounter(r.position), schedule: schedule.Schedule{Budget: 5000}, in: input{gaps: make(gaps)},
	}
	c.subscribe(kgo.NewOffset().At(r.position.Replay))
	s.Cleanup(func() { s.Must(r.close()) })
	return c
}

// fold folds all that was fetched, unless folding has to pause.
func (s *site) fold(c *countRun) {
	for !c.paused() && len(c.in.batches.Ready) > 0 {
		<-c.in.batches.Ready
		s.Must(c.fold())
	}
}

// at returns the start of a pane, counted from the first.
func (s *site) at(pane likes.Pane) time.Time { return (s.first + pane).Start(time.Minute) }

// sums returns the next batch, with a like of each video in a pane. It closes all earlier panes.
func (s *site) sums(pane likes.Pane, videos ...string) *kgo.Record {
	at := s.at(pane).UnixMilli()
	for _, video := range videos {
		s.Must(s.combiner.Add(s.combiner.Next(), at, []byte(video)))
	}
	s.combiner.AdvanceWatermark(at)
	return &kgo.Record{Value: bytes.Clone(s.combiner.Flush(1).Batches[0][0])}
}

// send writes records to the repartition topic, and lets the task handle them.
func (s *site) send(records ...*kgo.Record) {
	s.Write(s.Topics.Repartition, records...)
	s.Settle()
}

// counted lets an attempt publish a like of each video in the first pane, and ends it.
func (s *site) counted(videos ...string) {
	stop := s.lead()
	s.send(s.sums(0, videos...), s.sums(1))
	s.Must(stop())
}

func manyVideos(n int) (ids []string) {
	for i := range n {
		ids = append(ids, fmt.Sprintf("v%05d", i))
	}
	return ids
}

// running returns the newest running counts of each video.
func (s *site) running() map[likes.VideoID]likes.RunningCounts {
	all := make(map[likes.VideoID]likes.RunningCounts)
	for _, r := range s.Read(s.Topics.Live, 0) {
		counts, err := likes.ParseRunningCounts(r.Value)
		s.Must(err)
		all[counts.Video] = counts
	}
	return all
}

// logged returns the total of a video in the changelog.
func (s *site) logged(video string) int64 {
	s.Helper()
	v, err := window.ParseVideo(s.Last(s.Topics.Changelog, video).Value)
	s.Must(err)
	return v.Total()
}

func (s *site) committed() window.Position {
	pos, err := window.ParsePosition(s.Last(s.Topics.Changelog, window.PositionKey).Value)
	s.Must(err)
	return pos
}

func positionRecord(pos window.Position) *kgo.Record {
	return &kgo.Record{Key: task.PositionKey, Value: pos.Append(nil)}
}

// changeStore changes the closed store, and adds a like of each video in the first pane.
func (s *site) changeStore(change func(*state.Head), videos ...string) {
	store, err := s.disk.Open(0)
	s.Must(err)
	head, _, err := store.Head()
	s.Must(err)
	change(&head)
	var batch state.WriteBatch
	var v window.Video
	v.Add(s.first, window.Count{Likes: 1})
	for _, id := range videos {
		batch.Put(id, &v, math.MaxInt64)
	}
	batch.SetHead(head)
	s.Must(errors.Join(store.Apply(&batch), store.Close()))
}

// wantStoreAtEnd checks that the closed store has the changelog up to its last position.
func (s *site) wantStoreAtEnd() {
	s.Helper()
	s.changeStore(func(h *state.Head) {
		s.Want("the store's offset", h.Changelog, s.Last(s.Topics.Changelog, window.PositionKey).Offset+1)
		s.Want("the store's position", h.Position, s.committed())
	})
}

func (s *site) wantSent(want int64) {
	s.Helper()
	if got := *s.task.Progress.Sent.Get(); got != want {
		s.Errorf("running counts include the batches before %d, want %d", got, want)
	}
}
