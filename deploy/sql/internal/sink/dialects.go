package sink

import (
	"fmt"
	"os"
	"time"
)

// psqlSetup makes psql and the server read a literal as [quote] means it, whatever their settings: a backslash is an
// ordinary character, and no client encoding merges a quote with the byte before it.
const psqlSetup = `SET standard_conforming_strings = on;
SELECT set_config('client_encoding', current_setting('server_encoding'), false) \gset
`

// postgresBegin makes the server give up when the client does. Otherwise, the session of a silent connection would keep
// its locks for hours. The settings are local, because a pooler passes the session on to other programs.
const postgresBegin = `BEGIN;
SET LOCAL idle_in_transaction_session_timeout = %d;
SET LOCAL statement_timeout = %[1]d;
`

// postgresOtherSchemas selects the current schema beside each other one that has our tables, if the choice may be an
// accident: PostgreSQL prefers a schema with the role's name, and then the first of the search path.
const postgresOtherSchemas = `SELECT current_schema(), nspname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
WHERE relname = 'likes_offsets' AND nspname <> current_schema()
AND (current_schema() = current_user OR nspname = ANY (current_schemas(false)));
`

// postgresPlace selects the ids of the database and of a table. Replicas have the same ones, and restored dumps others.
const postgresPlace = "SELECT oid, 'likes_offsets'::regclass::oid FROM pg_database WHERE datname = current_database();\n"

// environ returns the variables that psql gets beside the URL.
func (c *connection) environ() []string {
	env := []string{"LANGUAGE=en"} // for clientOutage
	if c.password != "" {
		env = append(env, "PGPASSWORD="+c.password) // every user of the machine can read a process's arguments
	}
	if os.Getenv("PGCONNECT_TIMEOUT") == "" {
		env = append(env, "PGCONNECT_TIMEOUT=10") // after which psql tries the next host
	}
	if file := systemAuthorities(); file != "" && c.protect.verifies() {
		env = append(env, "PGSSLROOTCERT="+file) // sslrootcert in the URL or a service file overrides it
	}
	return env
}

func postgres(c connection) *database {
	var schema string
	if c.schema != "" {
		schema = "SELECT set_config('search_path', " + quote(c.schema) + ", true) \\gset\n"
	}
	url := c.url()
	db := &database{
		client: []string{
			"psql", "--no-psqlrc", "--quiet", "--tuples-only", "--no-align",
			"--set=ON_ERROR_STOP=1", "--set=VERBOSITY=verbose", url,
		},
		env:   c.environ(),
		setup: psqlSetup,
		begin: func(limit time.Duration) string { return fmt.Sprintf(postgresBegin, limit.Milliseconds()) + schema },
		columns: "SELECT %s, attname FROM pg_attribute " +
			"WHERE attrelid = to_regclass(quote_ident(current_schema()) || '.' || %[1]s);\n",
		rows:           statement.values,
		commit:         "COMMIT;\n",
		index:          "SELECT 1 WHERE to_regclass(quote_ident(current_schema()) || '.' || %s) IS NOT NULL;\n",
		server:         true,
		place:          postgresPlace,
		hex:            "encode(convert_to(%s::text, current_setting('server_encoding')), 'hex')",
		mayQuoteSecret: c.mayQuoteSecret || passwordWord.MatchString(url),
	}
	if c.schema == "" {
		db.otherSchemas = postgresOtherSchemas
	}
	db.driver = &driver{db: db, target: c}
	return db
}

// sqliteSetup keeps a client that ends from locking the file, and from deleting the two files of the write-ahead log.
// A reader that may not write in the folder cannot create them. It also overwrites what is deleted. With the
// default cache of 2 MB, a long transaction would write a page of an index again for nearly each row.
const sqliteSetup = ".output " + os.DevNull + `
.dbconfig no_ckpt_on_close on
PRAGMA secure_delete = on;
PRAGMA cache_size = -65536;
.output
`

// sqliteCommit empties the write-ahead log into the main file, as far as it can without waiting for a reader.
const sqliteCommit = "COMMIT;\n.output " + os.DevNull + `
.timeout 0
PRAGMA wal_checkpoint(TRUNCATE);
`

func sqlite(path string) *database {
	return &database{
		// With this timeout, a write waits up to ten seconds while other programs use the database.
		client: []string{"sqlite3", "-init", os.DevNull, "-cmd", ".timeout 10000", "-bail", "-list", "-noheader", path},
		setup:  sqliteSetup,
		// A transaction that begins as a reader would not wait for another writer.
		begin:   func(time.Duration) string { return "BEGIN IMMEDIATE;\n" },
		columns: "SELECT %s, lower(name) FROM pragma_table_info(%[1]s);\n",
		rows:    statement.values,
		commit:  sqliteCommit,
		index:   "SELECT 1 FROM sqlite_master WHERE name = %s;\n",
		files:   []string{path, path + "-wal", path + "-shm", path + "-journal"},
		hasWAL:  true,
		hex:     "hex(%s)",
	}
}

func duckDB(path string) *database {
	return &database{
		client: []string{"duckdb", "-init", os.DevNull, "-bail", "-list", "-noheader", path},
		begin:  func(time.Duration) string { return "BEGIN;\n" },
		rows:   statement.splitColumns,
		commit: "COMMIT;\n",
		columns: "SELECT %s, lower(column_name) FROM information_schema.columns WHERE lower(table_name) = %[1]s " +
			"AND table_schema = current_schema() AND table_catalog = current_database();\n",
		index:    "SELECT 1 FROM duckdb_indexes() WHERE index_name = %s AND schema_name = current_schema();\n",
		files:    []string{path, path + ".wal"},
		columnar: true,
		hex:      "hex(CAST(%s AS text))",
	}
}
