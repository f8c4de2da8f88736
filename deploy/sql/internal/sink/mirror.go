package sink

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// mirror is a table with one row for each key of a compacted topic.
//
// Offsets alone cannot keep such a table right: a resize replaces the topic, and compaction removes tombstones. If the
// offsets may be useless, a new pass reads the topic from its start, and stamps each row that it writes. At its end, it
// deletes the rows of other passes. Emptying the table first would be simpler, but would leave queries without rows.
type mirror struct {
	topic, table string
	origin       string // a topic that a resize keeps, so that it gets a new id only if likes may be lost
	keys, values []column
	index        *index        // nil if the primary key suffices
	ifPresent    bool          // the table is not created, but kept up to date if it exists
	created      bool          // the table and its index were set up, which happens only once
	tombstones   time.Duration // how long the mirror relies on tombstones at most, whatever the topic's setting
	// row returns a record's columns. For a tombstone, values is nil; a nil key skips the record.
	row func(r *kgo.Record, partitions int) (key, values []string, err error)
	// settles is set if a resize moves keys within the topic. It reports whether a record proves that all have moved.
	settles func(r *kgo.Record, partitions int) bool
	// erase is set if the keys have rows in another table. It returns the statement that deletes those up to an
	// instant, for the keys that a query selects.
	erase func(query string, until time.Time) string
}

func (m mirror) layout() layout {
	return layout{name: m.table, keys: m.keys, values: append(slices.Clip(m.values), column{"pass", "bigint"})}
}

func (m *mirror) anyRow() string { return "SELECT 1 FROM " + m.table + " LIMIT 1;\n" }

// progress says which part of its topic a mirror holds. It is stored as JSON in likes_progress.
type progress struct {
	version int64 // how many transactions have changed the mirror
	empty   bool  // the table had no rows when this was loaded

	Origin  string          `json:"origin"`  // the id of the mirror's origin; empty if that was not recorded
	Source  string          `json:"source"`  // the topic's id and number of partitions
	Pass    int64           `json:"pass"`    // when the pass began, in microseconds since the epoch
	Next    map[int32]int64 `json:"next"`    // the next offset to read in each partition
	Newest  int64           `json:"newest"`  // the latest timestamp before them, in Unix milliseconds; 0 if unknown
	Current time.Time       `json:"current"` // no tombstone from before this time is still needed
	Swept   bool            `json:"swept"`   // the rows of other passes are deleted
	Moving  bool            `json:"moving"`  // keys may be on their way to other partitions, so the sweep must wait
	// Lapsed is set if nothing but a long absence has caused the pass. A key that it does not see was then erased.
	Lapsed bool `json:"lapsed,omitempty"`
}

// reached reports whether the mirror has read each partition up to the given offset.
func (p *progress) reached(ends map[int32]int64) bool {
	for part, end := range ends {
		if p.Next[part] < end {
			return false
		}
	}
	return true
}

// fits reports whether the offsets belong to the topic as it is now.
func (p *progress) fits(t extent) bool {
	for part, next := range p.Next {
		if next < t.starts[part] || next > t.ends[part] {
			return false
		}
	}
	return p.Source == t.source && len(p.Next) == len(t.starts)
}

// keepsKeys reports whether only tombstones can have removed the mirror's keys from the topic.
func (p *progress) keepsKeys(t extent) bool {
	for _, start := range t.starts {
		if start > 0 {
			return false
		}
	}
	return p.fits(t) && (p.Swept || p.Lapsed)
}

// isAbsent reports whether nobody has asked for the table, neither with an option nor by leaving it in the database.
func (m *mirror) isAbsent(ctx context.Context, db *database, st *status) (bool, error) {
	if !m.ifPresent {
		return false, nil
	}
	ours, err := db.ownTables(ctx, st, m.layout())
	return err == nil && len(ours) == 0, err
}

