package sink

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"time"
)

// These are the time limits of a transaction's attempts.
const (
	firstLimit   = 15 * time.Second
	longestLimit = 24 * time.Hour
)

// database is a SQL database, used through its command-line client. This program therefore needs no driver, and the
// client's usual settings, such as PGPASSFILE, apply.
type database struct {
	// client is a command that runs a script from its standard input. It prints each row as values separated
	// by |, and stops with an error at the first statement that fails. It reads no start-up file, which could change
	// what it prints.
	client  []string
	env     []string                         // is added to the client's environment
	setup   string                           // precedes each script
	begin   func(limit time.Duration) string // returns the statements that begin a transaction
	commit  string                           // ends a transaction, and the script
	index   string                           // creates the index of windows if it is missing; empty if none is needed
	hasWAL  bool                             // it is SQLite's file, which can have a write-ahead log
	columns string                           // selects the literal %s with each column of the table that it names
	server  bool                             // it is no file, so a failover can undo transactions

	mayQuoteSecret bool          // the client may take a part of a password for a name, and quote it in an error
	limit          time.Duration // of a transaction's first attempt
	one            sync.Mutex    // lets one client run at a time, because DuckDB allows only one process to open a file
}

// open returns the database that a value of DATABASE_URL names. It does not connect.
func open(url string) (*database, error) {
	db, err := parseURL(url)
	if err != nil {
		return nil, err
	}
	if _, err := exec.LookPath(db.client[0]); err != nil {
		return nil, fmt.Errorf("the database's client is missing: install %s: %w", db.client[0], err)
	}
	db.limit = firstLimit
	return db, nil
}

// transact runs statements in one transaction, and returns the rows that they select.
//
// If the database does not answer in time, transact tells st, and tries a new connection. So the statements must do no
// harm if they have committed already. Each attempt gets twice the time, so that a long transaction ends too.
func (db *database) transact(ctx context.Context, st *status, statements string) ([][]string, error) {
	for limit := db.limit; ; limit = min(2*limit, longestLimit) {
		rows, err := db.runWithin(ctx, limit, db.begin(limit)+statements+db.commit)
		if !errors.Is(err, errSilent) {
			return rows, err
		}
		st.failed(err)
	}
}

var errSilent = errors.New("the database is busy or does not answer")

// runWithin runs a script, and returns the rows that it selects. After the limit, it kills the client.
func (db *database) runWithin(ctx context.Context, limit time.Duration, script string) ([][]string, error) {
	db.one.Lock()
	defer db.one.Unlock()
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var problem bytes.Buffer
	command := exec.CommandContext(limited, db.client[0], db.client[1:]...)
	command.Env = append(command.Environ(), db.env...)
	command.Stdin = strings.NewReader(db.setup + script)
	command.Stderr = &problem
	command.WaitDelay = 5 * time.Second // if the client is a wrapper, its child keeps the pipes open
	out, err := command.Output()
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil && limited.Err() != nil:
		return nil, &databaseError{db.client[0], errSilent, "gave up after " + limit.String()}
	case err != nil:
		return nil, &databaseError{db.client[0], err, db.withoutSecrets(problem.String())}
	}
	var rows [][]string
	for line := range strings.Lines(string(out)) {
		rows = append(rows, strings.Split(strings.TrimSpace(line), "|"))
	}
	return rows, nil
}

// quotedPart matches the names and ports in a client's message. A name with quotes in it hides the rest of its line.
var quotedPart = regexp.MustCompile(`"[^"]*"[^\s,:].*|"[^"]*"|\bport \d+`)

func (db *database) withoutSecrets(message string) string {
	if db.mayQuoteSecret {
		message = quotedPart.ReplaceAllString(message, "(hidden)")
	}
	return strings.TrimSpace(message)
}

// databaseError is a failure of the database or its client, as opposed to one of Kafka.
type databaseError struct {
	client  string
	err     error
	message string
}

func (e *databaseError) Error() string { return fmt.Sprintf("%s: %v: %s", e.client, e.err, e.message) }
func (e *databaseError) Unwrap() error { return e.err }

func isDatabaseError(err error) bool {
	_, is := errors.AsType[*databaseError](err)
	return is
}

// outage matches what the clients say of a database that is away or busy. Their exit codes do not tell that from a
// wrong password.
var outage = regexp.MustCompile(`Is the server running|could not translate host|SSL SYSCALL|` +
	`timeout expired|timed out|canceling statement|query_wait_timeout|client_login_timeout|` +
	`closed the connection|connection to server was lost|terminating connection|could not (send|receive)|` +
	`the database system is|read-only|hot standby|too many (clients|connections)|connection slots|` +
	`no more connections|server_login_retry|database is locked|Could not set lock|` +
	`duplicate key`) // another instance is creating the tables

// isOutage reports whether err is known to pass without a change of the settings.
func isOutage(err error) bool { return isDatabaseError(err) && outage.MatchString(err.Error()) }
