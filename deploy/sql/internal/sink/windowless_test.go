package sink

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/testing/race"
)

func TestWithoutTheTableOfWindows(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			r := newTrial(t, start(t))
			db := r.sink.db
			db.limit = firstLimit
			o, _ := takeOptions([]string{"--no-windows"})
			// follows starts the program with the option, and waits until it has copied a new total.
			follows := func() (stop func()) {
				t.Helper()
				r.sink = r.kafka.sink(db)
				r.sink.windowsIfPresent = o.noWindows
				stop = r.start(r.sink)
				r.like()
				r.holds(db, map[string]int64{"cat": int64(r.likes)})
				r.isReady(r.sink)
				return stop
			}
			follows()()

			// This fails if the program has created the table. The site's own stays as it is, even when the program finds
			// that a video was erased during a long absence.
			mustRun(t, db, "CREATE TABLE likes (video text, window_end timestamptz);"+
				"INSERT INTO likes VALUES ('erased', '2026-01-01 00:00:00.000Z');")
			m := totals(r.topics)
			p, err := m.load(t.Context(), db, unwatched())
			r.must(err)
			p.Current, p.Swept = p.Current.Add(-8*24*time.Hour), true
			erased := fmt.Sprintf("INSERT INTO likes_totals VALUES ('erased', 1, %d);\n", p.Pass)
			r.must(m.store(t.Context(), db, unwatched(), &p, verbatim(erased)))
			follows()()
			if diff := cmp.Diff([][]string{{"erased"}}, mustRun(t, db, "SELECT video FROM likes;")); diff != "" {
				t.Errorf("the site's table (-want +got):\n%s", diff)
			}

			// Without the option, the table gets all that Kafka has. From then on, it is kept up to date with the option too.
			mustRun(t, db, "DROP TABLE likes;")
			stop := r.restart()
			r.endsExact()
			stop()
			stop = follows()
			r.endsExact()
			stop()

			// Counts that expire unread are no gap in a table that does not exist.
			mustRun(t, db, "DROP TABLE likes;")
			r.like()
			r.like()
			r.expire(r.admin())
			follows()()
		})
	}
}
