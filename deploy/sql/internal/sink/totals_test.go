package sink

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// firstRelease is a database as the releases without totals leave it.
const firstRelease = `
CREATE TABLE likes (video text, size text, window_start timestamptz, window_end timestamptz,
  likes bigint, unlikes bigint, late bigint, total bigint, PRIMARY KEY (video, size, window_start));
CREATE TABLE likes_offsets (topic text, part int, next_offset bigint, PRIMARY KEY (topic, part));
INSERT INTO likes VALUES ('old', '1min', '2026-12-01 12:00:00.000Z', '2026-12-01 12:01:00.000Z', 2, 0, 0, 2);
INSERT INTO likes_offsets VALUES ('video_aggregations_1', 0, 0);
`

var hostile = []string{
	`'); DROP TABLE likes; --`, `\`, `\'; SELECT 1/0; --`, `\q`, `.quit`, `:USER`, `:'USER'`, `$$`, `$1`, `/*`, `--`,
	`"`, `a|b`, `{rows}`, `a","b`, `}`, `;`, `go`, `%s`, `NULL`, `007`, `7`, `Cat`, ` cat `, "a\u00a0b", "'\u2003", "\ufeffa", "a\u2028.quit", `猫'`, `😀`,
}

func TestTotals(t *testing.T) {
	race.SkipShort(t)
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db, k := mustOpen(t, start(t)), newKafka(t)
			t.Setenv("PGOPTIONS", "-c standard_conforming_strings=off")
			t.Setenv("PGCLIENTENCODING", "SJIS")
			mustRun(t, db, firstRelease)

			want := map[string]int64{"cat": 1<<63 - 1, "dog": -2, "none": 0}
			var erasures []*kgo.Record
			for i, video := range hostile {
				want[video] = int64(i)
				erasures = append(erasures, k.noTotal(video))
			}
			k.write(kgo.TryCommit, append(k.totals(map[string]int64{"cat": 1}), k.totals(want)...)...)
			k.write(kgo.TryAbort, k.totals(map[string]int64{"dog": 1000})...)
			stop := k.start(k.sink(db))
			k.holds(db, want)
			stop()

			// While it is stopped, videos are erased, and one of them is liked again.
			k.write(kgo.TryCommit, append(erasures, k.noTotal("cat"))...)
			k.write(kgo.TryCommit, k.totals(map[string]int64{"cat": 1})...)
			defer k.start(k.sink(db))()
			k.holds(db, map[string]int64{"cat": 1, "dog": -2, "none": 0})

			// The topic is replaced, and has no tombstone for "none".
			k.replaceLive(3)
			want = map[string]int64{"cat": 5, "dog": 6}
			k.write(kgo.TryCommit, k.totals(want)...)
			k.holds(db, want)
			if diff := cmp.Diff([][]string{{"old", "1min", "2", "0", "2"}}, mustRun(t, db, allCounts)); diff != "" {
				t.Errorf("final counts (-want +got):\n%s", diff)
			}

			// A writer with outdated progress changes nothing.
			m := totals(k.topics)
			if err := m.store(t.Context(), db, unwatched(), &progress{version: 1}, verbatim("DELETE FROM likes_totals;\n")); err == nil {
				t.Error("an outdated writer has committed")
			}
			k.holds(db, want)
		})
	}
}

