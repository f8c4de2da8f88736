package probe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
)

// Board times likes until they are in the running counts in Kafka. Its videos must get no likes from elsewhere.
type Board struct {
	Delays

	videos   []string
	accounts map[string]*account
	turns    atomic.Uint64
}

type account struct {
	likes Ledger
	view  View
}

// NewBoard returns a board for videos that have no likes yet.
func NewBoard(videos []string) *Board {
	b := &Board{videos: videos, accounts: make(map[string]*account)}
	for _, v := range videos {
		b.accounts[v] = new(account)
	}
	return b
}

// Take returns the video whose turn it is. The caller must send it that many likes at once; the last one is timed.
func (b *Board) Take(likes int) string {
	video := b.videos[(b.turns.Add(1)-1)%uint64(len(b.videos))]
	now := time.Now()
	for i := range likes {
		b.accounts[video].likes.Note(now, i == likes-1)
	}
	return video
}

// See notes a running count, which was read at the given time. It ignores those of other videos.
func (b *Board) See(r *kgo.Record, at time.Time) error {
	a := b.accounts[string(r.Key)]
	if a == nil {
		return nil
	}
	var counts struct {
		Total int64 `json:"total"`
	}
	if err := json.Unmarshal(r.Value, &counts); err != nil {
		return fmt.Errorf("parse the running count %q: %w", r.Value, err)
	}
	if err := a.view.See(&a.likes, counts.Total, at, &b.Delays); err != nil {
		return fmt.Errorf("check the running count of %s: %w", r.Key, err)
	}
	return nil
}

// Wait waits until the total of every video is exact.
func (b *Board) Wait(ctx context.Context, within time.Duration) error {
	var missing int64
	err := wait.Until(ctx, 10*time.Millisecond, within, func() (bool, error) {
		missing = 0
		for _, a := range b.accounts {
			missing += a.likes.Sent() - a.view.Total()
		}
		return missing == 0, nil
	})
	if errors.Is(err, wait.ErrTooLong) {
		return fmt.Errorf("%d likes are still in no running count after %v", missing, within)
	}
	return context.Cause(ctx)
}
