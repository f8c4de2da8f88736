//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// ledger sends random likes to the ingestion topic, and records when each like was
// acknowledged. Every measured server gets the same likes at the same rate. All
// likes of a video are in one partition, so a total of n means that the video's
// first n likes have been counted.
type ledger struct {
	o      options
	k      *counter
	random *rand.Rand
	began  time.Time

	sent  []int            // by video
	first []int            // by video: the first like that is measured
	acked [][]atomic.Int64 // by video and like: nanoseconds from l.began to the acknowledgement; 0 if none yet
	fail  atomic.Pointer[error]
}

// newLedger returns a ledger that is large enough for a run of the given duration.
func newLedger(o options, k *counter, room time.Duration) *ledger {
	l := &ledger{o: o, k: k, random: rand.New(rand.NewPCG(1, 1)), began: time.Now()}
	l.sent, l.first, l.acked = make([]int, o.videos), make([]int, o.videos), make([][]atomic.Int64, o.videos)
	// Videos are chosen at random, so some get more likes than others. Twice the average plus
	// a thousand is in practice enough room for the likes of any video.
	most := 2*int(float64(o.rate)*room.Seconds())/o.videos + 1000
	for i := range l.acked {
		l.acked[i] = make([]atomic.Int64, most)
	}
	return l
}

// send sends likes evenly over the given duration, waits for the last acknowledgement, and
// returns the number of likes.
func (l *ledger) send(ctx context.Context, span time.Duration) (likes int, err error) {
	const tick = 10 * time.Millisecond
	began := time.Now()
	for n := range int(span / tick) {
		for upTo := int(float64(l.o.rate) * (time.Duration(n+1) * tick).Seconds()); likes < upTo; likes++ {
			if err := l.like(ctx, l.random.IntN(l.o.videos)); err != nil {
				return likes, err
			}
		}
		if !wait.Sleep(ctx, time.Until(began.Add(time.Duration(n+1)*tick))) {
			return likes, ctx.Err()
		}
	}
	if err := l.k.client.Flush(ctx); err != nil {
		return likes, fmt.Errorf("send likes: %w", err)
	}
	if failed := l.fail.Load(); failed != nil {
		return likes, fmt.Errorf("send likes: %w", *failed)
	}
	return likes, nil
}

func (l *ledger) like(ctx context.Context, video int) error {
	n := l.sent[video]
	if n == len(l.acked[video]) {
		return fmt.Errorf("send likes: video %d got more than the %d likes that the benchmark can track", video, n)
	}
	l.sent[video]++
	acked := &l.acked[video][n]
	l.k.client.Produce(ctx, &kgo.Record{
		Topic: l.k.Topics.Ingestion, Partition: int32(video % partitions), Value: []byte(videoID(video)),
	}, func(_ *kgo.Record, err error) {
		if err != nil {
			l.fail.CompareAndSwap(nil, &err)
			return
		}
		acked.Store(int64(time.Since(l.began)))
	})
	return nil
}

// begin starts a measurement: likes that were sent earlier are not measured. It
// must not run concurrently with [ledger.send].
func (l *ledger) begin() { copy(l.first, l.sent) }

// since returns how long ago like number n of a video was acknowledged, or 0 if the
// acknowledgement has not arrived yet. It also reports whether that like is part of the measurement.
func (l *ledger) since(now time.Time, video, n int) (time.Duration, bool) {
	if n < l.first[video] || n >= len(l.acked[video]) {
		return 0, false
	}
	acked := l.acked[video][n].Load()
	if acked == 0 {
		return 0, true
	}
	return max(0, now.Sub(l.began)-time.Duration(acked)), true
}

func videoID(i int) likes.VideoID {
	return likes.VideoID(fmt.Sprintf("93f98662-8907-4f43-bb4c-%012d", i))
}
