package sink

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

const likedAt = 1_800_000_000_123 // 2027-01-15 08:00:00.123 UTC

func TestPairs(t *testing.T) {
	race.SkipShort(t)
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db, k := mustOpen(t, start(t)), newViewers(t)
			var want []pairs.Row
			for _, id := range hostile {
				want = append(want, pair(id, "cat"), pair("ann", id))
			}
			want = append(want, pair(strings.Repeat("x", pairs.MaxViewer), "cat"))
			tally := pairs.Row{Viewer: "ann", Exists: true, At: likedAt, Pairs: 1}
			barrier := &kgo.Record{Topic: pairs.DefaultPairs, Key: []byte("\x00b"), Value: []byte("any")}
			foreign := &kgo.Record{Topic: pairs.DefaultPairs, Key: []byte("eve\tcat"), Value: []byte("yesterday")}
			k.write(kgo.TryCommit, append(rows(2, append(want, tally)...), barrier, foreign, position(2))...)
			k.write(kgo.TryAbort, rows(2, pair("bob", "cat"), gone(want[0]))...)
			stop := k.start(k.pairSink(db))
			k.holdsPairs(db, want)
			const exact = "SELECT count(*) FROM viewer_likes WHERE liked_at = '2027-01-15 08:00:00.123Z';"
			if diff := cmp.Diff([][]string{{fmt.Sprint(len(want))}}, mustRun(t, db, exact)); diff != "" {
				t.Errorf("rows with the time of the like (-want +got):\n%s", diff)
			}
			stop()

			// While it is stopped, ann is erased, and likes one video again. Then the topic is resized.
			erasure := []pairs.Row{gone(tally)}
			want = slices.DeleteFunc(want, func(r pairs.Row) bool {
				if r.Viewer == "ann" {
					erasure = append(erasure, gone(r))
				}
				return r.Viewer == "ann"
			})
			want = append(want, pair("ann", "7"))
			k.write(kgo.TryCommit, rows(2, append(erasure, pair("ann", "7"))...)...)
			stop = k.start(k.pairSink(db))
			k.holdsPairs(db, want)
			stop()
			k.write(kgo.TryCommit, rows(2, gone(want[0]), gone(want[1]))...)
			k.addPartition()
			k.write(kgo.TryCommit, append(moves(want[2:]), position(3))...)
			k.write(kgo.TryCommit, rows(3, gone(want[2]), pair("bob", "dog"))...)
			defer k.start(k.pairSink(db))()
			k.holdsPairs(db, append(want[3:], pair("bob", "dog")))
		})
	}
}

// No row is missing at any time of a resize, however long that takes.
func TestPairsStayDuringResize(t *testing.T) {
	race.SkipShort(t)
	db, k := mustOpen(t, databases["sqlite"](t)), newViewers(t)
	var want []pairs.Row
	for i := range 30 {
		want = append(want, pair(fmt.Sprint("viewer", i), "cat"))
	}
	k.write(kgo.TryCommit, append(rows(2, want...), position(2))...)
	s := k.pairSink(db)
	defer k.start(s)()
	k.holdsPairs(db, want)
	mustRun(t, db, `CREATE TABLE deleted (viewer text);
CREATE TRIGGER watch AFTER DELETE ON viewer_likes BEGIN INSERT INTO deleted VALUES (old.viewer); END;`)
	stored := func() progress {
		p, err := s.mirrors[0].load(t.Context(), db, unwatched())
		if err != nil {
			t.Fatal(err)
		}
		return p
	}

	k.addPartition()
	k.write(kgo.TryCommit, moves(want[:15])...)
	k.eventually(func() string {
		p := stored()
		return cmp.Diff(true, len(p.Next) == 3 && time.Since(time.UnixMicro(p.Pass)) > 2*sweepAfter*s.beat)
	})
	k.write(kgo.TryCommit, moves(want[15:])...)
	k.write(kgo.TryCommit, position(3))
	k.eventually(func() string { return cmp.Diff(true, stored().Swept) })
	k.holdsPairs(db, want)
	if deleted := mustRun(t, db, "SELECT viewer FROM deleted;"); len(deleted) > 0 {
		t.Errorf("these rows were deleted for a while: %q", deleted)
	}
}

