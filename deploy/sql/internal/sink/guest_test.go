package sink

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// These tests check that a site can still do with its database what it did before the counts came.

// section returns a section of the manual.
func section(t testing.TB, heading string) string {
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(manual), "# "+heading+"\n")
	if !found {
		t.Fatalf("the manual has no section %q", heading)
	}
	text, _, _ = strings.Cut(text, "\n#")
	return text
}

// indented returns the lines of code in a text.
func indented(text string) string {
	return strings.Join(regexp.MustCompile(`(?m)^    .*\n`).FindAllString(text, -1), "")
}

// hosted is a PostgreSQL with a site's database. A role dumps it by default privileges, and a web API serves visitors.
type hosted struct {
	*server
	k *kafka
}

func newHosted(t *testing.T) hosted {
	race.SkipShort(t)
	t.Parallel()
	h := hosted{newServer(t), newViewers(t)}
	h.sql(`CREATE ROLE site LOGIN CREATEDB; CREATE ROLE counter LOGIN; CREATE ROLE backup LOGIN; CREATE ROLE anon;
CREATE ROLE web_anon; CREATE ROLE api LOGIN NOINHERIT IN ROLE web_anon; CREATE DATABASE site OWNER site;`)
	mustRun(t, h.as("site"), `GRANT USAGE, CREATE ON SCHEMA public TO counter;
ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO backup, anon, web_anon;
CREATE TABLE posts (id int PRIMARY KEY); INSERT INTO posts VALUES (7);`)
	h.k.addVideo(1)
	return h
}

func (h hosted) urlOf(role, database string) string {
	return h.url() + "&user=" + role + "&dbname=" + database
}

func (h hosted) as(role string) *database { return mustOpen(h.TB, h.urlOf(role, "site")) }

