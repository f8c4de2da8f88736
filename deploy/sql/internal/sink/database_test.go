package sink

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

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
		db, err := openAsAdvised(url)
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
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	_, grant, _ := strings.Cut(section(t, "A role of its own"), "    GRANT ")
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
		mustTransact(t, db, tables)
	}
	if err := newKafka(t).sink(as("postgres://counter:wrong@/postgres?host=" + folder)).follow(t.Context()); err == nil {
		t.Error("a wrong password was accepted, so the test proves nothing")
	}

	// Neither in public nor in the manual's schema do the tables go to a role that gets every new table.
	must(owner, "CREATE ROLE anon; GRANT USAGE ON SCHEMA public TO anon;"+
		"ALTER DEFAULT PRIVILEGES FOR ROLE counter GRANT SELECT ON TABLES TO anon;"+
		strings.Join(regexp.MustCompile(`(?m)^    .*SCHEMA counts.*;$`).FindAllString(string(manual), -1), ""))
	for _, schema := range []string{"public", "counts"} {
		db := as("user=counter password=se@cret dbname=postgres host=" + folder + " schema=" + schema)
		pairs := viewerLikes("viewer_likes")
		if _, err := pairs.load(t.Context(), db, unwatched()); err != nil {
			t.Fatal(err)
		}
		query := "TABLE " + schema + ".viewer_likes;"
		must(owner, query)
		if _, err := owner.run(t.Context(), "SET ROLE anon;"+query); err == nil {
			t.Errorf("anon reads the schema %s", schema)
		}
	}
}

func TestStartUpFilesAreIgnored(t *testing.T) {
	race.SkipShort(t)
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db, home := mustOpen(t, start(t)), t.TempDir()
			// sqlite3 takes the home folder from the list of users, but newer ones look in XDG_CONFIG_HOME first.
			db.env = append(db.env, "HOME="+home, "XDG_CONFIG_HOME="+home)
			os.Mkdir(filepath.Join(home, "sqlite3"), 0o700)
			for _, file := range []string{".psqlrc", ".duckdbrc", "sqlite3/sqliterc"} {
				if err := os.WriteFile(filepath.Join(home, file), []byte("SELECT 'noise';\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			rows, err := db.transact(t.Context(), unwatched(), verbatim("SELECT 1, 2;\n"))
			if err != nil || len(rows) != 1 || !slices.Equal(rows[0], []string{"1", "2"}) {
				t.Errorf("got the rows %q and the error %v, want only 1 and 2", rows, err)
			}
			if name == "sqlite" && !slices.Contains(db.client, "-init") {
				t.Error("an older sqlite3 would read ~/.sqliterc")
			}
		})
	}
}
