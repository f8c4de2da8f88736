package books

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// halfOfCommit returns one of the two batches of a commit that covers the first two offsets of an ingestion partition.
func halfOfCommit(ingestion uint64, video string, last bool) *kgo.Record {
	b := []byte("\x02\x00topic of 16 byte")
	for _, n := range []uint64{1000, ingestion, 2, 0, 2} {
		b = binary.AppendUvarint(b, n)
	}
	if last {
		b[1] = 1
		b = append(b, "\x00another of those\x00\x00"...)
	}
	b = append(append(b, 0, byte(len(video))), video...)
	return &kgo.Record{Topic: topics.Repartition, Value: append(b, 4, 0)} // one like
}

// cutAtStart returns the videos of the open likes, and the offset up to which each ingestion partition is summed.
func (k *kafka) cutAtStart() (open []string, summed []int64, err error) {
	start := record.Position{Published: record.Never, Frontier: record.Never}
	o, err := k.source.CutAt(k.Context(), 0, 1, start, func(d *record.Delta, _ int64) { open = append(open, d.Video) })
	return open, o.next, err
}

// divide commits two batches, between which the returned client begins a transaction.
func (k *kafka) divide() (other *kgo.Client) {
	task := k.begin("task", halfOfCommit(0, "cat", false))
	other = k.begin("other", halfOfCommit(1, "elk", false))
	k.produce(task, halfOfCommit(0, "dog", true))
	k.end(task, kgo.TryCommit)
	return other
}

func TestCutTakesWholeCommits(t *testing.T) {
	withKafka(t, func(k *kafka) {
		other := k.divide()
		time.AfterFunc(time.Second, func() {
			// The end of the next range divides the other commit, which the cut does not need.
			k.begin("third", &kgo.Record{Topic: topics.Repartition})
			k.produce(other, halfOfCommit(1, "fox", true))
			k.end(other, kgo.TryCommit)
		})
		open, summed, err := k.cutAtStart()
		if err != nil || !slices.Equal(open, []string{"cat", "dog"}) || !slices.Equal(summed, []int64{2, 0}) {
			k.Errorf("got the likes of %q, the offsets %v and the error %v; want cat and dog, and [2 0]", open,
				summed, err)
		}
	})
}

func TestDividedCommitIsAnError(t *testing.T) {
	t.Run("a stuck transaction hides the rest", func(t *testing.T) {
		withKafka(t, func(k *kafka) {
			k.divide()
			if _, _, err := k.cutAtStart(); !errors.As(err, new(*StuckError)) {
				k.Errorf("got the error %v, want one for a stuck transaction", err)
			}
		})
	})
	t.Run("the rest is lost", func(t *testing.T) {
		withKafka(t, func(k *kafka) {
			k.end(k.begin("task", halfOfCommit(0, "cat", false)), kgo.TryCommit)
			if _, _, err := k.cutAtStart(); err == nil || !strings.Contains(err.Error(), "a part of a commit") {
				k.Errorf("got the error %v, want one for a part of a commit", err)
			}
		})
	})
}
