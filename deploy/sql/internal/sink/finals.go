package sink

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

const offsetsChanged = "the stored offsets have changed, as after a failover; continuing from them"

type partition struct {
	topic string
	part  int32
}

// partitionRows returns a row for each partition and its number.
func partitionRows(numbers map[partition]int64) []row {
	var rows []row
	for p, n := range numbers {
		rows = append(rows, row{p.topic, number(p.part), number(n)})
	}
	return rows
}

// storeOffsets returns the script that stores the next offsets, and the latest timestamps before them.
func storeOffsets(next, newest map[partition]int64) script {
	times := partitionRows(newest)
	for p, n := range next {
		times = append(times, row{withMarkers + p.topic, number(p.part), number(n)})
	}
	return slices.Concat(offsetsTable.upsert(partitionRows(next)), timesTable.upsert(times))
}

// expectOffsets returns a script that fails unless the database has the given offsets. So a writer can neither skip
// counts that a failover has lost, nor bring back those that its successor has erased.
func expectOffsets(next map[partition]int64) script {
	// The three databases share no statement that raises an error, so this one inserts its message twice, as a key.
	sql := fmt.Sprintf(`INSERT INTO likes_offsets (topic, part) SELECT %s, 0 FROM (VALUES (1), (2)) AS twice
WHERE (SELECT count(*) FROM likes_offsets WHERE %s) <> %d;
`, quote(offsetsChanged), amongRows(offsetsTable.columns()), len(next))
	return offsetsTable.withRows(sql, offsetsTable.columns(), partitionRows(next))
}

// writeNothing fails in a database that takes no writes.
const writeNothing = "UPDATE likes_offsets SET next_offset = 0 WHERE false;\n"

// rewindIfEmpty returns the SQL that makes an empty table likes start over, if that is wanted. Even if not, it fails
// in a database that takes no writes. It deletes no offsets, because the role may lack that right. It selects a row
// if counts will be copied a second time.
func rewindIfEmpty(wanted bool) string {
	empty := fmt.Sprintf(`%t AND NOT EXISTS (SELECT 1 FROM likes) AND NOT EXISTS (SELECT 1 FROM likes_offset_times t
WHERE t.topic = likes_offsets.topic AND t.part = likes_offsets.part AND newest = %d)`, wanted, nothingRead)
	return fmt.Sprintf(`SELECT 1 FROM likes_offsets WHERE next_offset > 0 AND %s LIMIT 1;
UPDATE likes_offsets SET next_offset = 0 WHERE %[1]s;
`, empty)
}

// nextOffsets returns the offset that follows the records in each of their partitions.
func nextOffsets(records []*kgo.Record) map[partition]int64 {
	next := make(map[partition]int64)
	for _, r := range records {
		next[partition{r.Topic, r.Partition}] = r.Offset + 1
	}
	return next
}

// statements returns the script that stores the counts in the given records, and the next offset to read in each
// partition. If a record is stored a second time, it overwrites the row that it created the first time.
func statements(records []*kgo.Record, topics likes.Topics) (script, error) {
	type series struct{ video, size string }
	newest := make(map[partition]int64)
	written := make(map[series]map[string]row) // by the window's start
	var erased []row
	for _, r := range records {
		p := partition{r.Topic, r.Partition}
		newest[p] = max(newest[p], r.Timestamp.UnixMilli())
		if r.Attrs.IsControl() { // its offset is stored too, or its expiry would look like a gap
			continue
		}
		if r.Value == nil { // an operator has erased the video
			if likes.CheckVideoID(r.Key) != nil {
				continue // no row has this key, and it cannot be quoted
			}
			size := likes.Windows[slices.Index(topics.Aggregations[:], r.Topic)].Name
			delete(written, series{string(r.Key), size})
			erased = append(erased, row{string(r.Key), size})
			continue
		}
		f, err := likes.ParseFinal(r.Value)
		if err == nil {
			err = errors.Join(likes.CheckVideoID([]byte(f.Video)), checkSize(f.Type))
		}
		if err != nil {
			return nil, fmt.Errorf("%s, partition %d, offset %d: %w", r.Topic, r.Partition, r.Offset, err)
		}
		s := series{string(f.Video), f.Type}
		if written[s] == nil {
			written[s] = make(map[string]row)
		}
		start := timestamp(f.Start)
		written[s][start] = row{
			s.video, s.size, start, timestamp(f.End),
			number(f.Count), number(f.Unlikes), number(f.Late), number(f.Total),
		}
	}
	var rows []row
	for _, windows := range written {
		rows = slices.AppendSeq(rows, maps.Values(windows))
	}
	// A statement for each row would cost a round trip each, which a distant server cannot do within the time limit.
	return slices.Concat(
		storeOffsets(nextOffsets(records), newest),
		likesTable.remove(likesTable.keys[:2], erased),
		likesTable.upsert(rows),
	), nil
}

// checkSize refuses a window's name that cannot be quoted.
func checkSize(size string) error {
	if strings.ContainsFunc(size, unicode.IsControl) {
		return fmt.Errorf("control character in the type %q", size)
	}
	return nil
}