func (h hosted) client(words ...string) error {
	if out, err := exec.CommandContext(h.Context(), words[0], words[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", words[0], err, out)
	}
	return nil
}

func (h hosted) dump(role string) (file string, err error) {
	file = filepath.Join(h.TempDir(), "dump")
	return file, h.client("pg_dump", "--format=custom", "--file="+file, h.urlOf(role, "site"))
}

// copies runs the program until it has copied n videos, and returns its log.
func (h hosted) copies(role string, n int) *logged {
	log, stop := h.k.startAll(h.as(role))
	defer stop()
	h.k.eachHas(h.as("likes"), n)
	return log
}

func (h hosted) dumps(roles ...string) (file string) {
	h.Helper()
	for _, role := range roles {
		var err error
		if file, err = h.dump(role); err != nil {
			h.Fatalf("as %s: %v", role, err)
		}
	}
	return file
}

// restores checks that the owner can restore a dump into a new database, and over the old one.
func (h hosted) restores(dump string) {
	h.Helper()
	mustRun(h.TB, h.as("site"), "CREATE DATABASE second;")
	for _, database := range []string{"second", "site"} {
		url := h.urlOf("site", database)
		if err := h.client("pg_restore", "--clean", "--if-exists", "--exit-on-error", "--dbname="+url, dump); err != nil {
			h.Fatal(err)
		}
		got := mustRun(h.TB, mustOpen(h.TB, url), "SELECT id, viewer FROM posts, viewer_likes;")
		if diff := cmp.Diff([][]string{{"7", "ann"}}, got); diff != "" {
			h.Errorf("%s (-want +got):\n%s", database, diff)
		}
	}
}

func (h hosted) hidesFromVisitors() {
	h.Helper()
	rights := mustRun(h.TB, h.as("likes"), `SELECT rolname, relname FROM pg_roles, pg_class WHERE rolname LIKE '%anon'
AND relname IN (`+tableNames()+`) AND has_table_privilege(rolname, relname::text, 'SELECT');`)
	if len(rights) > 0 {
		h.Errorf("visitors can read %q", rights)
	}
}

func TestDumpsWithTheSitesRole(t *testing.T) {
	h := newHosted(t)
	mustRun(t, h.as("site"), "ALTER DEFAULT PRIVILEGES IN SCHEMA public REVOKE SELECT ON TABLES FROM web_anon;")
	if h.copies("site", 1).has("WARN") {
		t.Error("it warns")
	}
	h.hidesFromVisitors()
	h.restores(h.dumps("site", "backup"))
	h.k.addVideo(2)
	h.copies("site", 2)
}

func TestDefaultPrivilegesReachNoVisitor(t *testing.T) {
	h := newHosted(t)
	h.sql(`CREATE ROLE readers; CREATE ROLE near IN ROLE readers ROLE anon;
CREATE ROLE rest_anon; CREATE ROLE authenticator LOGIN IN ROLE rest_anon; CREATE ROLE new_anon; CREATE ROLE new LOGIN;
DO $$ BEGIN EXECUTE CASE WHEN current_setting('server_version_num')::int < 160000 THEN 'GRANT new_anon TO api'
ELSE 'GRANT new_anon TO new WITH INHERIT FALSE' END; END $$;`)
	mustRun(t, h.as("site"), "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO readers, rest_anon, new_anon, backup;")
	if !h.copies("site", 1).has(`roles="[backup site]"`) {
		t.Error("the log does not say who can read viewers")
	}
	h.hidesFromVisitors()
	got := mustRun(t, h.as("likes"), `SELECT DISTINCT grantee, privilege_type FROM information_schema.table_privileges
WHERE table_name IN (`+tableNames()+`) AND grantee <> 'site';`)
	if diff := cmp.Diff([][]string{{"backup", "SELECT"}}, got); diff != "" {
		t.Errorf("rights (-want +got):\n%s", diff)
	}
}

func TestDumpersThatLookLikeVisitors(t *testing.T) {
	h := newHosted(t)
	h.sql("CREATE ROLE ops LOGIN NOINHERIT IN ROLE backup;")
	log := h.copies("site", 1)
	for _, l := range allTables {
		grant := "GRANT SELECT ON " + l.name + " TO backup"
		if !log.has(grant) {
			t.Errorf("no warning has %q", grant)
		}
		mustRun(t, h.as("site"), grant+";")
	}
	if log.has("TO anon") {
		t.Error("a warning offers rights to anon")
	}
	h.dumps("backup")
}

func TestDumpsWithARoleOfItsOwn(t *testing.T) {
	h := newHosted(t)
	h.copies("counter", 1)
	h.dumps("site", "backup")
	h.handOver()
}

// handOver follows the warning of tables that only a superuser could restore.
func (h hosted) handOver() {
	h.Helper()
	const warning = "sql.md#a-role-of-its-own"
	if !mustPrepare(h.TB, h.as("counter")).has(warning) {
		h.Error("no warning says that the owner cannot restore")
	}
	_, steps, _ := strings.Cut(section(h.TB, "A role of its own"), "superuser")
	mustRun(h.TB, h.as("likes"), indented(steps))
	h.hidesFromVisitors()
	h.restores(h.dumps("site", "backup"))
	h.k.addVideo(2)
	if h.copies("counter", 2).has("WARN") {
		h.Error("it still warns")
	}
}

// Stored tables may give no role any right. The first start mends that, but shows viewers to no further reader.
func TestDumpsOfStoredTables(t *testing.T) {
	h := newHosted(t)
	mustRun(t, h.as("counter"), firstRelease+laterReleases+"DELETE FROM likes;")
	if _, err := h.dump("site"); err == nil {
		t.Fatal("the dump works, so the test proves nothing")
	}
	h.copies("counter", 1)
	h.dumps("site")
	const readable = `SELECT count(*) FROM information_schema.table_privileges WHERE grantee = 'backup' AND table_name <> 'posts';`
	if got := mustRun(t, h.as("likes"), readable)[0][0]; got != fmt.Sprint(len(allTables)-1) {
		t.Errorf("the backup role can read %s tables, want all but that of viewers", got)
	}

	mustRun(t, h.as("counter"), "REVOKE SELECT ON likes FROM backup; GRANT SELECT ON viewer_likes TO backup;")
	mustPrepare(t, h.as("counter"))
	if _, err := h.dump("backup"); err == nil {
		t.Error("a start has undone a REVOKE")
	}
	mustRun(t, h.as("counter"), "GRANT SELECT ON likes TO backup;")
	h.handOver()
}

// A restore drops the tables, and would fail if the program made them again.
func TestRestoreWhileItRuns(t *testing.T) {
	h := newHosted(t)
	url := h.urlOf("site", "site")
	s := h.k.fullSink(h.as("site"))
	h.k.start(s)
	h.k.eachHas(h.as("likes"), 1)
	dump := h.dumps("site")
	mustRun(t, h.as("site"), "DROP TABLE posts; DROP TABLE likes; DROP TABLE likes_offsets; DROP TABLE likes_offset_times;"+
		"DROP TABLE likes_totals; DROP TABLE viewer_likes; DROP TABLE likes_progress;")
	h.k.addVideo(2)
	h.k.refusal(s, "has vanished")
	if err := h.client("pg_restore", "--exit-on-error", "--dbname="+url, dump); err != nil {
		t.Fatal(err)
	}
	h.k.eachHas(h.as("likes"), 2)
	h.k.isReady(s)
}

func TestEncodings(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s, k := newServer(t), newKafka(t)
	k.write(kgo.TryCommit, k.totals(map[string]int64{"Álvaro 😀": 1})...)
	copies := func(name string) {
		db := mustOpen(t, s.url()+"&dbname="+name)
		defer k.start(k.sink(db))()
		k.holds(db, map[string]int64{"Álvaro 😀": 1})
	}
	var err error
	for _, name := range []string{"latin1", "win1252"} {
		s.sql(fmt.Sprintf("CREATE DATABASE %s ENCODING '%[1]s' TEMPLATE template0;", name))
		db := mustOpen(t, s.url()+"&dbname="+name)
		err = k.sink(db).follow(t.Context())
		if made := mustRun(t, db, "SELECT 1 FROM pg_tables WHERE schemaname = 'public';"); err == nil || len(made) > 0 {
			t.Fatalf("%s: got the error %v and %d tables, want a refusal", name, err, len(made))
		}
	}
	s.sql(statementIn(err.Error()))
	copies("likes")
	s.sql("CREATE DATABASE bytes ENCODING 'SQL_ASCII' TEMPLATE template0;")
	copies("bytes")
}

// writesAfterReading runs a transaction of the site that reads, sees the program store a like, and then writes.
func (r *trial) writesAfterReading(file, begin string) error {
	site := exec.CommandContext(r.Context(), "sqlite3", "-init", os.DevNull, "-bail", "-cmd", ".timeout 30000", file)
	in, err := site.StdinPipe()
	r.must(err)
	out, err := site.StdoutPipe()
	r.must(err)
	r.must(site.Start())
	fmt.Fprintln(in, begin+"SELECT count(*) FROM posts, likes_totals;")
	_, err = out.Read(make([]byte, 8))
	r.must(err)
	r.like()
	r.endsExact()
	fmt.Fprintln(in, "INSERT INTO posts VALUES (1); COMMIT;")
	in.Close()
	return site.Wait()
}

func TestFileOfTheSite(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	file := inFile(t, "sqlite3", "site.db")
	own := filepath.Join(filepath.Dir(file), "likes.db")
	r := newTrial(t, file)
	mustRun(t, r.sink.db, "PRAGMA journal_mode = WAL; CREATE TABLE posts (id int);")
	if err := r.kafka.sink(r.sink.db).follow(t.Context()); !strings.Contains(fmt.Sprint(err), "ATTACH") {
		t.Fatalf("got %v, want a refusal of the site's file", err)
	}

	// A stored file may have the tables of both.
	mustRun(t, r.sink.db, firstRelease+laterReleases+"UPDATE likes SET likes = 0;")
	stop := r.start(r.sink)
	r.like()
	r.endsExact()
	if r.writesAfterReading(file, "BEGIN;") == nil || !r.log.has("sql.md#moving-to-a-file-of-its-own") {
		t.Fatal("want a locked database, and a warning of that")
	}
	stop()

	move := func() ([]byte, error) {
		steps := exec.CommandContext(t.Context(), "sh", "-ec", indented(section(t, "Moving to a file of its own")))
		steps.Dir = filepath.Dir(file)
		return steps.CombinedOutput()
	}
	for kind, definition := range map[string]string{
		"VIEW":    "AS SELECT *\nFROM Likes_Totals",
		"TRIGGER": "AFTER UPDATE ON likes_totals BEGIN UPDATE posts SET id = id; END",
	} {
		mustRun(t, r.sink.db, "CREATE "+kind+" of_the_site "+definition+";")
		if out, err := move(); err == nil || !strings.Contains(string(out), "of_the_site") {
			t.Fatalf("beside a %s of the site, the move printed %q and ended with %v; want a refusal", kind, out, err)
		}
		mustRun(t, r.sink.db, "DROP "+kind+" of_the_site;")
	}
	if out, err := move(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	r.sink = r.kafka.sink(mustOpen(t, own))
	r.start(r.sink)
	r.endsExact()
	attach := strings.Replace(indented(section(t, "Readers of SQLite")), "/srv/site/likes.db", own, 1)
	for _, begin := range []string{"BEGIN;", "BEGIN IMMEDIATE;"} { // the second locks every writable file
		if err := r.writesAfterReading(file, attach+begin); err != nil {
			t.Errorf("with a file of its own, and %s %v", begin, err)
		}
	}
	if old := mustRun(t, r.sink.db, "SELECT 1 FROM likes WHERE video = 'old';"); len(old) != 1 {
		t.Error("the move has lost a window that Kafka no longer has")
	}
	if left := mustRun(t, mustOpen(t, file), "SELECT name FROM sqlite_master;"); fmt.Sprint(left) != "[[posts]]" {
		t.Errorf("the site's file has %q", left)
	}
}

func TestVanishedFileIsNotCreated(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, tc := range []struct{ database, scheme string }{{"sqlite", ""}, {"sqlite", "file:"}, {"duckdb", ""}} {
		file := databases[tc.database](t)
		r := newTrial(t, tc.scheme+file)
		r.sink.db.limit = firstLimit
		stop := r.start(r.sink)
		r.like()
		r.endsExact()
		bringBack := r.takeAway(file)
		r.like()
		r.refusal(r.sink, "has vanished")
		if exists(file) {
			t.Errorf("%v: the file is back", tc)
		}
		bringBack()
		r.endsExact()

		stop() // the other remedy
		files, _ := filepath.Glob(file + "*")
		for _, name := range files {
			r.must(os.Remove(name))
		}
		r.sink = r.kafka.sink(mustOpen(t, tc.scheme+file))
		r.start(r.sink)
		r.endsExact()
	}
}
