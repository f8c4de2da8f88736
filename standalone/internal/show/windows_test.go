package show_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/standalone/internal/show"
)

func write(t *testing.T, cluster *kafkatest.Cluster, topic string, value []byte) {
	t.Helper()
	cl := cluster.Client()
	_, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, nil, topic)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		t.Fatal(err)
	}
	kafkatest.Produce(t, cl, &kgo.Record{Topic: topic, Value: value})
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
		from := follow.Source{Brokers: cluster.ListenAddrs(), From: kgo.NewOffset().AtStart()}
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
