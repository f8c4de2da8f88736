package pipeline

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
)

// checkResize checks whether "counter resize" is changing the number of partitions, or was interrupted while it did so.
// In either case, checkResize returns an error that ends the process. Without this check, a processor would create the
// topics that the resize has deleted, and begin all counts at zero.
func (w *worker) checkResize(ctx context.Context) error {
	topic := w.cfg.Topics.Resize
	listed, err := w.admin.ListTopics(ctx, topic)
	if err == nil {
		err = listed[topic].Err
	}
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return nil
	case err != nil:
		return fmt.Errorf("list topic %s: %w", topic, err)
	}
	return stopf("topic %s exists: the counts are being moved to another number of partitions, or such a move was interrupted: start this processor when \"counter resize --partitions N\" has finished; to undo the move, run that command with the previous N", topic)
}
