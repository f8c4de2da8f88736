package sink

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// These tests check that a table is whole and current, or that the program is unready and says why.

// refusal waits until the sink is unready for a reason with this text, and returns the reason.
func (k *kafka) refusal(s *sink, text string) (reason string) {
	k.Helper()
	k.eventually(func() string {
		report := s.health.Report()
		for _, check := range report.Checks {
			if reason = check.Reason; strings.Contains(reason, text) {
				return ""
			}
		}
		return fmt.Sprintf("no reason has %q: %+v", text, report)
	})
	return reason
}

func (k *kafka) isReady(s *sink) {
	k.Helper()
	k.eventually(func() string {
		if report := s.health.Report(); !report.Ready || len(report.Checks) == 0 {
			return fmt.Sprintf("not ready: %+v", report)
		}
		return ""
	})
}

// statementIn returns the SQL that a remedy names.
func statementIn(remedy string) string {
	return regexp.MustCompile(`run "(.+?)"`).FindStringSubmatch(remedy)[1] + ";"
}

// expire deletes all final counts of one minute from Kafka.
func (k *kafka) expire(admin *kadm.Client) {
	ends, err := admin.ListEndOffsets(k.Context(), k.topics.Aggregations[0])
	if err == nil {
		_, err = admin.DeleteRecords(k.Context(), ends.Offsets())
	}
	if err != nil {
		k.Fatal(err)
	}
}

func (r *trial) restart() (stop func()) {
	beat := r.sink.beat
	r.sink = r.kafka.sink(r.sink.db)
	r.sink.beat = beat
	return r.start(r.sink)
}

func TestSecondDatabase(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, name := range []string{"sqlite", "postgres"} {
		t.Run(name, func(t *testing.T) {
			url := databases[name](t)
			r := newTrial(t, url)
			r.sink.db.limit = firstLimit
			stop := r.start(r.sink)
			r.like()
			r.endsExact()
			stop()

			// The second database is a copy of the first, as for staging.
			copied := url + ".copy"
			if name == "sqlite" {
				mustRun(t, r.sink.db, ".backup "+copied)
			} else {
				r.sink.db.disconnect()
				mustRun(t, mustOpen(t, url+"&dbname=template1"), "CREATE DATABASE copy TEMPLATE postgres;")
				copied = url + "&dbname=copy"
			}
			// It takes the group while the first one's program is stopped, but has to give it back.
			second := &trial{kafka: r.kafka, sink: r.kafka.sink(mustOpen(t, copied)), likes: r.likes}
			stop = r.start(second.sink)
			r.eventually(func() string { return cmp.Diff(true, second.sink.leads.Load()) })
			r.restart()
			r.refusal(second.sink, "another database")
			stop()
			twin := r.kafka.sink(mustOpen(t, url))
			r.start(twin)
			r.isReady(twin)
			r.like()
			r.endsExact()

			second.sink = r.kafka.sink(second.sink.db)
			stop = r.start(second.sink)
			remedy := r.refusal(second.sink, "another database")
			r.like()
			r.endsExact()
			stop()

			o, _ := takeOptions(regexp.MustCompile(`--group=[\w-]+`).FindAllString(remedy, 1))
			second.sink = r.kafka.sink(second.sink.db)
			second.sink.group, second.likes = o.group, r.likes
			r.start(second.sink)
			second.endsExact()
			r.isReady(twin)
		})
	}
}

// Two that start at the same time both find the group empty.
func TestTwoDatabasesAtOnce(t *testing.T) {
	race.SkipSlow(t)
	inFakeTime(t, func(r *trial, _ *kafkatest.Cluster) {
		other := &trial{kafka: r.kafka, sink: r.kafka.sink(mustOpen(r.TB, inFile(r.TB, "sqlite3", "reports.db")))}
		other.sink.beat = time.Second
		r.start(r.sink)
		r.start(other.sink)
		time.Sleep(time.Minute)
		r.like()
		other.likes++
		if !r.sink.health.Report().Ready {
			r, other = other, r
		}
		r.endsExact()
		r.refusal(other.sink, "another database")
	})
}

func TestPairsStayCurrentWithoutTheOption(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, name := range []string{"sqlite", "postgres"} {
		t.Run(name, func(t *testing.T) {
			s := site{newViewers(t), mustOpen(t, databases[name](t))}
			s.likes("ann", "cat")
			s.fill()
			unasked := func() (*sink, func()) {
				instance := s.fullSink(s.db)
				instance.mirrors[1].ifPresent = true
				return instance, s.start(instance)
			}
			s.write(kgo.TryCommit, rows(2, gone(pair("ann", "cat")), pair("bob", "cat"))...)
			instance, stop := unasked()
			s.holdsPairs(s.db, []pairs.Row{pair("bob", "cat")})

			// A dropped table stays away, and one of the site's with that name stays as it is.
			mustRun(t, s.db, "DROP TABLE viewer_likes;")
			s.likes("cyd", "dog")
			s.eventually(func() string { return cmp.Diff(2, len(instance.health.Report().Checks)) })
			s.isReady(instance)
			stop()
			mustRun(t, s.db, "CREATE TABLE viewer_likes (viewer text, video text);")
			s.likes("cyd", "eel")
			instance, _ = unasked()
			s.holds(s.db, map[string]int64{"cat": 1, "dog": 1, "eel": 1})
			s.isReady(instance)
			s.holdsPairs(s.db, nil)
		})
	}
}

