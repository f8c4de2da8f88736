package pipeline

import (
	"context"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kgo"
)

// devVideos are the ids of the videos that get likes in development. The ids are taken from the program that this
// project replaces.
var devVideos = [...]string{
	"93f98662-8907-4f43-bb4c-280501481046",
	"69e7266c-753e-4ed3-b7fc-9035133a293f",
}

// createLikes creates one like for a random video every Config.DevInterval, until ctx is done. Only the task of
// ingestion partition 0 calls createLikes, so the rate of likes does not grow with the number of processors. These
// likes go through the ingestion topic, just as real likes do.
func (t *partitionTask) createLikes(ctx context.Context) {
	cl, err := kgo.NewClient(append(t.w.cfg.clientOptions("dev"), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
	if err != nil {
		t.log.Warn("cannot create likes for development", "err", err)
		return
	}
	defer cl.Close()
	for sleep(ctx, t.w.cfg.DevInterval) {
		id := devVideos[rand.IntN(len(devVideos))]
		record := &kgo.Record{Topic: t.w.cfg.Topics.Ingestion, Value: []byte(id)}
		if err := cl.ProduceSync(ctx, record).FirstErr(); err != nil && ctx.Err() == nil {
			t.log.Debug("cannot create a like", "err", err)
		}
	}
}
