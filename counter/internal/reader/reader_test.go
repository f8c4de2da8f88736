package reader

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/outage"
)

func TestMain(m *testing.M) { faketime.Main(m) }

func readAll(ctx context.Context, kafka []kgo.Opt, to int64) (values string, err error) {
	err = All(ctx, kafka, []string{"localhost:9092"}, Range{Topic: "t", To: to}, func(rec *kgo.Record) error {
		values += string(rec.Value)
		return nil
	})
	return values, err
}

func TestOutageIsNotTheEnd(t *testing.T) {
	for _, kind := range outage.Kinds {
		synctest.Test(t, func(t *testing.T) {
			kafka := kafkatest.StartInMemory(t, kfake.SeedTopics(1, "t"))
			kafkatest.Produce(t, kafka.Client(), &kgo.Record{Topic: "t", Value: []byte("a")})
			network := outage.New(kafka.Net.DialContext)
			opts := []kgo.Opt{kgo.Dialer(network.Dial)}
			network.Begin(kind)
			if _, err := readAll(t.Context(), opts, 1); err == nil || errors.Is(err, io.EOF) {
				t.Errorf("%s for good: the error is %v", kind, err)
			}
			time.AfterFunc(15*time.Second, network.End)
			if got, err := readAll(t.Context(), opts, 1); got != "a" || err != nil {
				t.Errorf("%s for a while: read %q, %v", kind, got, err)
			}
			time.Sleep(time.Minute) // for abandoned dials to end
		})
	}
}

// The decompressor's error for an empty stream is io.EOF.
func TestEmptyCompressedBatchIsNotTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := kafkatest.StartInMemory(t, kfake.SeedTopics(1, "t"))
		cl := kafka.Client()
		kafkatest.Poison{Codec: 1, Claimed: 1}.Produce(t, cl, "t", 0)
		kafkatest.Produce(t, cl, &kgo.Record{Topic: "t", Value: []byte("a")})
		if got, err := readAll(t.Context(), kafka.ClientOptions(), 2); got != "a" || err != nil {
			t.Errorf("read %q, %v", got, err)
		}
	})
}
