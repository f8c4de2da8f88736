package sink

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
)

// refilling is a warning, because a table that was lost looks like one that a job has drained.
const refilling = "filling an empty table again, also with rows that it has had before: " +
	"if a job moves its rows elsewhere, see docs/reference/sql.md#moving-rows-to-an-archive"

// warnOfOtherSchemas warns of a second set of our tables, which the user may have meant.
func (db *database) warnOfOtherSchemas(ctx context.Context, st *status) {
	if db.otherSchemas == "" {
		return
	}
	rows, _ := db.transact(ctx, st, verbatim(db.otherSchemas)) // the next transaction reports an outage
	for _, row := range rows {
		st.log.Warn("another schema has this program's tables too, and this instance does not update those: "+
			"name the right schema in DATABASE_URL, as in postgres://host/database?schema=public",
			"schema", row[0], "other_schema", row[len(row)-1])
	}
}

// checkEncoding refuses a database that would garble ids. SQL_ASCII keeps any bytes as they are.
func (db *database) checkEncoding(ctx context.Context, st *status) error {
	if !db.server {
		return nil
	}
	const query = "SELECT setting FROM current_setting('server_encoding') setting WHERE setting NOT IN ('UTF8', 'SQL_ASCII');\n"
	rows, err := db.transact(ctx, st, verbatim(query))
	if err != nil || len(rows) == 0 {
		return err
	}
	return fmt.Errorf("the database has the encoding %s, which cannot hold every id: "+
		`run "CREATE DATABASE likes ENCODING 'UTF8' LOCALE 'C' TEMPLATE template0", and name that one in DATABASE_URL`, rows[0][0])
}

// columnsOf returns the names of the columns of those tables that exist.
func (db *database) columnsOf(ctx context.Context, st *status, tables []layout) (map[string][]string, error) {
	var query strings.Builder
	for _, l := range tables {
		fmt.Fprintf(&query, db.columns, quote(l.name))
	}
	rows, err := db.transact(ctx, st, verbatim(query.String()))
	if err != nil {
		return nil, fmt.Errorf("open the database of DATABASE_URL: %w", err)
	}
	found := make(map[string][]string)
	for _, row := range rows {
		found[row[0]] = append(found[row[0]], row[1:]...)
	}
	return found, nil
}

// lacks returns a column of the table that is not among the given ones, or "". The user may have added others.
func (l layout) lacks(has []string) string {
	for _, c := range l.columns() {
		if !slices.Contains(has, c.name) {
			return c.name
		}
	}
	return ""
}

// ownTables returns those of the tables that exist, and are not another program's.
func (db *database) ownTables(ctx context.Context, st *status, tables ...layout) ([]layout, error) {
	found, err := db.columnsOf(ctx, st, tables)
	return slices.DeleteFunc(slices.Clone(tables), func(l layout) bool { return l.lacks(found[l.name]) != "" }), err
}

// missingTables returns those of our tables that do not exist. It refuses a table that has the name of one of ours, but
// lacks one of its columns.
func (db *database) missingTables(ctx context.Context, st *status, ours ...layout) (missing []layout, err error) {
	found, err := db.columnsOf(ctx, st, ours)
	if err != nil {
		return nil, err
	}
	remedy := "name another file in DATABASE_URL"
	if db.server {
		remedy = "run CREATE SCHEMA counts, and name that schema in DATABASE_URL, as in postgres://host/database?schema=counts"
	}
	for _, l := range ours {
		has, exists := found[l.name]
		if !exists {
			missing = append(missing, l)
			continue
		}
		if name := l.lacks(has); name != "" {
			return nil, fmt.Errorf("the table %s belongs to another program, since it has no column %s: %s",
				l.name, name, remedy)
		}
	}
	return missing, nil
}

// createTables creates tables, and runs further SQL in the same transaction. It must get only missing tables, because
// PostgreSQL demands the right to create even for CREATE TABLE IF NOT EXISTS.
func (db *database) createTables(ctx context.Context, st *status, missing []layout, then string) ([]row, error) {
	var create strings.Builder
	for _, l := range missing {
		create.WriteString(l.create() + db.rightsOfNew(l))
	}
	rows, err := db.transact(ctx, st, verbatim(create.String()+then))
	switch {
	case err == nil:
		db.reportRights(ctx, st, missing)
		return rows, nil
	case lacksSchema(err):
		return nil, fmt.Errorf("create the schema that DATABASE_URL names, and grant USAGE and CREATE on it: %w", err)
	case isDenied(err) && len(missing) > 0:
		return nil, fmt.Errorf("create the table %s: %w: grant the role CREATE on the schema", missing[0].name, err)
	case isDenied(err):
		return nil, fmt.Errorf("%w: grant the role SELECT, INSERT, UPDATE, DELETE on this program's tables", err)
	}
	return nil, fmt.Errorf("set up the tables: %w", err)
}

// hideFiles keeps viewers' ids from other users. An existing file keeps the rights of its group, which may be a reader.
func (db *database) hideFiles(log *slog.Logger) {
	if !createPrivately() {
		return
	}
	for _, file := range db.files {
		if info, err := os.Stat(file); err == nil && info.Mode()&0o007 != 0 {
			if err := os.Chmod(file, info.Mode()&^0o007); err != nil {
				log.Warn("every user can read who likes what: run chmod o= on the file as its owner", "err", err)
			}
		}
	}
}

// createIndex creates an index if it is missing. Copying needs none, so a role that may not create it only warns.
func (db *database) createIndex(ctx context.Context, st *status, i index) error {
	if i.forRanges && db.columnar {
		if i.inColumnar == nil {
			return nil
		}
		i = *i.inColumnar
	}
	// In PostgreSQL, only the table's owner may even say CREATE INDEX IF NOT EXISTS.
	found, err := db.transact(ctx, st, verbatim(fmt.Sprintf(db.index, quote(i.name))))
	if err == nil && len(found) == 0 {
		_, err = db.transact(ctx, st, verbatim(i.create()+"\n"))
	}
	switch {
	case err == nil:
	case isOutage(err) || ctx.Err() != nil:
		return fmt.Errorf("create an index: %w", err)
	default:
		st.log.Warn("some queries are slow until the table's owner creates an index", "statement", i.create(), "err", err)
	}
	return nil
}
