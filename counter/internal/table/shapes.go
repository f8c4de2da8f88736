package table

import (
	"regexp"

	"distributed-counter/counter/internal/doubt"
)

// A shape is a kind of text that holds a table, but is none.
type shape struct {
	begins *regexp.Regexp
	what   string // with a command that writes a readable file
	// deceives is true if the text could be read without an error, and wrongly.
	deceives bool
}

var jsonMap = shape{
	begins: regexp.MustCompile(`^\s*\{(\s*"([^"\\]|\\.)*"\s*:\s*"?-?\d+"?\s*,)*\s*"([^"\\]|\\.)*"\s*:\s*"?-?\d+"?\s*\}\s*$`),
	what:   "one JSON object with a member for each video: convert it with jq -c 'to_entries[] | {video: .key, total: .value}' FILE",
}

var shapes = []shape{
	{begins: regexp.MustCompile(`^--\s+-- PostgreSQL database dump|(?m)^COPY \S+ (\(.*\) )?FROM stdin;`),
		what: `a script of pg_dump: export the table with psql -c '\copy TABLE to likes.csv csv header'`},
	{begins: regexp.MustCompile(`(?m)^(-- (MySQL|MariaDB) dump|INSERT INTO |CREATE TABLE )`),
		what: "a script of SQL: export the table with mysql --batch -e 'SELECT * FROM TABLE', or with sqlite3 -csv -header DATABASE 'SELECT * FROM TABLE'"},
	{what: redisHash, deceives: true,
		begins: regexp.MustCompile(`^("([^"\\\n]|\\.)*","-?\d+",)+"([^"\\\n]|\\.)*","-?\d+"\s*$`)},
	{begins: regexp.MustCompile(`^ *1\) ".*"\s+2\) "|^(.+\r?\n-?\d+\r?\n){2}`), what: redisHash},
	{begins: regexp.MustCompile(`^((-?\d+|NULL),)*'([^'\n]|'')*'(,('([^'\n]|'')*'|-?[\d.]+|NULL))*\r?(\n|$)`), deceives: true,
		what: "rows of SQL values, as sqlite3 -quote writes them: export the table with sqlite3 -csv -header DATABASE 'SELECT * FROM TABLE'"},
	jsonMap,
}

const redisHash = "a list of Redis, with ids and totals in turn: export it with redis-cli --raw hgetall KEY | paste - -"

// shapeOf returns the shape of a file that begins with data, or nil.
func shapeOf(data []byte) *shape {
	for i, s := range shapes {
		if s.begins.Match(data) {
			return &shapes[i]
		}
	}
	return nil
}

// refusal names the shape. The second sentence is for a table that only looks like it.
func (s *shape) refusal(otherwise string) error {
	return doubt.NoTable.Errorf("the file is %s\nIf it is a table after all, %s", s.what, otherwise)
}
