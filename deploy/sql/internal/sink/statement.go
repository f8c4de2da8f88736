package sink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// row has the values of some columns, as text without quotes.
type row = []string

// statement is SQL, and the rows that it works on. Only the rows may have users' text.
type statement struct {
	sql     string // has rowsMark if there are rows; otherwise it may be several statements
	table   string
	columns []column // of the table, one for each value of a row
	rows    []row
}

// rowsMark stands for a query that yields a statement's rows.
const rowsMark = "{rows}"

// script is the work of one transaction.
type script []statement

// withRows returns a script of one statement, or an empty one if there are no rows. It sorts the rows, so that two
// writers take their locks in the same order.
func (l layout) withRows(sql string, columns []column, rows []row) script {
	if len(rows) == 0 {
		return nil
	}
	slices.SortFunc(rows, slices.Compare)
	return script{{sql, l.name, columns, rows}}
}

// inParts divides long statements, each of which must treat its rows one by one. A list of VALUES takes far more memory
// in the database than its text does.
func (s script) inParts() (parts script) {
	for _, whole := range s {
		if len(whole.rows) == 0 {
			parts = append(parts, whole)
		}
		for rows := range slices.Chunk(whole.rows, atOnce) {
			parts = append(parts, statement{whole.sql, whole.table, whole.columns, rows})
		}
	}
	return parts
}

// verbatim returns a script that has no users' text.
func verbatim(sql string) script { return script{{sql: sql}} }

// withLiterals returns the script for a command-line client. The function 'query' writes the query for [rowsMark].
func (s script) withLiterals(query func(statement) string) string {
	var text strings.Builder
	for _, st := range s {
		text.WriteString(strings.Replace(st.sql, rowsMark, query(st), 1))
	}
	return text.String()
}

func (s statement) values() string {
	rows := make([]string, len(s.rows))
	literals := make([]string, len(s.columns))
	for i, r := range s.rows {
		for j, value := range r {
			literals[j] = s.columns[j].literal(value)
		}
		rows[i] = strings.Join(literals, ", ")
	}
	return "VALUES (" + strings.Join(rows, "),\n(") + ")"
}

// splitColumns is like values, for DuckDB, which spends far more time on a literal than on storing it. Each column is
// one literal, with tabs between its values. No value has a control character.
func (s statement) splitColumns() string {
	columns := make([]string, len(s.columns))
	values := make([]string, len(s.rows))
	for j, c := range s.columns {
		for i, r := range s.rows {
			values[i] = r[j]
		}
		list := "string_split(" + quote(strings.Join(values, "\t")) + ", chr(9))"
		if c.isNumber() {
			list += "::bigint[]"
		}
		columns[j] = "unnest(" + list + ") AS " + c.name
	}
	return "SELECT " + strings.Join(columns, ", ")
}

// withParameters returns the statement for PostgreSQL, and an array for each column as its parameters.
func (s statement) withParameters() (sql string, arrays [][]byte) {
	var columns []string
	for i, c := range s.columns {
		// coalesce gives the parameter the type that the column really has. A user may have made it a uuid.
		columns = append(columns, fmt.Sprintf("unnest(coalesce($%d, ARRAY[(NULL::%s).%s]))", i+1, s.table, c.name))
		arrays = append(arrays, s.array(i))
	}
	return strings.Replace(s.sql, rowsMark, "SELECT "+strings.Join(columns, ", "), 1), arrays
}

var arrayEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// array returns a column's values in PostgreSQL's notation for arrays.
func (s statement) array(column int) []byte {
	text := []byte{'{'}
	for _, r := range s.rows {
		text = append(text, '"')
		text = append(text, arrayEscaper.Replace(r[column])...)
		text = append(text, '"', ',')
	}
	text[len(text)-1] = '}'
	return text
}

func (c column) isNumber() bool { return c.kind == "int" || c.kind == "bigint" }

func (c column) literal(value string) string {
	if c.isNumber() {
		return value
	}
	return quote(value)
}

// quote returns text as a SQL string literal. Video ids come from clients, but a valid id has no control characters,
// so only quotes need escaping.
func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

func number[N int32 | int64 | uint64](n N) string {
	if n < 0 {
		return strconv.FormatInt(int64(n), 10)
	}
	return strconv.FormatUint(uint64(n), 10)
}

// timestamp returns an instant as a value. SQLite keeps and compares timestamps as text, so all must have the same
// length.
func timestamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05.000Z") }
