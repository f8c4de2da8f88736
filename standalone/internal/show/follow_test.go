package show_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/standalone/internal/show"
)

// A reader that starts before its topic exists gets all committed records in order,
// even those that cannot be parsed. It gets no aborted records.
func TestFollow(t *testing.T) {
	cluster := kafkatest.Start(t)
	topics := likes.DefaultTopics()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var got []string
	ended := make(chan error, 1)
	go func() {
		source := show.Source{Brokers: cluster.ListenAddrs(), Topics: []string{topics.Live}, From: show.Since(time.Now())}
		ended <- show.Follow(ctx, source, topics, func(e show.Event) {
			if e.Err != nil {
				got = append(got, e.Err.Error())
				return
			}
			got = append(got, string(e.Live.Video))
			if e.Live.Video == "last" {
				cancel()
			}
		})
	}()
	write(t, cluster, topics.Live, live("first", 1, noon, 1, 1, 1).Append(nil))
	abort(t, cluster, topics.Live, live("aborted", 1, noon, 1, 1, 1).Append(nil))
	write(t, cluster, topics.Live, []byte("{"))
	write(t, cluster, topics.Live, live("last", 1, noon, 1, 1, 1).Append(nil))
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	want := []string{"first", "video_likes_live/0 offset 3: parse running counts: unexpected end of JSON input", "last"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("seen (-want +got):\n%s", diff)
	}
}

// A user without permission gets an error, and does not wait forever.
func TestFollowWithoutPermission(t *testing.T) {
	topics := likes.DefaultTopics()
	describe := kfake.ACL{Resource: kmsg.ACLResourceTypeTopic, Name: topics.Live, Pattern: kmsg.ACLResourcePatternTypeLiteral,
		Operation: kmsg.ACLOperationDescribe, Allow: true}
	cluster := kafkatest.Start(t, kfake.SeedTopics(1, topics.Live), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.User("PLAIN", "nobody", "x"), kfake.User("PLAIN", "looker", "x", describe))
	for _, user := range []string{"nobody", "looker"} {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		err := show.Follow(ctx, show.Source{
			Brokers: cluster.ListenAddrs(), Client: []kgo.Opt{kgo.SASL(plain.Auth{User: user, Pass: "x"}.AsMechanism())},
			Topics: []string{topics.Live}, From: show.Recent(1),
		}, topics, func(e show.Event) { t.Errorf("%s read %+v, want nothing", user, e) })
		cancel()
		if !errors.Is(err, kerr.TopicAuthorizationFailed) {
			t.Errorf("%s: %v, want an error about the permission", user, err)
		}
	}
}

func write(t *testing.T, cluster *kafkatest.Cluster, topic string, value []byte) {
	t.Helper()
	cl := cluster.Client()
	_, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, nil, topic)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		t.Fatal(err)
	}
	kafkatest.Produce(t, cl, &kgo.Record{Topic: topic, Value: value})
}

func abort(t *testing.T, cluster *kafkatest.Cluster, topic string, value []byte) {
	t.Helper()
	cl := cluster.Client(kgo.TransactionalID("x"))
	if err := cl.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	kafkatest.Produce(t, cl, &kgo.Record{Topic: topic, Value: value})
	if err := cl.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
		t.Fatal(err)
	}
}

// [show.Windows] logs one line per window, not per video.
func TestWindows(t *testing.T) {
	cluster := kafkatest.Start(t)
	topics := likes.DefaultTopics()
	for i, count := range []uint64{3, 4, 5} {
		f := likes.Final{Type: "1min", Video: likes.VideoID(rune('a' + i)), Count: count, Start: noon, End: noon.Add(time.Minute)}
		write(t, cluster, topics.Aggregations[0], f.Append(nil))
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	lines := make(chan string, 10)
	log := slog.New(slog.NewTextHandler(sink(func(line string) { lines <- line }), nil))
	ended := make(chan error, 1)
	go func() {
		from := show.Source{Brokers: cluster.ListenAddrs(), From: kgo.NewOffset().AtStart()}
		ended <- show.Windows(ctx, from, topics, log)
	}()
	first := <-lines
	cancel()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	want := `msg="window published" window=1min start=2026-03-01T12:00:00.000Z end=2026-03-01T12:01:00.000Z videos=3 likes=12`
	if !strings.Contains(first, want) || len(lines) != 0 {
		t.Errorf("log: %s and %d more lines, want %s", first, len(lines), want)
	}
}

// sink adapts a function to io.Writer.
type sink func(string)

func (s sink) Write(p []byte) (int, error) { s(string(p)); return len(p), nil }