// A restart goes on from the stored offsets, unless they may have become useless.
func TestTotalsAreReadAgain(t *testing.T) {
	race.SkipShort(t)
	for name, test := range map[string]struct {
		change func(*kafka, *progress)
		want   map[string]int64
	}{
		"nothing happened":    {func(*kafka, *progress) {}, map[string]int64{"cat": 99, "erased": 1, "dog": 2}},
		"tombstones are gone": {func(_ *kafka, p *progress) { p.Current = p.Current.Add(-24 * time.Hour) }, map[string]int64{"cat": 1, "dog": 2}},
		"the end is lost":     {func(_ *kafka, p *progress) { p.Next[0] = 1000 }, map[string]int64{"cat": 1, "dog": 2}},
		"the topic keeps tombstones for an hour": {func(k *kafka, p *progress) {
			hour := []kadm.AlterConfig{{Name: "delete.retention.ms", Value: new("3600000")}}
			k.admin().AlterTopicConfigs(k.Context(), hour, k.topics.Live)
			p.Current = p.Current.Add(-time.Hour)
		}, map[string]int64{"cat": 1, "dog": 2}},
		"replaced, with valid offsets": {func(k *kafka, _ *progress) {
			k.replaceLive(2)
			k.write(kgo.TryCommit, k.totals(map[string]int64{"cat": 7})...)
		}, map[string]int64{"cat": 7, "dog": 2}},
	} {
		t.Run(name, func(t *testing.T) {
			db, k := mustOpen(t, databases["sqlite"](t)), newKafka(t)
			k.write(kgo.TryCommit, k.totals(map[string]int64{"cat": 1})...)
			stop := k.start(k.sink(db))
			k.holds(db, map[string]int64{"cat": 1})
			stop()
			m := totals(k.topics)
			p, err := m.load(t.Context(), db, unwatched())
			if err != nil {
				t.Fatal(err)
			}
			test.change(k, &p)
			marks := fmt.Sprintf("UPDATE likes_totals SET total = 99; INSERT INTO likes_totals VALUES ('erased', 1, %d);\n", p.Pass)
			if err := m.store(t.Context(), db, unwatched(), &p, verbatim(marks)); err != nil {
				t.Fatal(err)
			}
			k.write(kgo.TryCommit, k.totals(map[string]int64{"dog": 2})...)
			defer k.start(k.sink(db))()
			k.holds(db, test.want)
		})
	}
}

// A script that a kill cuts off changes nothing.
func TestCutScript(t *testing.T) {
	race.SkipShort(t)
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db, m := mustOpen(t, start(t)), totals(likes.DefaultTopics())
			p, err := m.load(t.Context(), db, unwatched())
			if err != nil {
				t.Fatal(err)
			}
			cut := &database{client: append([]string{"sh", "-c", `grep -v '^COMMIT' | "$@"`, "sh"}, db.client...),
				begin: db.begin, rows: db.rows, limit: db.limit}
			if err := m.store(t.Context(), cut, unwatched(), &p, verbatim("INSERT INTO likes_totals VALUES ('cat', 1, 1);\n")); err != nil {
				t.Fatal(err)
			}
			if rows := mustRun(t, db, "SELECT video FROM likes_totals UNION SELECT name FROM likes_progress;"); len(rows) > 0 {
				t.Errorf("got rows %q", rows)
			}
		})
	}
}

// Without the permission for the totals, final counts are copied, and the log's remedy works without a restart.
func TestTotalsWithoutPermission(t *testing.T) {
	race.SkipShort(t)
	acls := []kfake.ACL{{Resource: kmsg.ACLResourceTypeGroup, Name: groupName, Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: kmsg.ACLOperationRead, Allow: true},
		{Resource: kmsg.ACLResourceTypeTopic, Name: "video_aggregations_", Pattern: kmsg.ACLResourcePatternTypePrefixed, Operation: kmsg.ACLOperationRead, Allow: true}}
	k := newKafka(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "admin", "a"), kfake.User("PLAIN", "sql", "s", acls...))
	db := mustOpen(t, databases["sqlite"](t))
	s, log := k.sink(db), &logged{}
	s.log = slog.New(slog.NewTextHandler(log, nil))
	s.kafka = append(s.kafka, kgo.SASL(plain.Auth{User: "sql", Pass: "s"}.AsMechanism()))
	k.opts = append(k.opts, kgo.SASL(plain.Auth{User: "admin", Pass: "a"}.AsMechanism()))
	k.write(kgo.TryCommit, k.totals(map[string]int64{"cat": 3})...)
	defer k.start(s)()
	k.eventually(func() string { return cmp.Diff(true, log.has("Read on the topic video_likes_live")) })
	k.write(kgo.TryCommit, k.final("cat", 0, 3, 3))
	k.eventually(func() string { return cmp.Diff([][]string{{"cat", "1min", "3", "0", "3"}}, mustRun(t, db, allCounts)) })

	grant := kadm.NewACLs().Topics(k.topics.Live).ResourcePatternType(kadm.ACLPatternLiteral).Allow("User:sql").AllowHosts().Operations(kadm.OpRead)
	if _, err := k.admin().CreateACLs(t.Context(), grant); err != nil {
		t.Fatal(err)
	}
	k.holds(db, map[string]int64{"cat": 3})
	if !log.has("DescribeConfigs") {
		t.Error("no warning names the permission DescribeConfigs")
	}
}

type logged struct{ sync.Map }

