package sink

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// These are the time limits of a transaction's attempts.
const (
	firstLimit   = 15 * time.Second
	longestLimit = 24 * time.Hour
)

// database is a SQL database. SQLite and DuckDB are used through their command-line clients, since their drivers need a
// C compiler. PostgreSQL has both a driver and a client.
type database struct {
	driver *driver // nil for a file, and with --psql

	// client is a command that runs a script from its standard input. It prints each row as values separated
	// by |, and stops with an error at the first statement that fails. It reads no start-up file, which could change
	// what it prints.
	client  []string
	env     []string                         // is added to the client's environment
	setup   string                           // precedes each script
	begin   func(limit time.Duration) string // returns the statements that begin a transaction
	rows    func(statement) string           // returns the query that yields a statement's rows
	commit  string                           // ends a transaction, and the script
	index   string                           // selects a row if the index exists that the literal %s names
	place   string                           // selects what tells our tables from a copy; empty for a file
	hex     string                           // is the text of the column %s in hex
	files   []string                         // those that may hold rows
	hasWAL  bool                             // it is SQLite's file, which can have a write-ahead log
	columns string                           // selects the literal %s with each column of the table that it names
	server  bool                             // it is no file, so a failover can undo transactions

	otherSchemas   string        // is [postgresOtherSchemas], or empty if there is no doubt about the schema
	columnar       bool          // it needs no index for a range of values
	mayQuoteSecret bool          // the client may take a part of a password for a name, and quote it in an error
	limit          time.Duration // of a transaction's first attempt
	mustExist      atomic.Bool   // its file is not to be created
	one            sync.Mutex    // makes transactions take turns: there is one connection, and DuckDB locks its file
}

// open returns the database that a value of DATABASE_URL names. It does not connect. With usePsql, PostgreSQL is
// written through its client too.
func open(url string, usePsql bool) (*database, error) {
	db, err := parseURL(url)
	if err != nil {
		return nil, err
	}
	db.limit = firstLimit
	if usePsql {
		db.driver = nil
	}
	if db.driver != nil {
		return db, db.driver.target.settings().check(db)
	}
	if !db.hasClient() {
		return nil, fmt.Errorf("the database's client is not in PATH: %s", installRemedy(db.client[0]))
	}
	return db, nil
}

func (db *database) hasClient() bool {
	_, err := exec.LookPath(db.client[0])
	return err == nil
}

// disconnect ends the lasting connection, if there is one.
func (db *database) disconnect() {
	db.one.Lock()
	defer db.one.Unlock()
	if db.driver != nil {
		db.driver.disconnect()
	}
}

// transact runs a script in one transaction, and returns the rows that it selects.
//
// If the database does not answer in time, transact tells st, and tries a new connection. So the script must do no
// harm if it has committed already. Each attempt gets twice the time, so that a long transaction ends too.
func (db *database) transact(ctx context.Context, st *status, work script) ([]row, error) {
	for limit := db.limit; ; limit = min(2*limit, longestLimit) {
		rows, err := db.within(ctx, limit, func(ctx context.Context) ([]row, error) {
			if db.driver != nil {
				return db.driver.transact(ctx, limit, work)
			}
			return db.transactInClient(ctx, limit, work)
		})
		if !errors.Is(err, errSilent) {
			return rows, err
		}
		st.failed(err)
	}
}

type attempt func(context.Context) ([]row, error)

// within makes an attempt once no other runs. After the limit, it returns errSilent.
func (db *database) within(ctx context.Context, limit time.Duration, try attempt) ([]row, error) {
	db.one.Lock()
	defer db.one.Unlock()
	deadline := time.Now().Add(limit)
	limited, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	rows, err := try(limited)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil && !time.Now().Before(deadline): // the server's timer may fire before that of the context
		return nil, fmt.Errorf("%w: gave up after %v", errSilent, limit)
	}
	return rows, err
}

// runWithin runs SQL in the client, outside a transaction.
func (db *database) runWithin(ctx context.Context, limit time.Duration, sql string) ([]row, error) {
	return db.within(ctx, limit, func(ctx context.Context) ([]row, error) { return db.runClient(ctx, sql) })
}

func (db *database) transactInClient(ctx context.Context, limit time.Duration, work script) ([]row, error) {
	return db.runClient(ctx, db.begin(limit)+work.withLiterals(db.rows)+db.commit)
}

// hasFile reports whether the database is a file that exists.
func (db *database) hasFile() bool { return !db.server && exists(db.files[0]) }

// command returns the client's command.
func (db *database) command(ctx context.Context) (*exec.Cmd, error) {
	words := slices.Clone(db.client)
	if db.mustExist.Load() && !db.server {
		if !db.hasFile() {
			return nil, vanished("the file " + db.files[0])
		}
		if db.hasWAL { // the file may vanish before the client opens it
			words[len(words)-1] = withoutCreating(words[len(words)-1])
		}
	}
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	command.Env = append(command.Environ(), db.env...)
	command.WaitDelay = 5 * time.Second // if the client is a wrapper, its child keeps the pipes open
	return command, nil
}

// withoutCreating returns the URL by which SQLite opens a file only if that exists.
func withoutCreating(name string) string {
	switch {
	case !strings.HasPrefix(name, "file:"):
		return "file:" + encode(name) + "?mode=rw"
	case strings.Contains(name, "?"):
		return name + "&mode=rw"
	}
	return name + "?mode=rw"
}

// runClient runs SQL in the client, and returns the rows that it selects. When ctx ends, it kills the client.
func (db *database) runClient(ctx context.Context, sql string) ([]row, error) {
	var problem bytes.Buffer
	command, err := db.command(ctx)
	if err != nil {
		return nil, err
	}
	command.Stdin = strings.NewReader(db.setup + sql)
	command.Stderr = &problem
	out, err := command.Output()
	if err != nil {
		return nil, db.clientError(err, problem.String())
	}
	var rows []row
	for line := range strings.Lines(string(out)) {
		rows = append(rows, strings.Split(strings.TrimSpace(line), "|"))
	}
	return rows, nil
}
