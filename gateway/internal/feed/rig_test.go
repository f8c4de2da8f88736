package feed

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

const pane = time.Minute

// nobody is an Audience that ignores all calls.
type nobody struct{}

func (nobody) Running(likes.RunningCounts) int { return 0 }
func (nobody) Final(int, likes.Final)          {}
func (nobody) CaughtUp()                       {}

// rig is a Feed without Kafka. Its topics have one partition each.
type rig struct {
	*Feed
	t interface{ Fatal(...any) }
}

// newRig begins as a session does. The store and the ends may be nil.
func newRig(t interface{ Fatal(...any) }, store kv.Store, historyBytes int, ends kclient.Offsets) rig {
	f, err := New(Config{Topics: likes.DefaultTopics(), Pane: pane, Audience: nobody{}, Store: store, HistoryBytes: historyBytes})
	r := rig{f, t}
	r.must(err)
	r.newSession(ends)
	return r
}

func (r rig) must(err error) {
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r rig) newSession(ends kclient.Offsets) {
	f := &resume.Facts{Now: time.Now(), Topics: r.cfg.Topics, Pane: pane, NoHistory: r.cfg.HistoryBytes == 0,
		Layout: make(resume.Layout), Ends: make(kclient.Offsets)}
	for _, topic := range r.cfg.topics() {
		f.Layout[topic] = resume.Shape{ID: kadm.TopicID{1}.String(), Partitions: 1}
		f.Ends[kclient.PartitionIn(topic, 0)] = ends[kclient.PartitionIn(topic, 0)]
	}
	r.must(r.adopt(context.Background(), f, func(context.Context, *resume.State, *resume.Facts) error { return nil }))
}

// Take handles a record without moving an offset.
func (r rig) Take(record *kgo.Record) { r.must(r.intake.take(record, toCounts|toHistory)) }

func (r rig) video(id likes.VideoID) (v counts.Video) {
	r.must(r.Counts().View(id, func(now counts.Video) { v = now }))
	return v
}
