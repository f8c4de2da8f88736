package topics

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/internal/health"
)

// DeleteRecords deletes the records of a partition below an offset.
func (t *Set) DeleteRecords(ctx context.Context, topic string, partition int32, offset int64) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	var below kadm.Offsets
	below.AddOffset(topic, partition, offset, -1)
	deleted, err := t.Admin.DeleteRecords(ctx, below)
	// Some brokers refuse an offset before the partition's start, where nothing is left to delete.
	if err = cmp.Or(err, deleted.Error()); err != nil && !errors.Is(err, kerr.OffsetOutOfRange) {
		return fmt.Errorf("delete records: %w", err)
	}
	return nil
}

// NoteRefusal notes whether Kafka keeps processors from deleting a topic's old records, and reports a change.
func (t *Set) NoteRefusal(topic string, refused bool) (changed bool) {
	before, _ := t.refused.Swap(topic, refused)
	return (before == true) != refused
}

// Refused returns what [Set.NoteRefusal] has noted last.
func (t *Set) Refused(topic string) bool {
	refused, _ := t.refused.Load(topic)
	return refused == true
}
