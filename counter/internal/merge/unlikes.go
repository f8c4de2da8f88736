package merge

import (
	"context"
	"math"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// The two ids name one page, but an unlike finds a pair only under its own id. So a merge reads the intents, and takes
// the like back for each viewer whose last click on either id was an unlike.

// unlikes is what the topic of intents says about the two videos.
type unlikes struct {
	next      []int64           // by partition, the first offset that is not read
	last      map[string]unlike // by viewer
	firstMove int64             // the time of the first move between the videos, by this run or an earlier one
}

type unlike struct {
	at    int64 // in Unix milliseconds
	ofOld bool
}

// readUnlikes reads the intents that have come since its last call.
func (m *merger) readUnlikes(ctx context.Context) error {
	u := &m.unlikes
	if u.next == nil {
		*u = unlikes{make([]int64, len(m.t.Intents.Partitions)), make(map[string]unlike), math.MaxInt64}
	}
	return m.t.ReadIntents(ctx, u.next, func(rec *kgo.Record, in pairs.Intent) error {
		switch at := rec.Timestamp.UnixMilli(); {
		case in.Op == pairs.Move && in.Video == m.from && in.To == m.to:
			u.firstMove = min(u.firstMove, at)
		case in.Op != pairs.Erase && in.Video != m.from && in.Video != m.to, at < u.last[in.Viewer].at:
		case viewers.HasHeader(rec, pairs.OperatorHeader):
		case viewers.HasHeader(rec, pairs.SentHeader): // the record that was forwarded has the time of the click
		case in.Op == pairs.Unlike:
			u.last[in.Viewer] = unlike{at, in.Video == m.from}
		default:
			delete(u.last, in.Viewer)
		}
		return nil
	})
}

// withdrawal returns the intent that takes a viewer's like of the new video back, if the viewer has asked for that.
func (m *merger) withdrawal(viewer string) (in pairs.Intent, asked bool) {
	u, asked := m.unlikes.last[viewer]
	in = pairs.Intent{Op: pairs.Unlike, Viewer: viewer, Video: m.to}
	in.Chore = pairs.Chore{Kind: likes.Imported, Until: u.at}
	if u.ofOld { // before the merge, it has found its pair; since then, this intent counts in its place
		in.Chore.Kind, asked = likes.Clicked, u.at >= m.unlikes.firstMove
	}
	return in, asked
}

// sweep sends the withdrawals that it has not sent yet. Most of them find no pair.
func (m *merger) sweep(ctx context.Context) error {
	if m.t == nil {
		return nil
	}
	if err := m.readUnlikes(ctx); err != nil || len(m.unlikes.last) == 0 {
		return err
	}
	defer clear(m.unlikes.last)
	return m.t.Perform(ctx, "checked", 0, func(send func(pairs.Intent) error) error {
		for viewer := range m.unlikes.last {
			if in, asked := m.withdrawal(viewer); asked {
				if err := send(in); err != nil {
					return err
				}
			}
		}
		return nil
	})
}
