package sink

import (
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// startAll starts a sink that writes all three tables.
func (k *kafka) startAll(db *database) (log *logged, stop func()) {
	log = new(logged)
	s := k.pairSink(db)
	s.mirrors = append(s.mirrors, totals(k.topics))
	s.log = slog.New(slog.NewTextHandler(log, nil))
	return log, k.start(s)
}

// addVideo writes a row for each table.
func (k *kafka) addVideo(n int) {
	video := fmt.Sprint("video", n)
	records := append(k.totals(map[string]int64{video: 1}), rows(2, pair("ann", video))...)
	k.write(kgo.TryCommit, append(records, k.final("cat", n, 1, int64(n)))...)
}

// eachHas waits until each table has n rows.
func (k *kafka) eachHas(db *database, n int) {
	k.Helper()
	k.eventually(func() string {
		got, _ := db.run(k.Context(),
			"SELECT (SELECT count(*) FROM likes), (SELECT count(*) FROM likes_totals), count(*) FROM viewer_likes;")
		return cmp.Diff(fmt.Sprint([][]int{{n, n, n}}), fmt.Sprint(got))
	})
}

func TestLostTablesAreFilledAgain(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	const drop = "DROP TABLE likes; DROP TABLE likes_totals; DROP TABLE viewer_likes;"
	const empty = "DELETE FROM likes; DELETE FROM likes_totals; DELETE FROM viewer_likes;"
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, k := mustOpen(t, start(t)), newViewers(t)
			stop := func() {}
			for i, loss := range []string{"", "", drop, empty} {
				stop()
				mustRun(t, db, loss)
				k.addVideo(i + 1)
				var log *logged
				log, stop = k.startAll(db)
				k.eachHas(db, i+1)
				for _, table := range []string{"likes\n", "likes_totals", "viewer_likes"} {
					if warned := log.has(refilling + `" table=` + table); warned != (loss != "") {
						t.Errorf("after %q: a warning for %q: %t", loss, table, warned)
					}
				}
			}
		})
	}
}

// Windows that a user has pruned stay away. An empty table gets those that Kafka still has.
func TestOnlyAnEmptyTableStartsOver(t *testing.T) {
	race.SkipShort(t)
	db, k := mustOpen(t, databases["sqlite"](t)), newKafka(t)
	var want [][]string
	like := func(minute int) *kgo.Record {
		record := k.final("cat", minute, 1, int64(minute))
		k.write(kgo.TryCommit, record)
		want = append(want, []string{"cat", "1min", "1", "0", fmt.Sprint(minute)})
		return record
	}
	like(1)
	second := like(2)
	k.copies(db, want)
	mustRun(t, db, "DELETE FROM likes WHERE total = 1;")
	like(3)
	k.copies(db, want[1:])

	var expired kadm.Offsets
	expired.AddOffset(second.Topic, second.Partition, second.Offset, -1)
	if _, err := k.admin().DeleteRecords(t.Context(), expired); err != nil {
		t.Fatal(err)
	}
	mustRun(t, db, "DELETE FROM likes;")
	k.copies(db, want[1:])
}

// After an outage, an instance leaves the offsets of an empty table alone, but still notices a read-only server.
func TestPreparingAgain(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	server := newServer(t)
	s := &sink{db: mustOpen(t, server.url()), finals: unwatched()}
	for part := range 2 {
		if err := s.prepare(t.Context()); err != nil {
			t.Fatal(err)
		}
		server.sql(fmt.Sprintf("INSERT INTO likes_offsets VALUES ('counts', %d, 7);", part))
	}
	if rewound := server.sql("SELECT * FROM likes_offsets WHERE next_offset <> 7;"); len(rewound) > 0 {
		t.Errorf("got the offsets %q", rewound)
	}
	server.restart("-c default_transaction_read_only=on")
	if err := s.prepare(t.Context()); !isOutage(err) {
		t.Errorf("got %v, want an outage", err)
	}
}

func TestRoleThatOnlyWritesRows(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"postgres", "psql"} {
		t.Run(name, func(t *testing.T) {
			url, k := databases[name](t), newViewers(t)
			owner, role := mustOpen(t, url), mustOpen(t, url+"&user=counter")
			videos := 0
			copies := func(db *database, warns bool) {
				t.Helper()
				videos++
				k.addVideo(videos)
				log, stop := k.startAll(db)
				defer stop()
				k.eachHas(owner, videos)
				if log.has("WARN") != warns {
					t.Errorf("want a warning: %t", warns)
				}
			}
			copies(owner, false)
			mustRun(t, owner, "CREATE ROLE counter LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC;"+
				string(regexp.MustCompile(`GRANT SELECT, INSERT[^;]*;`).Find(manual)))
			copies(role, false)
			mustRun(t, owner, "TRUNCATE likes, likes_totals, viewer_likes; REVOKE DELETE ON likes_offsets FROM counter;")
			copies(role, true)
			mustRun(t, owner, "DROP INDEX viewer_likes_video_liked_at;")
			copies(role, true)
			copies(owner, false)

			for _, tc := range []struct{ fault, object string }{
				{"REVOKE ALL ON likes FROM counter;", "likes"},
				{"DROP TABLE likes;", "SCHEMA public"},
			} {
				mustRun(t, owner, tc.fault)
				err := k.sink(role).follow(t.Context())
				rights := regexp.MustCompile(`grant the role (.*) on`).FindStringSubmatch(fmt.Sprint(err))
				if rights == nil {
					t.Fatalf("%s: got %v, want a remedy", tc.fault, err)
				}
				mustRun(t, owner, "GRANT "+rights[1]+" ON "+tc.object+" TO counter;")
				copies(role, tc.object != "likes") // a dropped table is refilled
			}
		})
	}
}

// A job that follows the manual gets each row once, though the program restarts after each of its runs.
func TestArchiveOfTheManual(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	placeholder := regexp.MustCompile(`INSERT INTO likes [^;]*;`).FindString(string(manual))
	move := regexp.MustCompile(`DELETE FROM likes WHERE [^;]*;`).FindString(string(manual))
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db, k := mustOpen(t, start(t)), newKafka(t)
			mustRun(t, db, tables+placeholder)
			for minute := range 3 {
				k.write(kgo.TryCommit, k.final("cat", minute, 1, int64(minute)))
				stop := k.start(k.sink(db))
				k.eventually(func() string {
					got, _ := db.run(t.Context(), "SELECT max(total) FROM likes WHERE video = 'cat';")
					return cmp.Diff([][]string{{fmt.Sprint(minute)}}, got)
				})
				stop()
				if moved := mustRun(t, db, move); len(moved) != 1 {
					t.Errorf("run %d has moved %q, want one row", minute, moved)
				}
			}
		})
	}
}

func TestTablesInTwoSchemas(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, name := range []string{"postgres", "psql"} {
		t.Run(name, func(t *testing.T) {
			url := databases[name](t)
			mustRun(t, mustOpen(t, url), tables+"CREATE ROLE counter LOGIN SUPERUSER; CREATE SCHEMA counter;")
			for range 2 { // also once the second set exists
				if !mustPrepare(t, mustOpen(t, url+"&user=counter")).has("schema=counter other_schema=public") {
					t.Error("no warning names both schemas")
				}
			}
			for _, meant := range []string{"", "&user=counter&schema=public", "&user=counter&schema=counter"} {
				if mustPrepare(t, mustOpen(t, url+meant)).has("WARN") {
					t.Errorf("it warns with %q", meant)
				}
			}
		})
	}
}