// load creates the mirror's tables the first time, if they are missing, and returns its progress. That of an empty
// table fits no topic, since somebody may have dropped or emptied the table.
func (m *mirror) load(ctx context.Context, db *database, st *status) (progress, error) {
	missing, err := db.missingTables(ctx, st, m.layout(), progressTable)
	if err != nil {
		return progress{}, err
	}
	if m.created && len(missing) > 0 {
		return progress{}, vanished("the table " + missing[0].name)
	}
	rows, err := db.createTables(ctx, st, missing, m.anyRow())
	if err == nil && m.index != nil && !m.created {
		err = db.createIndex(ctx, st, *m.index)
	}
	if err != nil {
		return progress{}, err
	}
	m.created = true
	p, err := m.storedProgress(ctx, db, st)
	if len(rows) == 0 {
		p.Source = ""
		p.empty = true
	}
	return p, err
}

func (m *mirror) storedProgress(ctx context.Context, db *database, st *status) (p progress, err error) {
	query := "SELECT version, progress FROM likes_progress WHERE name = " + quote(m.table) + ";\n"
	rows, err := db.transact(ctx, st, verbatim(query))
	if err != nil || len(rows) == 0 {
		return p, err
	}
	_, err = fmt.Sscan(rows[0][0], &p.version)
	if err == nil {
		err = json.Unmarshal([]byte(rows[0][len(rows[0])-1]), &p)
	}
	if err != nil {
		return p, fmt.Errorf("read likes_progress: %w: delete the row %s, and the topic is read again", err, m.table)
	}
	return p, nil
}

// store runs statements, and stores p, in one transaction. It fails if anyone else has stored progress since p was
// loaded. An instance that was suspended, or the client of one that was killed, thus cannot bring old values back.
func (m *mirror) store(ctx context.Context, db *database, st *status, p *progress, statements script) error {
	text, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("encode progress: %w", err)
	}
	// If the row is lost or has an unexpected version, the new version is NULL, which the column refuses.
	version := "1"
	if p.version > 0 {
		version = fmt.Sprintf("(SELECT %d FROM likes_progress WHERE name = %s)", p.version+1, quote(m.table))
	}
	guard := verbatim(fmt.Sprintf(`
INSERT INTO likes_progress VALUES (%s, %s, %s) ON CONFLICT (name) DO UPDATE SET progress = excluded.progress,
  version = CASE WHEN likes_progress.version = %d THEN excluded.version END;
`, quote(m.table), version, quote(string(text)), p.version))
	if !db.columnar { // DuckDB reads the table's keys anew for each statement
		statements = statements.inParts()
	}
	if _, err := db.transact(ctx, st, append(guard, statements...)); err != nil {
		return fmt.Errorf("store rows: %w", err)
	}
	p.version++
	return nil
}

// changes returns the statements that apply the last record of each key, and moves p past the records.
func (m *mirror) changes(records []*kgo.Record, p *progress) (script, error) {
	written, deleted := make(map[string]row), make(map[string]row)
	for _, r := range records {
		p.Next[r.Partition], p.Newest = r.Offset+1, max(p.Newest, r.Timestamp.UnixMilli())
		if r.Attrs.IsControl() {
			continue
		}
		p.Moving = p.Moving && !m.settles(r, len(p.Next))
		keys, values, err := m.row(r, len(p.Next))
		if err != nil {
			return nil, refusef("the topic %s cannot be copied beyond partition %d, offset %d: %v", m.topic, r.Partition, r.Offset, err)
		}
		if keys == nil {
			continue
		}
		key := strings.Join(keys, "\x00") // no id has this byte
		if values == nil {
			delete(written, key)
			deleted[key] = keys
		} else {
			delete(deleted, key)
			written[key] = slices.Concat(keys, values, row{number(p.Pass)})
		}
	}
	l := m.layout()
	return slices.Concat(
		l.remove(l.keys, slices.Collect(maps.Values(deleted))),
		l.upsert(slices.Collect(maps.Values(written))),
	), nil
}

// sweep returns the statements that delete the rows whose keys the pass has not seen.
func (m *mirror) sweep(p *progress) script {
	unseen := fmt.Sprintf("FROM %s WHERE pass <> %d", m.table, p.Pass)
	sql := "DELETE " + unseen + ";\n"
	if p.Lapsed && m.erase != nil {
		sql = m.erase("SELECT "+m.keys[0].name+" "+unseen, time.UnixMicro(p.Pass)) + sql
	}
	return verbatim(sql)
}
