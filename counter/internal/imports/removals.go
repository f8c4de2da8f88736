package imports

import (
	"context"
	"encoding/binary"
	"math"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/spool"
)

// removals holds the unlikes and erasures in the topic of intents. VIEWER checks those that come after seen.
type removals struct {
	t       *viewers.Topics
	seen    []int64        // by partition, the first offset that is not read
	readAt  time.Time      // when seen was listed
	earlier spool.Sorter   // those from before the import, by the key of their row; the value is the time
	recent  pairs.Removals // those since
	undo    bool           // leaves out the removals of counter unlike and counter merge
}

func (r *removals) close() { r.earlier.Close() }

func (r *removals) readEarlier(ctx context.Context) error {
	r.recent = make(pairs.Removals)
	return r.read(ctx, func(in pairs.Intent, at int64) error {
		return r.earlier.Add(pairs.Row{Viewer: in.Viewer, Video: in.Video}.AppendKey(nil), binary.AppendVarint(nil, at))
	})
}

// readRecent reads on, unless it has just done so. That only spares VIEWER some reading.
func (r *removals) readRecent(ctx context.Context) error {
	const every = 5 * time.Second
	if time.Since(r.readAt) < every {
		return nil
	}
	return r.read(ctx, func(in pairs.Intent, _ int64) error {
		r.recent.Note(in, math.MaxInt64) // it is later than any pair of a file that was read before
		return nil
	})
}

// read passes the removals that were not read yet to see, with their times.
func (r *removals) read(ctx context.Context, see func(pairs.Intent, int64) error) error {
	r.readAt = time.Now()
	return r.t.ReadIntents(ctx, r.seen, func(rec *kgo.Record, in pairs.Intent) error {
		if in.Op == pairs.Like || r.undo && viewers.HasHeader(rec, pairs.OperatorHeader) {
			return nil
		}
		return see(in, viewers.SentAt(rec))
	})
}

// without returns each, less the pairs that earlier removals cover. Both are in the order of viewers and videos.
func (r *removals) without(each func(func(pairs.Row) error) error) func(func(pairs.Row) error) error {
	return func(see func(pairs.Row) error) error {
		removal := spool.NewCursor(func(see func(pairs.Row) error) error {
			return r.earlier.Each(func(key, value []byte) error {
				viewer, video, _ := strings.Cut(string(key), "\t")
				at, _ := binary.Varint(value)
				return see(pairs.Row{Viewer: viewer, Video: video, At: at})
			})
		})
		defer removal.Close()
		var erased, unliked pairs.Row // the last of each kind up to the present pair
		return each(func(row pairs.Row) error {
			for m := &removal.Value; removal.OK && m.Viewer <= row.Viewer; removal.Next() {
				if m.Viewer == row.Viewer && m.Video > row.Video {
					break
				}
				last := &unliked
				if m.Video == "" {
					last = &erased
				}
				if m.Viewer != last.Viewer || m.Video != last.Video || m.At > last.At {
					*last = *m
				}
			}
			if removal.Err != nil || erased.Viewer == row.Viewer && erased.At >= row.At ||
				unliked.Viewer == row.Viewer && unliked.Video == row.Video && unliked.At >= row.At {
				return removal.Err
			}
			return see(row)
		})
	}
}
