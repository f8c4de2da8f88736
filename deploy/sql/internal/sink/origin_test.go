package sink

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/test/fleettest/stacktest"
)

const allRows = allCounts + `SELECT video, total FROM likes_totals ORDER BY video;
SELECT viewer, video, liked_at FROM viewer_likes ORDER BY viewer, video;
`

func (k *kafka) fullSink(db *database) *sink {
	s := k.sink(db)
	s.mirrors = append(s.mirrors, viewerLikes(pairs.DefaultPairs))
	return s
}

// startDoomed starts a sink. The function that it returns waits for a refusal, and returns the statement in its remedy.
func (k *kafka) startDoomed(s *sink) (refusal func() string) {
	stop := k.start(s)
	return func() string {
		k.Helper()
		defer stop()
		k.refusal(s, lastCopy)
		k.eventually(func() string { return cmp.Diff(true, s.finals.isFailing()) })
		return statementIn(k.refusal(s, lastCopy))
	}
}

// replace deletes topics, and creates them again.
func (k *kafka) replace(topics ...string) {
	admin := k.admin()
	if _, err := admin.DeleteTopics(k.Context(), topics...); err != nil {
		k.Fatal(err)
	}
	if _, err := admin.CreateTopics(k.Context(), 2, 1, nil, topics...); err != nil {
		k.Fatal(err)
	}
}

// site is a Kafka and a database that both have ann's like of cat.
type site struct {
	*kafka
	db *database
}

func newSite(t *testing.T) site {
	s := site{newViewers(t), mustOpen(t, databases["sqlite"](t))}
	s.likes("ann", "cat")
	return s
}

func (s site) likes(viewer, video string) {
	s.write(kgo.TryCommit, slices.Concat(s.totals(map[string]int64{video: 1}), rows(2, pair(viewer, video)),
		[]*kgo.Record{position(2), s.final(likes.VideoID(video), 0, 1, 1)})...)
}

// copied waits until the database has ann's like, and returns its rows.
func (s site) copied() [][]string {
	s.holds(s.db, map[string]int64{"cat": 1})
	s.holdsPairs(s.db, []pairs.Row{pair("ann", "cat")})
	s.eventually(func() string { return cmp.Diff(1, len(mustRun(s.TB, s.db, allCounts))) })
	return mustRun(s.TB, s.db, allRows)
}

func (s site) fill() [][]string {
	defer s.start(s.fullSink(s.db))()
	return s.copied()
}

func (s site) keeps(want [][]string) {
	s.Helper()
	if diff := cmp.Diff(want, mustRun(s.TB, s.db, allRows)); diff != "" {
		s.Errorf("the rows have changed (-want +got):\n%s", diff)
	}
}

// dropOrigins leaves the progress without the topics' ids.
func (s site) dropOrigins() {
	mustRun(s.TB, s.db, `UPDATE likes_progress SET progress = json_remove(progress, '$.origin');`)
}

func TestRowsOutlastTheirTopics(t *testing.T) {
	race.SkipShort(t)
	names := likes.DefaultTopics()
	counts := append(names.Aggregations[:], names.Live)
	for name, lost := range map[string][]string{
		"all": append(counts, pairs.DefaultPairs), "counts": counts, "pairs": {pairs.DefaultPairs},
	} {
		t.Run(name+" while it runs", func(t *testing.T) {
			s := newSite(t)
			refusal := s.startDoomed(s.fullSink(s.db))
			before := s.copied()
			s.replace(lost...)
			refusal()
			s.keeps(before)
		})
		for _, recorded := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s while it is stopped, origins recorded: %t", name, recorded), func(t *testing.T) {
				s := newSite(t)
				before := s.fill()
				if !recorded {
					s.dropOrigins()
				}
				s.replace(lost...)
				s.likes("bob", "dog")
				s.startDoomed(s.fullSink(s.db))()
				remedy := s.startDoomed(s.fullSink(s.db))()
				s.keeps(before)

				mustRun(t, s.db, remedy)
				s.likes("ann", "cat")
				defer s.start(s.fullSink(s.db))()
				s.holds(s.db, map[string]int64{"cat": 1, "dog": 1})
				s.holdsPairs(s.db, []pairs.Row{pair("ann", "cat"), pair("bob", "dog")})
			})
		}
	}
}

// An uptime monitor must not see a moment of health. The remedy needs no restart.
func TestRefusalIsNeverReady(t *testing.T) {
	race.SkipShort(t)
	s := newSite(t)
	s.fill()
	s.replace(s.topics.Aggregations[0])
	instance, log := s.fullSink(s.db), new(logged)
	instance.log = slog.New(slog.NewTextHandler(log, nil))
	opened := make(chan struct{})
	instance.opened = func() { close(opened) }
	s.start(instance)
	<-opened
	for refusals := 0; refusals < 5 && !t.Failed(); time.Sleep(time.Millisecond) {
		if instance.health.Report().Ready {
			t.Fatal("it is ready")
		}
		if log.has(lastCopy) {
			refusals++
			log.Clear()
		}
	}
	mustRun(t, s.db, statementIn(s.refusal(instance, lastCopy)))
	s.likes("bob", "dog")
	s.holds(s.db, map[string]int64{"cat": 1, "dog": 1})
	s.isReady(instance)
}

func TestEmptyTablesFollowNewTopics(t *testing.T) {
	race.SkipShort(t)
	s := newSite(t)
	s.fill()
	mustRun(t, s.db, "DELETE FROM likes_totals; DELETE FROM viewer_likes;")
	s.replace(append(s.topics.Aggregations[:], s.topics.Live, pairs.DefaultPairs)...)
	s.likes("bob", "dog")
	defer s.start(s.fullSink(s.db))()
	s.holds(s.db, map[string]int64{"dog": 1})
	s.holdsPairs(s.db, []pairs.Row{pair("bob", "dog")})
}

