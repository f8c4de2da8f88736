package sink

import (
	"fmt"
	"slices"
	"strings"

	"distributed-counter/likes"
)

// layout describes a table. Its keys are the primary key.
type layout struct {
	name         string
	keys, values []column
}

type column struct{ name, kind string }

var (
	partitionKey = []column{{"topic", "text"}, {"part", "int"}}

	likesTable = layout{
		name: "likes",
		keys: []column{{"video", "text"}, {"size", "text"}, {"window_start", "timestamptz"}},
		values: []column{
			{"window_end", "timestamptz"},
			{"likes", "bigint"}, {"unlikes", "bigint"}, {"late", "bigint"}, {"total", "bigint"},
		},
	}
	offsetsTable  = layout{name: "likes_offsets", keys: partitionKey, values: []column{{"next_offset", "bigint"}}}
	timesTable    = layout{name: "likes_offset_times", keys: partitionKey, values: []column{{"newest", "bigint"}}}
	progressTable = layout{
		name:   "likes_progress",
		keys:   []column{{"name", "text"}},
		values: []column{{"version", "bigint NOT NULL"}, {"progress", "text"}},
	}
)

// allTables are all that the program may create.
var allTables = []layout{
	likesTable, offsetsTable, timesTable, progressTable, totals(likes.Topics{}).layout(), viewerLikes("").layout(),
}

func isOurTable(name string) bool {
	return slices.ContainsFunc(allTables, func(l layout) bool { return l.name == name })
}

// tableNames returns the names of all tables as a list of literals.
func tableNames() string {
	var list []string
	for _, l := range allTables {
		list = append(list, quote(l.name))
	}
	return strings.Join(list, ", ")
}

// index describes an index that only users' queries need.
type index struct {
	name, on   string
	forRanges  bool   // a columnar database does not need it
	inColumnar *index // takes its place there, if it is not nil
}

// windowIndex serves the queries for all videos of a time, since the primary key begins with the video.
var windowIndex = index{name: "likes_size_window_start", on: "likes (size, window_start)", forRanges: true}

func (i index) create() string { return "CREATE INDEX IF NOT EXISTS " + i.name + " ON " + i.on + ";" }

func (l layout) columns() []column { return slices.Concat(l.keys, l.values) }

// create returns the statement that creates the table if it is missing.
func (l layout) create() string {
	var columns strings.Builder
	for _, c := range l.columns() {
		fmt.Fprintf(&columns, "%s %s, ", c.name, c.kind)
	}
	return fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s (%sPRIMARY KEY (%s));\n", l.name, &columns, names(l.keys))
}

// upsert returns the script that writes rows, whose keys must differ.
func (l layout) upsert(rows []row) script {
	var updates []string
	for _, c := range l.values {
		updates = append(updates, c.name+" = excluded."+c.name)
	}
	sql := fmt.Sprintf("INSERT INTO %s (%s) %s\nON CONFLICT (%s) DO UPDATE SET %s;\n",
		l.name, names(l.columns()), rowsMark, names(l.keys), strings.Join(updates, ", "))
	return l.withRows(sql, l.columns(), rows)
}

// remove returns the script that deletes the rows whose columns equal one of the given rows.
func (l layout) remove(columns []column, rows []row) script {
	return l.withRows(fmt.Sprintf("DELETE FROM %s WHERE %s;\n", l.name, amongRows(columns)), columns, rows)
}

// amongRows returns the condition that the columns equal one of a statement's rows.
func amongRows(columns []column) string {
	// Without the SELECT, SQLite reads the whole table if there are two columns.
	return fmt.Sprintf("(%s) IN (SELECT * FROM (%s) AS listed)", names(columns), rowsMark)
}

func names(columns []column) string {
	list := make([]string, len(columns))
	for i, c := range columns {
		list[i] = c.name
	}
	return strings.Join(list, ", ")
}
