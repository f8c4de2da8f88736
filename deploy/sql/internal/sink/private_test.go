//go:build unix

package sink

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

func TestFilesWithPairsAreHiddenFromOthers(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	executable := filepath.Join(program.Build(t, "./deploy/sql/counter-sql"), "counter-sql")
	for _, name := range []string{"sqlite", "duckdb"} {
		for before, want := range map[os.FileMode]os.FileMode{0: 0o600, 0o644: 0o640} {
			t.Run(fmt.Sprintf("%s/%o", name, before), func(t *testing.T) {
				url := databases[name](t)
				db, k := mustOpen(t, url), newViewers(t)
				if before != 0 {
					mustRun(t, db, tables)
					if err := os.Chmod(db.files[0], before); err != nil {
						t.Fatal(err)
					}
				}
				k.write(kgo.TryCommit, rows(2, pair("ann-4711", "cat"))...)
				sink := exec.Command("sh", "-c", `umask 022 && exec "$0" --pairs`, executable)
				sink.Env = append(os.Environ(), "DATABASE_URL="+url, "KAFKA_BROKERS="+k.broker)
				program.Start(t, sink)
				k.eventually(func() string { // queries would lock the program out of DuckDB's file
					if data, _ := os.ReadFile(db.files[0]); !bytes.Contains(data, []byte("ann-4711")) {
						return "the file lacks the pair"
					}
					return ""
				})
				for i, file := range db.files {
					if info, err := os.Stat(file); err == nil && info.Mode().Perm() != want && (i == 0 || db.hasWAL) {
						t.Errorf("%s has the mode %v, want %v", file, info.Mode(), want)
					}
				}
			})
		}
	}
}

func TestVisitorsGetNoRights(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"postgres", "psql"} {
		t.Run(name, func(t *testing.T) {
			db, k := mustOpen(t, databases[name](t)), newViewers(t)
			mustRun(t, db, `CREATE ROLE reader; CREATE ROLE "Web Anon"; CREATE ROLE authenticated;
				CREATE ROLE authenticator LOGIN NOINHERIT IN ROLE "Web Anon";
				ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO "Web Anon", authenticated, PUBLIC;`)
			k.addVideo(1)
			_, stop := k.startAll(db)
			k.eachHas(db, 1)
			stop()
			mustRun(t, db, string(regexp.MustCompile(`GRANT [^;]* TO reader;`).Find(manual)))
			k.addVideo(2)
			k.startAll(db)
			k.eachHas(db, 2)
			got := fmt.Sprint(mustRun(t, db, `SELECT grantee, table_name, privilege_type
				FROM information_schema.table_privileges
				WHERE table_schema = 'public' AND grantee <> 'likes' ORDER BY 2;`))
			if want := "[[reader likes SELECT] [reader likes_totals SELECT]]"; got != want {
				t.Errorf("got the rights %s, want %s", got, want)
			}
		})
	}
}