func TestLostPermission(t *testing.T) {
	race.SkipSlow(t)
	inFakeTime(t, func(r *trial, cluster *kafkatest.Cluster) {
		r.like()
		r.start(r.sink)
		r.endsExact()
		denied := cluster.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Fetch}, Topic: r.topics.Live, Err: kerr.TopicAuthorizationFailed, Count: -1,
		})
		r.like()
		r.refusal(r.sink, "Read on the topic "+r.topics.Live)
		denied.Remove()
		r.endsExact()
	})
}

func TestExpiredCounts(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, start := range databases {
		for _, before := range []int{0, 1} {
			t.Run(fmt.Sprintf("%s with %d windows", name, before), func(t *testing.T) {
				r := newTrial(t, start(t))
				db := r.sink.db
				db.limit = firstLimit
				has := func(query string, n int) {
					t.Helper()
					r.eventually(func() string {
						got, _ := db.run(t.Context(), "SELECT "+query+";")
						return cmp.Diff([][]string{{fmt.Sprint(n)}}, got)
					})
				}

				// What has expired before the first start, or after it was copied, is no gap. Nor is an aborted count.
				r.like()
				r.expire(r.admin())
				stop := r.start(r.sink)
				has("count(*) FROM likes_offsets", 6)
				for range before {
					r.like()
					r.write(kgo.TryAbort, r.final("cat", 0, 9, 9))
					ends, err := r.admin().ListEndOffsets(t.Context(), r.topics.Aggregations[0])
					r.must(err)
					has("sum(next_offset) FROM likes_offsets", int(ends[r.topics.Aggregations[0]][0].Offset+ends[r.topics.Aggregations[0]][1].Offset))
				}
				stop()
				r.expire(r.admin())
				stop = r.restart()
				r.eventually(func() string { return cmp.Diff(true, r.sink.leads.Load()) })
				r.isReady(r.sink)
				stop()
				has("count(*) FROM likes_offset_times "+whereNote(gap), 0)

				r.like()
				r.expire(r.admin())
				r.like()
				stop = r.restart()
				has("count(*) FROM likes", before+1)
				r.refusal(r.sink, "lacks windows")
				stop()
				r.restart()
				mustRun(t, db, statementIn(r.refusal(r.sink, "lacks windows")))
				r.isReady(r.sink)
			})
		}
	}
}

func TestCountsExpireWhileItRuns(t *testing.T) {
	race.SkipSlow(t)
	inFakeTime(t, func(r *trial, cluster *kafkatest.Cluster) {
		r.like()
		r.start(r.sink)
		r.endsExact()
		fault := cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.KafkaStorageError, Count: -1})
		time.Sleep(10 * time.Second)
		r.like()
		r.expire(kadm.NewClient(cluster.Client()))
		fault.Remove()
		r.refusal(r.sink, "lacks windows")
	})
}

// Release 0.15.0 stores the offset after the last count, which the markers of several transactions may follow. Their
// expiry is no gap, whether the release ran before the first upgrade or after a rollback.
func TestExpiredMarkers(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, notes := range map[string]string{
		"upgrade":  "DELETE FROM likes_offset_times WHERE topic NOT IN (SELECT topic FROM likes_offsets);",
		"rollback": "UPDATE likes_offset_times SET newest = 0 WHERE topic LIKE '" + withMarkers + "%';",
	} {
		t.Run(name, func(t *testing.T) {
			r := newTrial(t, inFile(t, "sqlite3", "likes.db"))
			db := r.sink.db
			db.limit = firstLimit
			var open []*kgo.Client
			for _, video := range []likes.VideoID{"ant", "bee", "cow"} {
				client, err := kgo.NewClient(append(r.opts, kgo.TransactionalID(string(video)),
					kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
				r.must(err)
				defer client.Close()
				r.must(client.BeginTransaction())
				r.must(client.ProduceSync(t.Context(), r.final(video, 0, 0, 0)).FirstErr())
				open = append(open, client)
			}
			for _, client := range open {
				r.must(client.EndTransaction(t.Context(), kgo.TryCommit))
			}
			stop := r.start(r.sink)
			r.eventually(func() string {
				got, _ := db.run(t.Context(), "SELECT max(next_offset) FROM likes_offsets;")
				return cmp.Diff([][]string{{"6"}}, got)
			})
			stop()
			mustRun(t, db, "UPDATE likes_offsets SET next_offset = 3 WHERE next_offset = 6;"+notes)
			r.expire(r.admin())
			stop = r.restart()
			r.like()
			r.endsExact()

			// A later gap is noticed.
			stop()
			r.like()
			r.like()
			r.expire(r.admin())
			r.restart()
			r.refusal(r.sink, "lacks windows")
		})
	}
}

func TestOptions(t *testing.T) {
	for line, want := range map[string]string{
		"p --pairs -psql --group=a":        "{true false true a } [p]",
		"p --group a --csv likes_totals x": "{false false false a likes_totals} [p x]",
		"p --group --pairs --csv= --csv":   "{true false false  } [p --group --csv= --csv]",
	} {
		if got := fmt.Sprint(takeOptions(strings.Fields(line))); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestExportCreatesNoFile(t *testing.T) {
	file := inFile(t, "sqlite3", "likes.db")
	if err := mustOpen(t, file).export(t.Context(), "likes_totals", os.Stdout, nil); err == nil || exists(file) {
		t.Errorf("got the error %v, and a file: %t", err, exists(file))
	}
}
