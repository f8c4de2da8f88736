package sink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/follow"
)

// nothingRead is the time in likes_offset_times of a partition that has not been read yet. Every record is later.
const nothingRead = 1

// storedOffset is what the database has stored for a partition of final counts.
type storedOffset struct {
	next   int64 // the offset to read
	newest int64 // the latest timestamp before it, in Unix milliseconds; 0 if unknown
	marked int64 // the offset that was last stored [withMarkers]; -1 if none
}

// isRewound reports whether the table was empty, and is to be filled with whatever Kafka has.
func (p storedOffset) isRewound() bool { return p.next == 0 && p.newest != nothingRead }

// hasMissed reports whether counts have expired unread, given the partition's first offset. A single offset is the
// marker of the last transaction that was read.
func (p storedOffset) hasMissed(start int64) bool { return start > p.next+1 }

// isUnsure reports whether offsets have expired unread that may all have been markers. Transactions interleave, so any
// number of those can follow the last count.
func (p storedOffset) isUnsure(start int64) bool { return p.marked != p.next && start > p.next }

// resume replaces each offset in the given map with the one at which to read on, and returns the map.
func (m *member) resume(ctx context.Context, from offsets) (offsets, error) {
	if _, err := m.checkOrigins(ctx, m.requests, m.finals); err != nil {
		return nil, err
	}
	stored, err := m.storedOffsets(ctx)
	if err != nil {
		return nil, err
	}
	kept, err := m.listGoal(ctx)
	if err != nil {
		return nil, err
	}
	var missed bool
	begun, unread := make(map[partition]int64), make(map[partition]int64)
	for topic, parts := range from {
		for part := range parts {
			p := partition{topic, part}
			start, end := kept.starts[topic][part].Offset, kept.ends[topic][part].Offset
			if m.windowless {
				parts[part] = kgo.NewOffset().At(end)
				m.moveTo(p, end)
				continue
			}
			at, found := stored[p]
			if found {
				m.remember(map[partition]int64{p: at.next})
			}
			// Without a stored offset, counts could expire unnoticed while the program is stopped.
			if at.isRewound() || at.isUnsure(start) || at.hasMissed(start) {
				switch {
				case at.isRewound():
				case at.isUnsure(start):
					m.finals.log.Warn(unsureOfGap, "topic", topic, "partition", part)
				default:
					missed = true
				}
				at = storedOffset{next: start, newest: nothingRead}
				begun[p], unread[p] = start, nothingRead
			}
			next, err := m.nextOffset(ctx, p, at, start, end)
			if err != nil {
				return nil, err
			}
			parts[part] = kgo.NewOffset().At(next)
			m.moveTo(p, next)
		}
	}
	if len(begun) == 0 {
		return from, nil
	}
	work := slices.Concat(m.guard(), storeOffsets(begun, unread))
	if missed {
		work = append(work, verbatim(addNote(gap, time.Now().UnixMilli()))...)
	}
	if _, err := m.db.transact(ctx, m.finals, work); err != nil {
		return nil, fmt.Errorf("store offsets: %w", err)
	}
	m.remember(begun)
	if missed {
		m.finals.lacks(gapReason)
	}
	return from, nil
}

// nextOffset returns where to read on in a partition with these bounds. If new records have taken offsets that were
// read, that is the first of them.
func (m *member) nextOffset(ctx context.Context, p partition, at storedOffset, start, end int64) (int64, error) {
	if at.newest > 0 && at.next > start {
		lost, err := follow.Rewritten(ctx, m.requests, p.topic, map[int32]int64{p.part: at.next}, at.newest)
		if first, is := lost[p.part]; is || err != nil {
			return first, err
		}
	}
	if at.next < start || at.next > end {
		return start, nil
	}
	return at.next, nil
}

func (m *member) storedOffsets(ctx context.Context) (map[partition]storedOffset, error) {
	rows, err := m.db.transact(ctx, m.finals, verbatim(`SELECT topic, part, next_offset, coalesce(newest, 0),
coalesce((SELECT m.newest FROM likes_offset_times m
  WHERE m.topic = '`+withMarkers+`' || likes_offsets.topic AND m.part = likes_offsets.part), -1)
FROM likes_offsets LEFT JOIN likes_offset_times USING (topic, part);
`))
	if err != nil {
		return nil, fmt.Errorf("read offsets: %w", err)
	}
	stored := make(map[partition]storedOffset)
	for _, r := range rows {
		var p partition
		var at storedOffset
		_, err := fmt.Sscan(strings.Join(r, " "), &p.topic, &p.part, &at.next, &at.newest, &at.marked)
		if err != nil {
			return nil, errors.Join(errors.New("read offsets: got "+strings.Join(r, ", ")), err)
		}
		stored[p] = at
	}
	return stored, nil
}

const unsureOfGap = "Kafka has deleted records after an offset that an earlier release has stored: " +
	"the table lacks windows only if counter-sql was stopped for about a week or more"

const gapReason = "the table lacks windows, because Kafka has deleted final counts before they were copied; " +
	"totals and newer windows are copied as usual: to accept the gap, " +
	`run "DELETE FROM likes_offset_times WHERE topic = '` + gap + `'" in the database`

// checkGap keeps the program unready for as long as the database has the note of a gap.
func (s *sink) checkGap(ctx context.Context) error {
	if s.windowless {
		return nil
	}
	rows, err := s.db.transact(ctx, s.finals, verbatim(selectNote(gap)))
	switch {
	case err != nil:
		return fmt.Errorf("look for a gap: %w", err)
	case len(rows) > 0:
		s.finals.lacks(gapReason)
	default:
		s.finals.lacks("")
	}
	return nil
}
