package offsetmeta

import (
	"context"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/kclient"
)

// Fetch returns the offsets of a group, with their notes.
//
// Kafka 4.2 names their topics by id. The client looks the names up in a cache, which a concurrent request can empty. A
// topic then comes without a name, and would seem to have no offsets. So Fetch asks again, but not forever, since the
// topic may have been deleted.
func Fetch(ctx context.Context, admin *kadm.Client, group string) (offsets kadm.OffsetResponses, err error) {
	for range 3 {
		offsets, err = kclient.AskAgain(func() (kadm.OffsetResponses, error) { return admin.FetchOffsets(ctx, group) })
		if err != nil || offsets[""] == nil {
			break
		}
	}
	return offsets, err
}
