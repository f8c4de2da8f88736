package sink

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const expectedURL = "set DATABASE_URL to postgres://user:password@host/database, or to the path of a file for SQLite or DuckDB"

var (
	// A scheme may have JDBC's prefix, or SQLAlchemy's suffix for the driver.
	postgresScheme = regexp.MustCompile(`(?i)^(?:jdbc:)?(?:postgres|postgresql|postgis|pgsql)(?:\+\w+)?://`)
	fileScheme     = regexp.MustCompile(`(?i)^(?:jdbc:)?(sqlite|duckdb)3?(?:\+\w+)?:(///?)?`)
	anyScheme      = regexp.MustCompile(`^(?:jdbc:)?([\w+]+)://`)

	// otherNotation matches a login, a URL with a damaged scheme, and the connection strings of .NET, ODBC and PHP.
	otherNotation = regexp.MustCompile(`(?i):.*@|=.*;.*=|(password|pwd)\s*=|^(jdbc|postgres|postgresql|pgsql|mysql):`)
)

// parseURL returns the database that a value of DATABASE_URL names. No error quotes the value, since a password can be
// anywhere in a malformed one.
func parseURL(value string) (*database, error) {
	text := unquote(value)
	switch {
	case text == "":
		return nil, errors.New("no database: " + expectedURL)
	case postgresScheme.MatchString(text):
		return parsePostgresURL(postgresScheme.ReplaceAllString(text, ""))
	case hasKeywords(text):
		return parseKeywords(text)
	case exists(value): // however odd its name is, the file may hold counts
		return byExtension(value), nil
	case strings.HasPrefix(text, "file:"): // the clients read these URLs themselves
		db := byExtension(text)
		db.mayQuoteSecret = otherNotation.MatchString(text)
		path, parameters, _ := strings.Cut(strings.TrimPrefix(text, "file:"), "?")
		db.files = byExtension(decode(strings.TrimPrefix(path, "//localhost"))).files
		return db, checkSecrecy(parameters)
	case fileScheme.MatchString(text):
		return parseFileURL(text)
	case anyScheme.MatchString(text):
		return nil, fmt.Errorf("the scheme %s is not supported: %s", anyScheme.FindStringSubmatch(text)[1], expectedURL)
	}
	return byExtension(text), checkPath(text)
}

// unquote removes what a file of variables can leave around a value: spaces, a carriage return, and quotes.
func unquote(value string) string {
	value = strings.TrimSpace(strings.TrimPrefix(value, "\ufeff"))
	for _, mark := range []string{`"`, `'`} {
		if len(value) > 1 && strings.HasPrefix(value, mark) && strings.HasSuffix(value, mark) {
			return strings.TrimSpace(value[1 : len(value)-1])
		}
	}
	return value
}

// parseFileURL reads a URL as SQLAlchemy and Django do: after three slashes, the path is relative.
func parseFileURL(url string) (*database, error) {
	scheme := fileScheme.FindStringSubmatch(url)
	path, parameters, _ := strings.Cut(url[len(scheme[0]):], "?") // the parameters are those of some driver
	if _, properties, found := strings.Cut(path, ";"); found && strings.Contains(properties, "=") {
		parameters += ";" + properties // as for DuckDB's JDBC driver
	}
	if err := cmp.Or(checkSecrecy(scheme[0]+parameters), checkLimits(parameters)); err != nil {
		return nil, err
	}
	err := checkPath(path)
	if errors.Is(err, errNoFolder) && scheme[2] == "///" {
		err = fmt.Errorf("%w; an absolute path needs four slashes, as in %s:////var/lib/likes.db", err, scheme[1])
	}
	if strings.EqualFold(scheme[1], "duckdb") {
		return duckDB(path), err
	}
	return sqlite(path), err
}

var errNoFolder = errors.New("DATABASE_URL names a file in a folder that is missing or cannot be entered: create the folder")

// checkPath refuses what is not meant as a path, or cannot become a file.
func checkPath(path string) error {
	switch {
	case path == "" || path == ":memory:":
		return errors.New("a database in memory would keep no counts: " + expectedURL)
	case strings.HasPrefix(strings.ToLower(path), "data source="):
		return errors.New("the connection strings of .NET are not supported: " + expectedURL)
	case isClearlyPath(path):
		return nil
	case strings.Contains(path, "://") || otherNotation.MatchString(path):
		return errors.New("DATABASE_URL is a malformed URL, or a connection string of an unknown kind: " + expectedURL)
	case !exists(filepath.Dir(path)) && !strings.HasPrefix(path, "~"): // DuckDB knows the home folder
		return errNoFolder
	}
	return nil
}

// isClearlyPath reports whether text begins with a folder that exists, or is a name with a database's extension.
func isClearlyPath(text string) bool {
	if folder, _ := filepath.Split(text); folder != "" {
		return exists(folder)
	}
	return slices.Contains([]string{".db", ".sqlite", ".sqlite3", ".duckdb"}, filepath.Ext(text))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func byExtension(path string) *database {
	if filepath.Ext(path) == ".duckdb" {
		return duckDB(path)
	}
	return sqlite(path)
}
