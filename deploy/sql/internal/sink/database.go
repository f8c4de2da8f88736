package sink

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	neturl "net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// database is a SQL database, used through its command-line client. This program therefore needs no driver, and the
// client's usual settings, such as PGPASSFILE, apply.
type database struct {
	// client is a command that runs a script from its standard input. It prints each row as values separated
	// by |, and stops with an error at the first statement that fails.
	client []string
	env    []string   // is added to the client's environment
	setup  string     // precedes each script
	one    sync.Mutex // lets one client run at a time, because DuckDB allows only one process to open a file
}

// psqlSetup makes psql and the server read a literal as [quote] means it, whatever their settings: a backslash is an
// ordinary character, and no client encoding merges a quote with the byte before it.
const psqlSetup = `SET standard_conforming_strings = on;
SELECT set_config('client_encoding', current_setting('server_encoding'), false) \gset
`

// open returns the database at url, which is a PostgreSQL URL or the name of a file. A file is opened with DuckDB
// if its name ends in .duckdb, and otherwise with SQLite.
func open(url string) (*database, error) {
	var client, env []string
	var setup string
	switch {
	case url == "":
		return nil, errors.New("no database: set DATABASE_URL to postgres://…, or to the name of a file for SQLite or DuckDB")
	case strings.HasPrefix(url, "postgres://"), strings.HasPrefix(url, "postgresql://"):
		url, env = withoutPassword(url)
		client = []string{"psql", "--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1", url}
		setup = psqlSetup
	case filepath.Ext(url) == ".duckdb":
		client = []string{"duckdb", "-bail", "-list", "-noheader", url}
	default:
		// With this timeout, a write waits up to ten seconds while other programs are reading the database.
		client = []string{"sqlite3", "-cmd", ".timeout 10000", "-bail", "-list", "-noheader", url}
	}
	if _, err := exec.LookPath(client[0]); err != nil {
		return nil, fmt.Errorf("the database's client is missing: install %s: %w", client[0], err)
	}
	return &database{client: client, env: env, setup: setup}, nil
}

// withoutPassword moves the password of a PostgreSQL URL into the environment, since every user of the machine can
// read a process's arguments. It splits the URL as psql does: net/url refuses some that psql takes, such as those with
// a socket's folder as the host. A password that cannot be decoded stays, for psql to refuse.
func withoutPassword(url string) (rest string, env []string) {
	take := func(encoded string) bool {
		password, err := neturl.PathUnescape(encoded)
		if err == nil && password != "" {
			env = []string{"PGPASSWORD=" + password}
		}
		return err == nil && password != ""
	}
	scheme, rest, _ := strings.Cut(url, "://")
	scheme += "://"
	if at := strings.IndexAny(rest, "@/"); at >= 0 && rest[at] == '@' {
		login := rest[:at]
		if user, password, _ := strings.Cut(login, ":"); take(password) {
			login = user
		}
		scheme, rest = scheme+login+"@", rest[at+1:]
	}
	if place, query, has := strings.Cut(rest, "?"); has {
		rest = place + "?" + strings.Join(slices.DeleteFunc(strings.Split(query, "&"), func(parameter string) bool {
			password, is := strings.CutPrefix(parameter, "password=")
			return is && take(password)
		}), "&")
	}
	return scheme + rest, env
}

// run runs a script, and returns the rows that it selects.
func (db *database) run(ctx context.Context, script string) ([][]string, error) {
	db.one.Lock()
	defer db.one.Unlock()
	command := exec.CommandContext(ctx, db.client[0], db.client[1:]...)
	command.Env = append(command.Environ(), db.env...)
	var problem bytes.Buffer
	command.Stdin, command.Stderr = strings.NewReader(db.setup+script), &problem
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", db.client[0], err, bytes.TrimSpace(problem.Bytes()))
	}
	var rows [][]string
	for line := range strings.Lines(string(out)) {
		rows = append(rows, strings.Split(strings.TrimSpace(line), "|"))
	}
	return rows, nil
}
