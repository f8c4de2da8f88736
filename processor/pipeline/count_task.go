package pipeline

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

// countTask is one attempt of a task of COUNT.
type countTask struct {
	*task
	*storeHistory
	videoBytes int // bytes of memory that the attempt uses for videos with unpublished likes
}

// storeHistory is what a task of COUNT remembers about its store from one attempt to the next.
type storeHistory struct {
	// differs is the reason why the store does not match the changelog. The reason is kept until the mismatch is
	// repaired, because a later check could miss the mismatch: new records may take the offsets of the lost ones.
	differs error

	// restoring is true once this process has begun to restore the store. After an
	// interruption, the restore continues from the data that the store already has.
	restoring bool
}

// stillOurs commits another barrier. A nil error means that the producer was not fenced, so no
// successor has written anything yet. A task that finds records missing calls stillOurs before it
// concludes that they are lost. If there is a successor, the records may not be lost at all: the
// successor may have published their likes, and then deleted the records.
func (t *countTask) stillOurs(ctx context.Context, p *producer, topic string) error {
	return p.commit(ctx, []*kgo.Record{{Topic: topic, Partition: t.partition, Key: barrierKey}})
}

// readTo is like [task.readOn], but subscribes to the barrier's partition at the given offset.
func (t *countTask) readTo(
	ctx context.Context, barrier *kgo.Record, from kgo.Offset, see func(*kgo.Record) error,
) error {
	sub := t.w.reader.subscribe(barrier.Topic, t.partition, from)
	defer sub.close()
	return t.readOn(ctx, sub, barrier, see)
}

// useMemory notes how many bytes the task's videos take. It returns the total for all tasks, in bytes.
func (t *countTask) useMemory(bytes int) (all int) {
	all = int(t.w.videoBytes.Add(int64(bytes - t.videoBytes)))
	t.videoBytes = bytes
	return all
}
