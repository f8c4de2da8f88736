package sink

import (
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// tables is the SQL that creates the tables for final counts.
var tables = likesTable.create() + offsetsTable.create() + timesTable.create()

// laterReleases has the tables that a stored database may have beside those of firstRelease.
const laterReleases = `
CREATE TABLE likes_totals (video text, total bigint, pass bigint, PRIMARY KEY (video));
CREATE TABLE viewer_likes (viewer text, video text, liked_at timestamptz, pass bigint, PRIMARY KEY (viewer, video));
CREATE TABLE likes_progress (name text PRIMARY KEY, version bigint NOT NULL, progress text);
CREATE TABLE likes_offset_times (topic text, part int, newest bigint, PRIMARY KEY (topic, part));
`

func TestWhoseTables(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			url, k := start(t), newKafka(t)
			db := mustOpen(t, url)
			withPairs := func(db *database) *sink {
				s := k.sink(db)
				s.mirrors = append(s.mirrors, viewerLikes("viewer_likes"))
				s.finals = unwatched()
				t.Cleanup(s.closeFile)
				return s
			}
			for _, table := range []string{"viewer_likes", "Likes"} {
				mustRun(t, db, "CREATE TABLE "+table+" (id int, video text);")
				err := withPairs(db).follow(t.Context())
				if err == nil || !strings.Contains(err.Error(), "table "+strings.ToLower(table)) {
					t.Fatalf("with another program's table %s: got %v, want a refusal", table, err)
				}
			}
			if db.server {
				remedy := withPairs(db).follow(t.Context()).Error()
				apart := mustOpen(t, url+"&pgbouncer=true&"+regexp.MustCompile(`schema=\w+`).FindString(remedy))
				if err := withPairs(apart).follow(t.Context()); err == nil {
					t.Error("a missing schema was accepted")
				}
				mustRun(t, db, regexp.MustCompile(`CREATE SCHEMA \w+`).FindString(remedy))
				if err := withPairs(apart).prepare(t.Context()); err != nil {
					t.Errorf("after the remedy: %v", err)
				}
			}

			// This fails if a refused start has created a table.
			mustRun(t, db, "DROP TABLE likes; DROP TABLE viewer_likes;"+firstRelease+laterReleases+"ALTER TABLE likes ADD note text;")
			if err := withPairs(db).prepare(t.Context()); err != nil {
				t.Errorf("with the tables of releases: %v", err)
			}

			for next, accepted := range map[int64]bool{0: true, 1: false} {
				guard := expectOffsets(map[partition]int64{{"video_aggregations_1", 0}: next})
				if _, err := db.transact(t.Context(), unwatched(), guard); (err == nil) != accepted {
					t.Errorf("a writer that expects the offset %d, where 0 is stored: got the error %v", next, err)
				}
			}
		})
	}
}

// The records of one transaction take effect in their order.
func TestOrderWithinTransaction(t *testing.T) {
	k := &kafka{TB: t, topics: likes.DefaultTopics()}
	changes, err := statements([]*kgo.Record{
		k.final("cat", 0, 3, 3), k.erased("cat"), k.final("cat", 1, 9, 9), k.final("cat", 1, 1, 1),
	}, k.topics)
	if err != nil {
		t.Fatal(err)
	}
	got := mustRun(t, mustOpen(t, databases["sqlite"](t)), tables+changes.withLiterals(statement.values)+allCounts)
	if diff := cmp.Diff([][]string{{"cat", "1min", "1", "0", "1"}}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// The manual's queries work on a copy that a release has made, and read neither all windows, nor all totals for a
// join, nor all viewers of a video.
func TestQueriesOfTheManual(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	const rows = `
CREATE TABLE posts (id int PRIMARY KEY, title text);
INSERT INTO posts WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000) SELECT i, 'a' FROM n;
INSERT INTO likes_totals SELECT id, id, 1 FROM posts;
INSERT INTO likes (video, size, window_start) SELECT id, '10min', '2026-12-01 12:00:00.000Z' FROM posts;
INSERT INTO likes (video, size, window_start) VALUES ('cat', '10min', '2026-12-01 12:10:00.000Z');
INSERT INTO viewer_likes (viewer, video, liked_at) SELECT id, 'cat', '2026-12-01 12:00:00.000Z' FROM posts;
CREATE INDEX viewer_likes_video ON viewer_likes (video);
`
	explain := map[string]string{
		"sqlite":   "EXPLAIN QUERY PLAN ",
		"postgres": "ANALYZE; SET enable_seqscan = off; EXPLAIN ",
	}
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db := mustOpen(t, start(t))
			mustRun(t, db, firstRelease+laterReleases+rows)
			mustPrepare(t, db)
			m, ofPairs := totals(likes.DefaultTopics()), viewerLikes("")
			for _, each := range []*mirror{&m, &ofPairs} {
				if _, err := each.load(t.Context(), db, unwatched()); err != nil {
					t.Fatal(err)
				}
			}
			mustRun(t, db, indented(section(t, "Totals")))
			var plans string
			feeds, sorts := 0, regexp.MustCompile(`Sort|TEMP B-TREE`)
			for _, query := range regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(string(manual), -1) {
				if len(mustRun(t, db, query[1])) == 0 {
					t.Errorf("no rows from %s", query[1])
				}
				plan := fmt.Sprintln(mustRun(t, db, explain[name]+query[1]))
				plans += plan
				if explain[name] != "" && strings.Contains(query[1], "FROM viewer_likes") && sorts.MatchString(plan) {
					t.Errorf("the newest viewers are found by reading all of a video's:\n%s", plan)
				}
				if explain[name] == "" || !strings.Contains(query[1], "ORDER BY likes_totals.total") {
					continue
				}
				feeds++
				if !strings.Contains(plan, m.index.name) || !strings.Contains(plan, "posts_id_text") || sorts.MatchString(plan) {
					t.Errorf("the feed reads more than its rows:\n%s", plan)
				}
			}
			joinByKey := regexp.MustCompile(`SEARCH likes_totals|likes_totals_pkey`)
			if explain[name] != "" && (feeds != 1 || strings.Count(plans, windowIndex.name) != 2 || !joinByKey.MatchString(plans)) {
				t.Errorf("an index is not used:\n%s", plans)
			}
		})
	}
}

// A role that does not own the tables goes on without the index, and is quiet once the owner has created it.
func TestIndexOfAnotherOwner(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	url := startPostgres(t)
	owner, guest := mustOpen(t, url), mustOpen(t, url+"&user=guest")
	mustRun(t, owner, tables+"CREATE ROLE guest LOGIN; GRANT ALL ON ALL TABLES IN SCHEMA public TO guest;")
	if !mustPrepare(t, guest).has(windowIndex.create()) {
		t.Error("no warning has the statement for the owner")
	}
	mustRun(t, owner, windowIndex.create())
	if mustPrepare(t, guest).has("WARN") {
		t.Error("it warns although the index exists")
	}
}

// mustPrepare sets a database up as a start does, and returns the log.
func mustPrepare(t testing.TB, db *database) *logged {
	t.Helper()
	log := new(logged)
	s := &sink{db: db, finals: &status{log: slog.New(slog.NewTextHandler(log, nil))}}
	t.Cleanup(s.closeFile)
	if err := s.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	return log
}
