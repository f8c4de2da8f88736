package offsetmeta

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/kafka/kclient"
)

// Committed is an offset of a group, with its notes.
type Committed struct {
	Offset
	At  int64
	Err error // why Kafka has not given this offset
}

// Partitions holds the offsets of a group in one topic.
type Partitions map[int32]Committed

// Of returns the offsets that processors have committed in the topic with the given id. It leaves out those of other
// programs, of an earlier topic with that name, and copies from another cluster.
func (all Partitions) Of(id [16]byte) Partitions {
	own, topic := make(Partitions), hex.EncodeToString(id[:])
	for p, c := range all {
		if c.Topic == topic {
			own[p] = c
		}
	}
	return own
}

// Fetch returns the offsets of a group by topic. A group that does not exist has none.
//
// Kafka 4.2 names their topics by id. The client looks the names up in a cache, which a concurrent request can empty. A
// topic then comes without a name, and would seem to have no offsets. So Fetch asks again, but not forever, since the
// topic may have been deleted.
func Fetch(ctx context.Context, admin *kadm.Client, group string) (map[string]Partitions, error) {
	var offsets kadm.OffsetResponses
	for range 3 {
		var err error
		offsets, err = kclient.AskAgain(func() (kadm.OffsetResponses, error) { return admin.FetchOffsets(ctx, group) })
		if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
			return nil, fmt.Errorf("fetch offsets of group %s: %w", group, err)
		}
		if offsets[""] == nil {
			break
		}
	}
	all := make(map[string]Partitions, len(offsets))
	for topic, partitions := range offsets {
		all[topic] = make(Partitions, len(partitions))
		for p, o := range partitions {
			all[topic][p] = Committed{Parse(o.Metadata), o.At, o.Err}
		}
	}
	return all, nil
}
