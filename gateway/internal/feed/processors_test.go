package feed_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A feed without permission to see the offsets of the processors still shows counts, and treats
// them as fresh as long as Kafka answers. One log line reports the missing permission.
func TestOffsetsOfProcessorsAreHidden(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		w.running("cat", 1, 1)
		f, stop := w.feedOf("processors")
		defer stop()
		time.Sleep(10 * time.Minute)
		if s, v := f.State(), video(f, "cat"); s.Stale || v.Total() != 1 {
			t.Errorf("state %+v and a total of %d, want fresh and 1", s, v.Total())
		}
		if got := w.lines("cannot see whether processors keep up"); got != 1 {
			t.Errorf("%d log lines about hidden offsets, want 1: %q", got, w.logged)
		}
	}, guarded(kmsg.ACLOperationRead, "video_likes_live", "video_aggregations_1", "video_aggregations_5", "video_aggregations_10")...)
}

// A gateway with the wrong name of the group finds neither offsets nor members. Watermarks keep its counts fresh.
func TestGroupWithAnotherName(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		f, stop := w.feedOf("misspelled")
		defer stop()
		w.process(20*time.Second, 0)
		if s := f.State(); s.Stale {
			t.Errorf("state %+v, want fresh", s)
		}
	})
}

// A group with members has no offsets in the fleet's topics. Likes wait for it, unless it is another fleet's.
func TestGroupOfAnotherFleet(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		w.cluster.ControlKey(kmsg.DescribeGroups.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			w.cluster.KeepControl()
			response := r.ResponseKind().(*kmsg.DescribeGroupsResponse)
			members := make([]kmsg.DescribeGroupsResponseGroupMember, 1)
			for _, group := range r.(*kmsg.DescribeGroupsRequest).Groups {
				response.Groups = append(response.Groups, kmsg.DescribeGroupsResponseGroup{Group: group, Members: members})
			}
			return response, nil, true
		})
		admin := kadm.NewClient(w.client)
		if _, err := admin.CreateTopic(w.Context(), 1, 1, nil, "theirs"); err != nil {
			w.Fatal(err)
		}
		for _, group := range []string{"other", "other-count"} {
			if err := admin.CommitAllOffsets(w.Context(), group, kadm.Offsets{"theirs": {0: {LeaderEpoch: -1}}}); err != nil {
				w.Fatal(err)
			}
		}
		w.produce(&kgo.Record{Topic: w.topics.Ingestion, Value: []byte("cat")})
		for group, stale := range map[string]bool{"new": true, "other": false} {
			f, stop := w.feedOf(group)
			w.process(20*time.Second, 1)
			if s := f.State(); s.Stale != stale {
				w.Errorf("with the %s group: %+v, want stale: %t", group, s, stale)
			}
			stop()
		}
	})
}

// Counts are stale before the first processor has started, and after the last has stopped.
func TestStoppedProcessorsMakeCountsStale(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		f, stop := w.feedOf("processors")
		defer stop()
		time.Sleep(10 * time.Second)
		if s := f.State(); !s.Stale || string(s.Reason) != "processors" {
			t.Errorf("state %+v, want stale without processors", s)
		}
		w.process(20*time.Second, 0)
		if s := f.State(); s.Stale {
			t.Errorf("state %+v, want fresh while processors work", s)
		}
		time.Sleep(5 * time.Second)
		if s := f.State(); !s.Stale || string(s.Reason) != "processors" {
			t.Errorf("state %+v, want stale five seconds after processors stopped", s)
		}
		if got := w.lines("processors are stopped"); got != 1 || strings.Contains(w.logged[0], "are stopped") {
			t.Errorf("%d log lines about stopped processors, want 1: %q", got, w.logged)
		}
	})
}

// While a transaction is open in the ingestion topic, the likes after it are not
// counted, so counts are stale.
func TestOpenTransactionMakesCountsStale(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.createProcessors()
		f, stop := w.feedOf("processors")
		defer stop()
		stranger := w.newClient(kgo.TransactionalID("stranger"))
		defer stranger.Close()
		if err := stranger.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		if err := stranger.ProduceSync(context.Background(), &kgo.Record{Topic: w.topics.Ingestion, Value: []byte("cat")}).FirstErr(); err != nil {
			t.Fatal(err)
		}
		w.process(10*time.Second, 0)
		if s := f.State(); !s.Stale || string(s.Reason) != "processors" {
			t.Errorf("state %+v, want stale while likes cannot be read", s)
		}
		if err := stranger.EndTransaction(context.Background(), kgo.TryCommit); err != nil {
			t.Fatal(err)
		}
		w.process(10*time.Second, 2) // offset 2: the like and the transaction's marker take one offset each
		if s := f.State(); s.Stale {
			t.Errorf("state %+v, want fresh after the transaction", s)
		}
	})
}

// process imitates processors for the duration d: it sends watermarks, and commits
// offsets for the ingestion topic and the repartition topic. The argument 'read' is
// the offset for the ingestion topic.
func (w *world) process(d time.Duration, read int64) {
	w.Helper()
	admin := kadm.NewClient(w.client)
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		r := &kgo.Record{Topic: w.topics.Repartition, Value: []byte("watermark")}
		w.produce(r)
		for group, at := range map[string]kadm.Offset{
			"processors":       {Topic: w.topics.Ingestion, At: read},
			"processors-count": {Topic: w.topics.Repartition, At: r.Offset + 1},
		} {
			var done kadm.Offsets
			done.AddOffset(at.Topic, 0, at.At, -1)
			if err := admin.CommitAllOffsets(context.Background(), group, done); err != nil {
				w.Fatal(err)
			}
		}
	}
}

// createProcessors creates the topics that the processors read.
func (w *world) createProcessors() {
	w.Helper()
	for _, name := range []string{w.topics.Ingestion, w.topics.Repartition} {
		if _, err := kadm.NewClient(w.client).CreateTopic(context.Background(), 1, 1, nil, name); err != nil {
			w.Fatal(err)
		}
	}
}