// Neither a tombstone nor the question "who liked this video?" makes SQLite read the whole table.
func TestPairsAreFoundByIndex(t *testing.T) {
	db, m := mustOpen(t, databases["sqlite"](t)), viewerLikes(pairs.DefaultPairs)
	if _, err := m.load(t.Context(), db, unwatched()); err != nil {
		t.Fatal(err)
	}
	deletion, err := m.changes(rows(1, gone(pair("ann", "cat")), gone(pair("bob", "dog"))), &progress{Next: map[int32]int64{}})
	if err != nil {
		t.Fatal(err)
	}
	for _, statement := range []string{deletion.withLiterals(db.rows), "SELECT viewer FROM viewer_likes WHERE video = 'cat';"} {
		if plan := fmt.Sprint(mustRun(t, db, "EXPLAIN QUERY PLAN "+statement)); !strings.Contains(plan, "SEARCH viewer_likes") {
			t.Errorf("%s has the plan %s", statement, plan)
		}
	}
}

func newViewers(t testing.TB) *kafka {
	k := newKafka(t, kfake.SeedTopics(2, pairs.DefaultPairs))
	k.opts = slices.Clip(append(k.opts, kgo.RecordPartitioner(kgo.ManualPartitioner())))
	return k
}

func (k *kafka) pairSink(db *database) *sink {
	s := k.sink(db)
	s.mirrors = []mirror{viewerLikes(pairs.DefaultPairs)}
	return s
}

func (k *kafka) addPartition() {
	added, err := k.admin().CreatePartitions(k.Context(), 1, pairs.DefaultPairs)
	if err != nil || added.Error() != nil {
		k.Fatal(err, added.Error())
	}
}

func pair(viewer, video string) pairs.Row {
	return pairs.Row{Viewer: viewer, Video: video, Exists: true, At: likedAt}
}

func gone(r pairs.Row) pairs.Row { return pairs.Row{Viewer: r.Viewer, Video: r.Video} }

// rows returns the records of rows in a topic with the given number of partitions.
func rows(partitions int, all ...pairs.Row) (records []*kgo.Record) {
	for _, r := range all {
		records = append(records, &kgo.Record{
			Topic: pairs.DefaultPairs, Partition: pairs.Owner(r.Viewer, partitions), Key: r.AppendKey(nil), Value: r.AppendValue(nil),
		})
	}
	return records
}

// moves returns what a resize from two partitions to three writes for some rows.
func moves(all []pairs.Row) (records []*kgo.Record) {
	for _, r := range all {
		if pairs.Owner(r.Viewer, 2) != pairs.Owner(r.Viewer, 3) {
			records = slices.Concat(records, rows(3, r), rows(2, gone(r)))
		}
	}
	return records
}

func position(owners int) *kgo.Record {
	return &kgo.Record{Topic: pairs.DefaultPairs, Key: []byte(pairs.PositionKey), Value: pairs.Position{Owners: owners}.Encode()}
}

// holdsPairs waits until the table has exactly the wanted pairs.
func (k *kafka) holdsPairs(db *database, want []pairs.Row) {
	k.Helper()
	hex, wanted := "hex(viewer || '/' || video)", make(map[string]bool)
	if db.client[0] == "psql" {
		hex = "upper(encode(convert_to(viewer || '/' || video, 'UTF8'), 'hex'))"
	}
	for _, r := range want {
		wanted[fmt.Sprintf("%X", r.Viewer+"/"+r.Video)] = true
	}
	k.eventually(func() string {
		found, err := db.run(k.Context(), "SELECT "+hex+" FROM viewer_likes;")
		if err != nil {
			return err.Error()
		}
		got := make(map[string]bool)
		for _, row := range found {
			got[row[0]] = true
		}
		return cmp.Diff(wanted, got)
	})
}
