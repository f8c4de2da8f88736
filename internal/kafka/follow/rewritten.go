package follow

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

// Rewritten returns the partitions that have lost records before a reader's next offsets, each with the offset at
// which the new records begin. No record that the reader has passed is later than newest, in Unix milliseconds.
//
// Only time can show this after Kafka's folder was put back from a copy, since new records then get the offsets and
// the leader epochs of the lost ones.
func Rewritten(
	ctx context.Context, cl *kgo.Client, topic string, next map[int32]int64, newest int64,
) (map[int32]int64, error) {
	later, err := kclient.ListSince(ctx, cl, newest+1, topic)
	// A broker cannot search a batch that nobody can read. That must not keep a reader from starting for good.
	maps.DeleteFunc(later[topic], func(_ int32, o kadm.ListedOffset) bool {
		return errors.Is(o.Err, kerr.CorruptMessage) || errors.Is(o.Err, kerr.InvalidRecord) ||
			errors.Is(o.Err, kerr.UnknownServerError)
	})
	if err = errors.Join(err, later.Error()); err != nil {
		return nil, fmt.Errorf("check the saved offsets of %s: %w", topic, err)
	}
	from := make(map[int32]int64)
	for p, first := range later[topic] {
		if first.Offset < next[p] {
			from[p] = first.Offset
		}
	}
	return from, nil
}
