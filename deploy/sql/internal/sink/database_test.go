package sink

import (
	"os"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/race"
)

func TestPasswordLeavesTheURL(t *testing.T) {
	for _, c := range []struct{ url, rest, password string }{
		{"postgres://localhost/likes", "postgres://localhost/likes", ""},
		{"postgres://ann@db:5432/likes?host=a:b@c", "postgres://ann@db:5432/likes?host=a:b@c", ""},
		{"postgresql://ann:a+b%40:c?@one:1,two:2/likes", "postgresql://ann@one:1,two:2/likes", "a+b@:c?"},
		{"postgres://ann:x@%2Ftmp/likes?password=y%26&port=1", "postgres://ann@%2Ftmp/likes?port=1", "y&"},
		{"postgres://ann:%zz@db", "postgres://ann:%zz@db", ""},
	} {
		rest, env := withoutPassword(c.url)
		if rest != c.rest || strings.TrimPrefix(strings.Join(env, ""), "PGPASSWORD=") != c.password {
			t.Errorf("%s: got %s and %q, want %s and the password %q", c.url, rest, env, c.rest, c.password)
		}
	}
}

// An ordinary role logs in with a password that is no argument of psql, and the manual's grant lets it make the tables.
func TestRoleWithPassword(t *testing.T) {
	race.SkipShort(t)
	url := startPostgres(t)
	must := func(db *database, script string) [][]string {
		t.Helper()
		rows, err := db.run(t.Context(), script)
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	as := func(url string) *database {
		t.Helper()
		db, err := open(url)
		if err != nil {
			t.Fatal(err)
		}
		return db
	}
	owner := as(url)
	rules := must(owner, "SHOW hba_file;")[0][0]
	if err := os.WriteFile(rules, []byte("local all counter scram-sha-256\nlocal all likes trust\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	must(owner, "SET password_encryption = 'scram-sha-256'; CREATE ROLE counter LOGIN PASSWORD 'se@cret';"+
		"REVOKE ALL ON SCHEMA public FROM PUBLIC; SELECT pg_reload_conf();")
	manual, err := os.ReadFile("../../../../docs/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	_, grant, _ := strings.Cut(string(manual), "    GRANT ")
	grant, _, _ = strings.Cut(grant, "\n")
	must(owner, "GRANT "+grant)

	_, folder, _ := strings.Cut(url, "host=")
	for _, login := range []string{"counter:se%40cret@/postgres?host=" + folder,
		"/postgres?user=counter&password=se%40cret&host=" + folder} {
		db := as("postgres://" + login)
		if slices.ContainsFunc(db.client, func(argument string) bool { return strings.Contains(argument, "cret") }) {
			t.Errorf("the arguments %q have the password", db.client)
		}
		must(db, tables)
	}
	if _, err := as("postgres://counter:wrong@/postgres?host="+folder).run(t.Context(), tables); err == nil {
		t.Error("a wrong password was accepted, so the test proves nothing")
	}
}