func (l *logged) Write(line []byte) (int, error) { l.Store(string(line), nil); return len(line), nil }

func (l *logged) has(text string) bool {
	for line := range l.Range {
		if strings.Contains(line.(string), text) {
			return true
		}
	}
	return false
}

// openAsAdvised opens a database, with --psql if the refusal names that option.
func openAsAdvised(url string) (*database, error) {
	db, err := open(url, false)
	if err != nil && strings.Contains(err.Error(), "--psql") {
		return open(url, true)
	}
	return db, err
}

func mustOpen(t testing.TB, url string) *database {
	db, err := openAsAdvised(url)
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func mustRun(t testing.TB, db *database, script string) [][]string {
	t.Helper()
	rows, err := db.run(t.Context(), script)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func (k *kafka) totals(totals map[string]int64) (records []*kgo.Record) {
	for video, total := range totals {
		counts := likes.RunningCounts{Video: likes.VideoID(video), Total: total}
		records = append(records, &kgo.Record{Topic: k.topics.Live, Key: []byte(video), Value: counts.Append(nil)})
	}
	return records
}

func (k *kafka) noTotal(video string) *kgo.Record {
	return &kgo.Record{Topic: k.topics.Live, Key: []byte(video)}
}

func (k *kafka) admin() *kadm.Client {
	admin, err := kadm.NewOptClient(k.opts...)
	if err != nil {
		k.Fatal(err)
	}
	k.Cleanup(admin.Close)
	return admin
}

// replaceLive deletes the topic of running counts and creates it again, as a resize does.
func (k *kafka) replaceLive(partitions int32) {
	admin := k.admin()
	if _, err := admin.DeleteTopic(k.Context(), k.topics.Live); err != nil {
		k.Fatal(err)
	}
	if _, err := admin.CreateTopic(k.Context(), partitions, 1, nil, k.topics.Live); err != nil {
		k.Fatal(err)
	}
}

func (k *kafka) start(s *sink) (stop func()) {
	ctx, cancel := context.WithCancel(k.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := s.follow(ctx); err != nil {
			k.Errorf("follow: %v", err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	k.Cleanup(stop)
	return stop
}

func (k *kafka) eventually(difference func() string) {
	k.Helper()
	for until := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		diff := difference()
		if diff == "" {
			return
		}
		if k.Failed() || time.Now().After(until) {
			k.Fatalf("(-want +got):\n%s", diff)
		}
	}
}

// holds waits until the table has exactly the wanted totals.
func (k *kafka) holds(db *database, want map[string]int64) {
	k.Helper()
	hex, wanted := "hex(video)", make(map[string]string)
	if db.client[0] == "psql" {
		hex = "upper(encode(convert_to(video, 'UTF8'), 'hex'))"
	}
	for video, total := range want {
		wanted[fmt.Sprintf("%X", video)] = fmt.Sprint(total)
	}
	k.eventually(func() string {
		rows, err := db.run(k.Context(), "SELECT "+hex+", total FROM likes_totals;")
		if err != nil {
			return err.Error()
		}
		got := make(map[string]string)
		for _, row := range rows {
			got[row[0]] = row[1]
		}
		return cmp.Diff(wanted, got)
	})
}

// After Kafka's folder was put back, new counts have the offsets and the leader epochs of those in the database.
func TestKafkaIsPutBack(t *testing.T) {
	race.SkipShort(t)
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			db, dir, older := mustOpen(t, start(t)), t.TempDir(), t.TempDir()
			k := &kafka{TB: t, topics: likes.DefaultTopics()}
			kafkatest.Start(t, kfake.DataDir(dir), kfake.SeedTopics(1, append(k.topics.Aggregations[:], k.topics.Live)...)).Close()
			if err := os.CopyFS(older, os.DirFS(dir)); err != nil {
				t.Fatal(err)
			}
			var finals [][]string
			for i, video := range []string{"lost", "new"} {
				k.opts = kafkatest.Start(t, kfake.DataDir([]string{dir, older}[i])).ClientOptions()
				want := map[string]int64{video: 1}
				k.write(kgo.TryCommit, append(k.totals(want), k.final(likes.VideoID(video), i, 1, 1))...)
				stop := k.start(k.sink(db))
				k.holds(db, want)
				stop()
				finals = append(finals, []string{video, "1min", "1", "0", "1"})
				k.copies(db, finals)
			}
		})
	}
}
