package follow_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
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

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// garbling is a compressor that names a codec, but does not use it.
type garbling struct{}

func (garbling) Compress(_ *bytes.Buffer, src []byte, _ ...kgo.CompressFlag) ([]byte, kgo.CompressionCodecType) {
	if bytes.Contains(src, []byte("garbled")) {
		return []byte("?"), kgo.CodecGzip
	}
	return src, kgo.CodecNone
}

// Follow reports each unreadable batch once, and goes on after it, even if it is the first batch.
func TestUnreadableBatchesAreSkipped(t *testing.T) {
	topics := likes.DefaultTopics()
	cluster := kafkatest.Start(t, kfake.SeedTopics(1, topics.Live))
	cl := cluster.Client(kgo.WithCompressor(garbling{}))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	erase := func(videos ...string) {
		for _, v := range videos {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: topics.Live, Key: []byte(v)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	erase("garbled")
	want := []string{"skipped to offset 1,", `"cat"`, "skipped to offset 3,", `"dog"`}
	var got []string
	from := follow.Source{Brokers: cluster.ListenAddrs(), Topics: []string{topics.Live}, From: follow.Recent(10)}
	err := follow.Follow(ctx, from, topics, func(e follow.Event) {
		switch got = append(got, e.Err.Error()); len(got) {
		case 1:
			erase("cat", "garbled", "dog")
		case len(want):
			cancel()
		}
	})
	if err != nil || !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("got %q, %v, want events with %q", got, err, want)
	}
}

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
		source := follow.Source{Brokers: cluster.ListenAddrs(), Topics: []string{topics.Live}, From: follow.Since(time.Now())}
		ended <- follow.Follow(ctx, source, topics, func(e follow.Event) {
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
		err := follow.Follow(ctx, follow.Source{
			Brokers: cluster.ListenAddrs(), Client: []kgo.Opt{kgo.SASL(plain.Auth{User: user, Pass: "x"}.AsMechanism())},
			Topics: []string{topics.Live}, From: follow.Recent(1),
		}, topics, func(e follow.Event) { t.Errorf("%s read %+v, want nothing", user, e) })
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
