package sink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/follow"
	"distributed-counter/likes"
)

// tables is the script that creates the tables for final counts, if they are missing.
const tables = `
CREATE TABLE IF NOT EXISTS likes (
  video text, size text, window_start timestamptz, window_end timestamptz,
  likes bigint, unlikes bigint, late bigint, total bigint,
  PRIMARY KEY (video, size, window_start));
CREATE TABLE IF NOT EXISTS likes_offsets (
  topic text, part int, next_offset bigint,
  PRIMARY KEY (topic, part));
CREATE TABLE IF NOT EXISTS likes_offset_times (
  topic text, part int, newest bigint,
  PRIMARY KEY (topic, part));
`

// offsets replaces each offset in the given map with the offset that the database has stored, and returns the map.
// If the database has no offset for a partition, the map's entry stays unchanged. If new records have taken offsets
// that were read, the entry is the first of them.
func (db *database) offsets(
	ctx context.Context, admin *kadm.Client, from map[string]map[int32]kgo.Offset,
) (map[string]map[int32]kgo.Offset, error) {
	rows, err := db.run(ctx, `SELECT topic, part, next_offset, coalesce(newest, 0)
FROM likes_offsets LEFT JOIN likes_offset_times USING (topic, part);`)
	if err != nil {
		return nil, fmt.Errorf("read offsets: %w", err)
	}
	for _, row := range rows {
		var part int32
		var next, newest int64
		if len(row) != 4 {
			return nil, fmt.Errorf("read offsets: got %q, expected a topic, a partition, an offset and a time", row)
		}
		if _, err := fmt.Sscan(strings.Join(row[1:], " "), &part, &next, &newest); err != nil {
			return nil, fmt.Errorf("read offsets: got %q: %w", row, err)
		}
		if _, assigned := from[row[0]][part]; !assigned {
			continue
		}
		if newest > 0 {
			lost, err := follow.Rewritten(ctx, admin, row[0], map[int32]int64{part: next}, newest)
			if err != nil {
				return nil, err
			}
			if first, is := lost[part]; is {
				next = first
			}
		}
		from[row[0]][part] = kgo.NewOffset().At(next)
	}
	return from, nil
}

// statements returns a SQL transaction that stores the counts in the given records, and the next offset to read
// in each partition. If a record is stored a second time, it overwrites the row that it created the first time.
func statements(records []*kgo.Record, topics likes.Topics) (string, error) {
	type partition struct {
		topic string
		part  int32
	}
	next, newest := make(map[partition]int64), make(map[partition]int64)
	var b strings.Builder
	b.WriteString("BEGIN;\n")
	for _, r := range records {
		p := partition{r.Topic, r.Partition}
		next[p], newest[p] = r.Offset+1, max(newest[p], r.Timestamp.UnixMilli())
		if r.Value == nil { // an operator has erased the video
			if likes.CheckVideoID(r.Key) != nil {
				continue // no row has this key, and it cannot be quoted
			}
			size := likes.Windows[slices.Index(topics.Aggregations[:], r.Topic)].Name
			fmt.Fprintf(&b, "DELETE FROM likes WHERE video = %s AND size = %s;\n", quote(string(r.Key)), quote(size))
			continue
		}
		f, err := likes.ParseFinal(r.Value)
		if err == nil {
			err = errors.Join(likes.CheckVideoID([]byte(f.Video)), checkSize(f.Type))
		}
		if err != nil {
			return "", fmt.Errorf("%s, partition %d, offset %d: %w", r.Topic, r.Partition, r.Offset, err)
		}
		fmt.Fprintf(&b, "INSERT INTO likes VALUES (%s, %s, %s, %s, %d, %d, %d, %d) ON CONFLICT (video, size, window_start) DO UPDATE "+
			"SET likes = excluded.likes, unlikes = excluded.unlikes, late = excluded.late, total = excluded.total;\n",
			quote(string(f.Video)), quote(f.Type), timestamp(f.Start), timestamp(f.End),
			f.Count, f.Unlikes, f.Late, f.Total)
	}
	for p, offset := range next {
		fmt.Fprintf(&b, "INSERT INTO likes_offsets VALUES (%s, %d, %d) "+
			"ON CONFLICT (topic, part) DO UPDATE SET next_offset = excluded.next_offset;\n", quote(p.topic), p.part, offset)
		fmt.Fprintf(&b, "INSERT INTO likes_offset_times VALUES (%s, %d, %d) "+
			"ON CONFLICT (topic, part) DO UPDATE SET newest = excluded.newest;\n", quote(p.topic), p.part, newest[p])
	}
	b.WriteString("COMMIT;\n")
	return b.String(), nil
}

// checkSize refuses a window's name that cannot be quoted.
func checkSize(size string) error {
	if strings.ContainsFunc(size, unicode.IsControl) {
		return fmt.Errorf("control character in the type %q", size)
	}
	return nil
}

// quote returns text as a SQL string literal. Video ids come from clients, but a valid id has no control characters,
// so only quotes need escaping.
func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// timestamp returns an instant as a SQL literal. SQLite keeps and compares timestamps as text, so all these
// literals must have the same length.
func timestamp(t time.Time) string { return t.UTC().Format("'2006-01-02 15:04:05.000Z'") }
