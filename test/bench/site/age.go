package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/rig"
)

// These describe a quiet site with a large catalog.
const (
	catalog     = 100_000
	liked       = 200 // the videos of the catalog that get likes
	likesPerDay = 100
	likeEvery   = day / likesPerDay
	day         = 24 * time.Hour
	// uncompactedDays bounds the days of running counts. By default, Kafka compacts once a tenth of the bytes are new,
	// which these likes take somewhat longer to reach.
	uncompactedDays = 60
)

var topics = likes.DefaultTopics()

func archived(n int) likes.VideoID { return likes.VideoID(fmt.Sprintf("archive-%d", n)) }

// age leaves in Kafka and in the gateway's folder what so many days of a quiet site would have left. A processor must
// have created the topics, and the gateway must not run.
func (b *bench) age(ctx context.Context, run *rig.Run, s *site, days int) error {
	fmt.Printf("\npreparing a site of %d days, for a few minutes\n", days)
	now := time.Now().Truncate(likes.LongestWindow * time.Minute)
	if err := b.ageRunningCounts(ctx, now, min(days, uncompactedDays)); err != nil {
		return fmt.Errorf("write old running counts: %w", err)
	}
	var totals [liked]int64
	err := b.Load(ctx, func(send func(*kgo.Record) bool) { oldFinals(now, days, &totals, send) })
	if err != nil {
		return fmt.Errorf("write old final counts: %w", err)
	}
	gateway, err := run.Ready(ctx, b.path("gateway"), s.env...)
	if err != nil {
		return err
	}
	var sum struct{ Likes int64 }
	if err := s.get(ctx, fmt.Sprintf("/videos/%s/likes/sum", archived(0)), "", &sum); err != nil {
		return err
	}
	if sum.Likes != totals[0] {
		return fmt.Errorf("the history has %d likes of %s, expected %d", sum.Likes, archived(0), totals[0])
	}
	if _, err := run.Stop(gateway); err != nil {
		return err
	}
	return b.expireFinals(ctx)
}

// ageRunningCounts writes a catalog that Kafka has compacted, and then single likes. Kafka closes a segment by the
// timestamps of its records, so these lie in the past.
func (b *bench) ageRunningCounts(ctx context.Context, now time.Time, days int) error {
	began := now.Add(-time.Duration(days) * day)
	err := b.Load(ctx, func(send func(*kgo.Record) bool) {
		send(runningCount(0, began.Add(-2*day))) // its successor lets compaction remove it
		for n := range catalog {
			send(runningCount(n, began.Add(-2*day)))
		}
	})
	if err != nil {
		return err
	}
	cl, err := b.NewClient(kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		return err
	}
	defer cl.Close()
	for at := began; !at.After(now); at = at.Add(likeEvery) {
		if err := cl.ProduceSync(ctx, runningCount(rand.N(liked), at)).FirstErr(); err != nil {
			return err
		}
		if at.Equal(began) { // this record has closed the catalog's last segment
			if err := b.awaitCompaction(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

func runningCount(n int, at time.Time) *kgo.Record {
	counts := likes.RunningCounts{Video: archived(n), Total: 1, AsOf: at}
	for i, w := range likes.Windows {
		length := time.Duration(w.Panes) * time.Minute
		start := at.Truncate(length)
		counts.Windows[i] = likes.WindowCount{Start: start, End: start.Add(length), Count: 1}
	}
	return &kgo.Record{Topic: topics.Live, Key: []byte(counts.Video), Value: counts.Append(nil), Timestamp: at}
}

// awaitCompaction waits until the first record of the running counts is gone.
func (b *bench) awaitCompaction(ctx context.Context) error {
	found := errors.New("found a record")
	return wait.Until(ctx, 5*time.Second, 10*time.Minute, func() (compacted bool, err error) {
		err = b.Follow(ctx, []string{topics.Live}, func(r *kgo.Record, _ time.Time) error {
			compacted = r.Offset > 0
			return found
		})
		if errors.Is(err, found) {
			return compacted, nil
		}
		return false, err
	})
}

// oldFinals sends the final counts of the likes of so many days, and adds them to the totals. Only their windows lie in
// the past, or else they would expire at once.
func oldFinals(now time.Time, days int, totals *[liked]int64, send func(*kgo.Record) bool) {
	random := rand.New(rand.NewPCG(1, 2))
	for at := now.Add(-time.Duration(days) * day); at.Before(now.Add(-likeEvery)); at = at.Add(likeEvery) {
		n := random.IntN(liked)
		totals[n]++
		for i, w := range likes.Windows { // no window has two likes
			length := time.Duration(w.Panes) * time.Minute
			final := likes.Final{Type: w.Name, Video: archived(n), Count: 1, Total: totals[n],
				Start: at.Truncate(length), End: at.Truncate(length).Add(length)}
			send(&kgo.Record{Topic: topics.Aggregations[i], Key: []byte(final.Video), Value: final.Append(nil)})
		}
	}
}

// expireFinals deletes the final counts, so that the gateway's folder has their only copy.
func (b *bench) expireFinals(ctx context.Context) error {
	ends, err := b.Admin.ListEndOffsets(ctx, topics.Aggregations[:]...)
	var deleted kadm.DeleteRecordsResponses
	if err == nil {
		deleted, err = b.Admin.DeleteRecords(ctx, ends.Offsets())
	}
	if err := errors.Join(err, deleted.Error()); err != nil {
		return fmt.Errorf("delete the final counts: %w", err)
	}
	return nil
}
