package partition

import (
	"context"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/task"
)

// A task does not start a second call of lookAtClock while the first call is under way, because
// the reader allows only one subscription per partition.
func TestOneLookAtTheClockAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		away := kgo.Dialer(func(ctx context.Context, _, _ string) (net.Conn, error) { <-ctx.Done(); return nil, ctx.Err() })
		single, err := kgo.NewClient(away)
		if err != nil {
			t.Fatal(err)
		}
		defer single.Close()
		kafka, err := fetch.NewCluster(single, fetch.Config{Ingestion: "likes", Sizes: fetch.Sizes{Fetches: 1 << 20, Fetch: 1 << 16},
			ClientOptions: func(string) []kgo.Opt { return []kgo.Opt{away} }})
		if err != nil {
			t.Fatal(err)
		}
		var reading sync.WaitGroup
		reading.Go(func() { kafka.Run(ctx) })
		r := &partitionRun{partitionTask: &partitionTask{Task: &task.Task{Env: &task.Env{Kafka: kafka}}}}
		for range 2 {
			r.chores.looking.Go(func() { r.lookAtClock(ctx, &kgo.Record{Topic: "positions"}, time.Now(), time.Now()) })
		}
		r.chores.looking.Wait()
		stop()
		reading.Wait()
	})
}
