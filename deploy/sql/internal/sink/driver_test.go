package sink

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/likes"
)

func mustTransact(t *testing.T, db *database, sql string) []row {
	t.Helper()
	rows, err := db.transact(t.Context(), unwatched(), verbatim(sql))
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// Transactions share a session. If that ends while it is idle, no transaction fails.
func TestConnectionLasts(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := newServer(t)
	db := mustOpen(t, s.url())
	session := func() string { return mustTransact(t, db, "SELECT pg_backend_pid();")[0][0] }
	first := session()
	if session() != first {
		t.Error("the second transaction has another session")
	}
	s.restart("")
	if session() == first {
		t.Error("the session has outlasted a restart, so the test proves nothing")
	}
}

// The host's name comes to lead to another server, while the first one stays writable.
func TestConnectionFollowsItsName(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	first, second := newServer(t), newServer(t)
	name := filepath.Join(first.dir, "current")
	db := mustOpen(t, first.url()+"&host="+name)
	for _, s := range []*server{first, second} {
		os.Remove(name)
		if err := os.Symlink(s.dir, name); err != nil {
			t.Fatal(err)
		}
		if got := mustTransact(t, db, "SHOW unix_socket_directories;")[0][0]; got != s.dir {
			t.Errorf("got the server in %s, want that in %s", got, s.dir)
		}
		db.driver.expires = db.driver.expires.Add(-connectionLife)
	}
}

// What psql has written, the driver overwrites and erases, whatever the encoding and the types of the columns.
func TestDriverContinuesPsql(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s, k := newServer(t), &kafka{TB: t, topics: likes.DefaultTopics()}
	for i, tc := range []struct {
		encoding, kind string
		videos         []string
	}{
		{"UTF8", "text", hostile},
		{"LATIN1", "text", hostile},
		{"SQL_ASCII", "varchar(64)", hostile},
		{"UTF8", "uuid", []string{"93f98662-8907-4f43-bb4c-280501481046"}},
	} {
		s.sql(fmt.Sprintf("CREATE DATABASE d%d TEMPLATE template0 ENCODING '%s';", i, tc.encoding))
		url := fmt.Sprint(s.url(), "&client_encoding=UTF8&dbname=d", i)
		direct, psql := mustOpen(t, url), mustOpen(t, url+"&"+onlyPsql)
		mustRun(t, psql, strings.Replace(tables, "video text", "video "+tc.kind, 1))
		store := func(db *database, each int, record func(likes.VideoID) *kgo.Record) {
			t.Helper()
			var records []*kgo.Record
			for _, video := range tc.videos {
				records = append(records, record(likes.VideoID(video)))
			}
			changes, err := statements(records, k.topics)
			if err == nil {
				_, err = db.transact(t.Context(), unwatched(), changes)
			}
			got := mustRun(t, psql, "SELECT coalesce(sum(likes), 0) FROM likes;")[0][0]
			if want := fmt.Sprint(each * len(records)); err != nil || got != want {
				t.Errorf("%s, %s: got %s likes and the error %v, want %s", tc.encoding, tc.kind, got, err, want)
			}
		}
		store(psql, 1, func(video likes.VideoID) *kgo.Record { return k.final(video, 0, 1, 1) })
		store(direct, 2, func(video likes.VideoID) *kgo.Record { return k.final(video, 0, 2, 2) })
		store(direct, 0, k.erased)
	}
}

func TestErrorsInGerman(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	if _, err := os.Stat("/usr/share/i18n/locales/de_DE"); err != nil {
		tool.Missing(t, "the package locales")
	}
	s := newServer(t)
	s.run("localedef", "-i", "de_DE", "-f", "UTF-8", "./de_DE.UTF-8")
	s.env = []string{"LOCPATH=" + s.dir, "LANGUAGE=de", "LC_ALL=de_DE.UTF-8"}
	s.restart("-c lc_messages=de_DE.UTF-8")
	s.sql(tables + "CREATE ROLE crowded LOGIN CONNECTION LIMIT 0; CREATE ROLE guest LOGIN;")
	try := func(parameters, sql string) error {
		_, err := mustOpen(t, s.url()+parameters).transact(t.Context(), unwatched(), verbatim(sql))
		if err == nil {
			t.Fatalf("%s %s: no error", parameters, sql)
		}
		return err
	}
	for _, way := range []string{"", "&" + onlyPsql} {
		for sql, outage := range map[string]bool{
			"SET TRANSACTION READ ONLY; DELETE FROM likes;":          true,
			"SET statement_timeout = 1; SELECT pg_sleep(10);":        true,
			"SELECT pg_terminate_backend(pg_backend_pid());":         true,
			"INSERT INTO likes_offsets VALUES ('a', 0), ('a', 0);":   true,
			"SET ROLE guest; DELETE FROM likes;":                     false,
			tables + "TABLE missing; -- after notices with a code\n": false,
		} {
			if err := try(way, sql); isOutage(err) != outage {
				t.Errorf("%v: got an outage: %t, want %t", err, !outage, outage)
			}
		}
		if err := try(way+"&schema=missing", tables); !lacksSchema(err) || !strings.Contains(err.Error(), "FEHLER") {
			t.Errorf("got %v, want a missing schema, in German", err)
		}
		if err := try(way+"&dbname=pwd-hush", ""); isOutage(err) || strings.Contains(err.Error(), "hush") {
			t.Errorf("got %v, want a mistake with a hidden name", err)
		}
	}
	if err := try("&user=crowded", ""); !isOutage(err) {
		t.Errorf("got %v, want an outage", err)
	}
}

func TestBehindPgBouncer(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := newServer(t)
	s.sql("CREATE SCHEMA counts;")
	url := "postgres://likes:secret@" + s.startPooler() + "/postgres?pgbouncer=true"
	r := newTrial(t, url+"&schema=counts")
	r.sink.db.limit = firstLimit
	r.start(r.sink)
	copies := func() {
		r.like()
		want := [][]string{{fmt.Sprint(r.likes), fmt.Sprint(r.likes)}}
		r.eventually(func() string {
			got, _ := r.sink.db.run(t.Context(), "SELECT (SELECT sum(likes) FROM counts.likes), total FROM counts.likes_totals;")
			return cmp.Diff(want, got)
		})
	}
	for range 4 {
		copies()
		left := mustRun(t, r.sink.db, "SHOW search_path; SHOW statement_timeout; SELECT name FROM pg_prepared_statements;")
		if diff := cmp.Diff([][]string{{`"$user", public`}, {"0"}}, left); diff != "" {
			t.Errorf("the session of the next client (-want +got):\n%s", diff)
		}
	}
	if r.log.has("WARN") {
		t.Error("the log has a warning")
	}
	for _, mistake := range []string{"&password=wrong", "&dbname=missing"} {
		if _, err := mustOpen(t, url+mistake).transact(t.Context(), unwatched(), nil); err == nil || isOutage(err) {
			t.Errorf("%s: got %v, want a mistake", mistake, err)
		}
	}
	s.restart("")
	copies()
}