// The first start on tables without origins records them, even if no like arrives.
func TestResizeAfterOriginsAreRecorded(t *testing.T) {
	race.SkipShort(t)
	s := newSite(t)
	s.fill()
	s.dropOrigins()
	stop := s.start(s.fullSink(s.db))
	s.eventually(func() string {
		return cmp.Diff(2, len(mustRun(t, s.db, "SELECT 1 FROM likes_progress WHERE progress ->> 'origin' <> '';")))
	})
	stop()

	s.replaceLive(3)
	s.write(kgo.TryCommit, s.totals(map[string]int64{"cat": 2})...)
	defer s.start(s.fullSink(s.db))()
	s.holds(s.db, map[string]int64{"cat": 2})
}

// fleet is a whole stack, and a shell with its settings.
type fleet struct {
	*kafka
	api     string
	environ []string
	stop    func()
}

func startFleet(t *testing.T, bin string) fleet {
	s := stacktest.Settings(t, t.TempDir(), "COUNTER_VIEWERS=on")
	s.Viewers.Standalone = true
	place, stop := stacktest.Start(t, s, slog.New(slog.DiscardHandler), stacktest.InMemory())
	return fleet{
		kafka: &kafka{TB: t, opts: []kgo.Opt{kgo.SeedBrokers(place.Kafka...)}, topics: s.Topics},
		api:   place.API, stop: stop,
		environ: stacktest.Environ("COUNTER_VIEWERS=on", "KAFKA_BROKERS="+place.Kafka[0], "PATH="+bin+":"+os.Getenv("PATH")),
	}
}

func (f fleet) run(dir, script string) {
	f.Helper()
	cmd := exec.CommandContext(f.Context(), "sh", "-ec", script)
	cmd.Dir, cmd.Env = dir, f.environ
	if out, err := cmd.CombinedOutput(); err != nil {
		f.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// The manual's steps bring back all likes, also those that are newer than the backup.
func TestLikesComeBackFromTheTables(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	manual, err := os.ReadFile("../../../../docs/reference/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "# Bring likes back from the tables\n")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1)
	save, add, raise, addPairs := blocks[0][1], blocks[1][1], blocks[2][1], blocks[3][1]
	bin := program.Build(t, "./counter", "./deploy/sql/counter-sql")

	// The ids include those that CSV or an import could change.
	totals, liked := map[string]int64{"cat": 8, "debt": -2}, []pairs.Row{pair("ann", "cat")}
	var newer strings.Builder
	for _, id := range append(hostile, "NA", "Total", "'007", `="1"`, "# a", "1.23E+11") {
		totals[id] = 1
		liked = append(liked, pair(id, id))
		fmt.Fprintf(&newer, "{\"viewer\":%s,\"video\":%[1]s,\"time\":1706745540250}\n", asJSON(id))
	}

	for _, tc := range []struct {
		database string
		restored bool
	}{
		{"postgres", false},
		{"psql", false},
		{"sqlite", true},
		{"duckdb", false},
	} {
		t.Run(tc.database, func(t *testing.T) {
			url, dir := databases[tc.database](t), t.TempDir()
			if tc.database == "postgres" {
				mustRun(t, mustOpen(t, url), "CREATE SCHEMA counts; ALTER ROLE likes SET search_path = counts;")
				url += "&schema=counts"
			}
			db, old := mustOpen(t, url), startFleet(t, bin)
			if err := os.WriteFile(dir+"/newer.jsonl", []byte(newer.String()), 0o600); err != nil {
				t.Fatal(err)
			}
			old.run(dir, `printf 'video,total\ncat,7\ndebt,-2\n' | counter import --yes -
				counter backup likes.backup
				printf 'viewer,video\nann,cat\n' | counter import --yes --add --pairs -
				counter import --yes --add --exact-ids --pairs newer.jsonl`)
			stop := old.start(old.fullSink(db))
			old.holds(db, totals)
			old.holdsPairs(db, liked)
			stop()
			old.stop()
			const times = "SELECT liked_at, count(*) FROM viewer_likes GROUP BY liked_at ORDER BY liked_at;"
			likedAt := mustRun(t, db, times)

			f, want := startFleet(t, bin), maps.Clone(totals)
			remedy := f.startDoomed(f.fullSink(db))()
			save := save
			if tc.database == "psql" {
				save = strings.ReplaceAll(save, "--csv", "--psql --csv")
			}
			f.environ = append(f.environ, "DATABASE_URL="+url, "PGOPTIONS=-csearch_path=public")
			f.run(dir, save)
			if tc.restored {
				f.run(dir, "counter restore --yes likes.backup\n"+raise)
			} else {
				stacktest.Like(t, f.api, "cat")
				want["cat"]++
				f.run(dir, add)
			}
			f.run(dir, addPairs)
			mustRun(t, db, remedy)

			// Only the sweep proves that the rows are the new fleet's.
			defer f.start(f.fullSink(db))()
			f.eventually(func() string {
				return cmp.Diff(2, len(mustRun(t, db, `SELECT 1 FROM likes_progress WHERE progress LIKE '%"swept":true%';`)))
			})
			f.holds(db, want)
			f.holdsPairs(db, liked)
			if diff := cmp.Diff(likedAt, mustRun(t, db, times)); diff != "" {
				t.Errorf("the times of the likes (-want +got):\n%s", diff)
			}
		})
	}
}

func asJSON(text string) []byte {
	encoded, _ := json.Marshal(text) // a string cannot fail
	return encoded
}
