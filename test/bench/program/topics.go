package program

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
)

// CheckEmpty returns an error if the broker has topics. A benchmark that calls [DeleteTopics] calls it first.
func CheckEmpty(ctx context.Context, admin *kadm.Client) error {
	topics, err := admin.ListTopics(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	if len(topics) > 0 {
		return errors.New("the broker has topics, and each run deletes all: use an empty one")
	}
	return nil
}

// DeleteTopics deletes all topics of the broker.
func DeleteTopics(ctx context.Context, admin *kadm.Client) error {
	topics, err := admin.ListTopics(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	deleted, err := admin.DeleteTopics(ctx, topics.Names()...)
	if err := errors.Join(err, deleted.Error()); err != nil {
		return fmt.Errorf("delete topics: %w", err)
	}
	return nil
}
