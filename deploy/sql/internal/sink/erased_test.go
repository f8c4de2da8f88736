package sink

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// The tables have a video of which Kafka has nothing left. Its windows go only if nothing but an erasure explains that.
func TestWindowsOfAVideoThatWasErasedLongAgo(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, tt := range map[string]struct {
		database string
		change   func(*kafka)
		want     [][]string
	}{
		"sqlite":                {"sqlite", func(*kafka) {}, [][]string{{"cat"}}},
		"postgres":              {"postgres", func(*kafka) {}, [][]string{{"cat"}}},
		"duckdb":                {"duckdb", func(*kafka) {}, [][]string{{"cat"}}},
		"the topic is replaced": {"sqlite", func(k *kafka) { k.replaceLive(2) }, [][]string{{"cat"}, {"erased"}}},
	} {
		t.Run(name, func(t *testing.T) {
			db, k := mustOpen(t, databases[tt.database](t)), newKafka(t)
			k.write(kgo.TryCommit, k.totals(map[string]int64{"cat": 1})...)
			stop := k.start(k.sink(db))
			k.holds(db, map[string]int64{"cat": 1})
			stop()
			m := totals(k.topics)
			p, err := m.load(t.Context(), db, unwatched())
			if err != nil {
				t.Fatal(err)
			}
			p.Current, p.Swept = p.Current.Add(-8*24*time.Hour), true
			rows := fmt.Sprintf(`INSERT INTO likes_totals VALUES ('erased', 1, %d);
INSERT INTO likes (video, size, window_start, window_end) VALUES ('erased', '1min', %[2]s, %[2]s), ('cat', '1min', %[2]s, %[2]s);
`, p.Pass, quote(timestamp(p.Current)))
			if err := m.store(t.Context(), db, unwatched(), &p, verbatim(rows)); err != nil {
				t.Fatal(err)
			}
			tt.change(k)
			k.write(kgo.TryCommit, k.totals(map[string]int64{"cat": 2})...)
			defer k.start(k.sink(db))()
			k.holds(db, map[string]int64{"cat": 2})
			if diff := cmp.Diff(tt.want, mustRun(t, db, "SELECT video FROM likes ORDER BY video;")); diff != "" {
				t.Errorf("videos with windows (-want +got):\n%s", diff)
			}
		})
	}
}

// While a backlog is read, compaction may replace a video's record with one beyond the goal. That video is not erased.
func TestWindowsStayUntilARecentGoalIsReached(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	db, k := mustOpen(t, databases["sqlite"](t)), newKafka(t)
	m := totals(k.topics)
	p, err := m.load(t.Context(), db, unwatched())
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now().Add(-time.Hour)
	p.Pass, p.Current, p.Lapsed = began.UnixMicro(), began, true
	mustRun(t, db, fmt.Sprintf(`CREATE TABLE likes (video text, window_end text);
INSERT INTO likes VALUES ('unseen', %s);
INSERT INTO likes_totals VALUES ('unseen', 1, 1);
`, quote(timestamp(began))))
	c := &copier{sink: k.sink(db), mirror: &m, status: unwatched(), progress: p}
	windowsAfter := func(goal time.Time) int {
		if err := c.caughtUp(t.Context(), &extent{at: goal, reliable: m.tombstones}); err != nil {
			t.Fatal(err)
		}
		return len(mustRun(t, db, "SELECT video FROM likes;"))
	}
	if windowsAfter(time.Now().Add(-time.Minute)) == 0 {
		t.Error("the windows are deleted, although the goal is a minute old")
	}
	if windowsAfter(time.Now().Add(time.Minute)) > 0 { // ahead, so that a slow machine does not make it old
		t.Error("the windows stay, although the goal is recent")
	}
}
