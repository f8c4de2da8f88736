package sink

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/likes"
)

const allCounts = "SELECT video, size, likes, unlikes, total FROM likes ORDER BY window_start, video, size;"

var databases = map[string]func(testing.TB) string{
	"sqlite":   func(t testing.TB) string { return inFile(t, "sqlite3", "likes.db") },
	"duckdb":   func(t testing.TB) string { return inFile(t, "duckdb", "likes.duckdb") },
	"postgres": startPostgres,
	"psql":     func(t testing.TB) string { return strings.Replace(startPostgres(t), "?", "?"+onlyPsql+"&", 1) },
}

// TestMain prefers the real psql to Debian's wrapper, which takes longer to start than a transaction takes.
func TestMain(m *testing.M) {
	if found, _ := filepath.Glob("/usr/lib/postgresql/*/bin"); len(found) > 0 {
		os.Setenv("PATH", found[0]+":"+os.Getenv("PATH"))
	}
	os.Setenv("PGGSSENCMODE", "disable") // or psql would try the machine's Kerberos
	if race.Enabled {                    // no test uses fake time then, so all may run in parallel
		m.Run()
		return
	}
	faketime.Main(m)
}

// Every committed count is in the database once, even after a restart, and even if the database has lost its
// offsets before the restart. The counts of an erased video are deleted from the database.
func TestCountsAreCopiedOnce(t *testing.T) {
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			if name != "sqlite" {
				race.SkipShort(t)
			}
			db, err := openAsAdvised(start(t))
			if err != nil {
				t.Fatal(err)
			}
			k := newKafka(t)
			k.write(kgo.TryCommit, k.final("cat", 0, 3, 3), k.final("it's", 0, 1, 1))
			k.write(kgo.TryAbort, k.final("cat", 1, 1000, 1003))
			want := [][]string{{"cat", "1min", "3", "0", "3"}, {"it's", "1min", "1", "0", "1"}}
			k.copies(db, want)

			k.write(kgo.TryCommit, k.final("cat", 1, 4, 7), k.erased("it's"))
			want = [][]string{want[0], {"cat", "1min", "4", "0", "7"}}
			k.copies(db, want)

			if _, err := db.run(t.Context(), "DELETE FROM likes_offsets; UPDATE likes SET total = 0;"); err != nil {
				t.Fatal(err)
			}
			k.copies(db, want)
		})
	}
}

// The export command in docs/reference/sql.md writes a Parquet file with all counts.
func TestParquet(t *testing.T) {
	race.SkipShort(t)
	file := inFile(t, "duckdb", "likes.duckdb")
	db, err := openAsAdvised(file)
	if err != nil {
		t.Fatal(err)
	}
	k := newKafka(t)
	k.write(kgo.TryCommit, k.final("cat", 0, 3, 3), k.final("cat", 1, 4, 7))
	want := [][]string{{"cat", "1min", "3", "0", "3"}, {"cat", "1min", "4", "0", "7"}}
	k.copies(db, want)
	parquet := quote(filepath.Join(filepath.Dir(file), "likes.parquet"))
	query := strings.Replace(allCounts, "FROM likes", "FROM "+parquet, 1)
	got, err := db.run(t.Context(), "COPY likes TO "+parquet+"; "+query)
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v; counts in the file (-want +got):\n%s", err, diff)
	}
}

// A write does not fail when another program is reading the database.
func TestReadersOfSQLite(t *testing.T) {
	file := inFile(t, "sqlite3", "likes.db")
	db, err := openAsAdvised(file)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.run(t.Context(), tables); err != nil {
		t.Fatal(err)
	}
	reader := exec.CommandContext(t.Context(), "sqlite3", "-batch", file)
	in, err := reader.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := reader.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := reader.Start(); err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(in, "BEGIN; SELECT count(*) FROM likes;")
	if _, err := out.Read(make([]byte, 8)); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(300*time.Millisecond, func() { _ = in.Close() })
	if rows, err := db.run(t.Context(), "INSERT INTO likes_offsets VALUES ('counts', 0, 1);"); err != nil || len(rows) > 0 {
		t.Errorf("write while another program reads: got rows %q and error %v", rows, err)
	}
	if err := reader.Wait(); err != nil {
		t.Error(err)
	}
}

// The program becomes ready, so that Kubernetes does not wait for it forever.
func TestProgramIsReady(t *testing.T) {
	t.Setenv("DATABASE_URL", inFile(t, "sqlite3", "likes.db"))
	s, _, err := settings.Load([]string{"COUNTER_ADMIN_ADDR=127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	p, err := process.Start(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	p.Kafka = newKafka(t).opts
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- p.Run(ctx, func(ctx context.Context) error { return options{}.run(ctx, p) }) }()
	for until := time.Now().Add(10 * time.Second); !p.Health.Report().Ready; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(until) {
			t.Fatalf("not ready after ten seconds: %+v", p.Health.Report())
		}
	}
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("stop: %v", err)
	}
}

// A record that is not a final count stops the program, and changes nothing.
func TestUnreadableRecordStopsTheCopy(t *testing.T) {
	for _, value := range []string{"no JSON", `{"video_uid":"a\u0000b"}`, `{"video_uid":"a","type":"\u0000"}`} {
		got, err := statements([]*kgo.Record{{Topic: "counts", Offset: 7, Value: []byte(value)}}, likes.DefaultTopics())
		if err == nil || got != nil {
			t.Errorf("%s: got %q and error %v, want no statements and an error", value, got, err)
		}
	}
}

// If the database's URL or its client is missing, the error names the remedy. Once the URL is set and the client is
// installed, the program copies the counts.
func TestRemedies(t *testing.T) {
	if _, err := openAsAdvised(""); err == nil || !strings.Contains(err.Error(), "set DATABASE_URL") {
		t.Errorf("open without a URL: %v, want an error with the remedy", err)
	}
	url, installed := inFile(t, "sqlite3", "likes.db"), os.Getenv("PATH")
	t.Setenv("PATH", t.TempDir())
	if _, err := openAsAdvised(url); err == nil || !strings.Contains(err.Error(), "install sqlite3") {
		t.Errorf("open without the client: %v, want an error with the remedy", err)
	}
	t.Setenv("PATH", installed)
	db, err := openAsAdvised(url)
	if err != nil {
		t.Fatal(err)
	}
	k := newKafka(t)
	k.write(kgo.TryCommit, k.final("cat", 0, 3, 3))
	k.copies(db, [][]string{{"cat", "1min", "3", "0", "3"}})
}

// kafka is a broker with the topics of counts.
type kafka struct {
	testing.TB
	broker string
	opts   []kgo.Opt
	topics likes.Topics
}

func newKafka(t testing.TB, opts ...kfake.Opt) *kafka {
	topics := likes.DefaultTopics()
	cluster := kafkatest.Start(t, append(opts, kfake.SeedTopics(2, append(topics.Aggregations[:], topics.Live)...))...)
	return &kafka{TB: t, broker: cluster.ListenAddrs()[0], opts: []kgo.Opt{kgo.SeedBrokers(cluster.ListenAddrs()...)},
		topics: topics}
}

func (k *kafka) sink(db *database) *sink {
	return &sink{db: db, log: slog.New(slog.NewTextHandler(k.Output(), nil)), topics: k.topics, group: groupName,
		kafka:   append(slices.Clip(k.opts), kgo.FetchMaxWait(100*time.Millisecond)),
		mirrors: []mirror{totals(k.topics)}, beat: 10 * time.Millisecond,
		health: new(admin.Health), metrics: prometheus.NewRegistry(), opened: func() {}}
}

func unwatched() *status { return &status{log: slog.New(slog.DiscardHandler)} }

func (db *database) run(ctx context.Context, script string) ([][]string, error) {
	return db.runWithin(ctx, time.Minute, script)
}

// final returns the record of a video's count in a minute.
func (k *kafka) final(video likes.VideoID, minute int, count uint64, total int64) *kgo.Record {
	start := time.Date(2026, 12, 21, 12, minute, 0, 0, time.UTC)
	f := likes.Final{Type: "1min", Video: video, Count: count, Start: start, End: start.Add(time.Minute), Total: total}
	return &kgo.Record{Topic: k.topics.Aggregations[0], Key: []byte(video), Value: f.Append(nil)}
}

func (k *kafka) erased(video likes.VideoID) *kgo.Record {
	return &kgo.Record{Topic: k.topics.Aggregations[0], Key: []byte(video)}
}

// write writes records in a transaction, which it commits or aborts.
func (k *kafka) write(end kgo.TransactionEndTry, records ...*kgo.Record) {
	k.Helper()
	client, err := kgo.NewClient(append(k.opts, kgo.TransactionalID("counter"))...)
	if err != nil {
		k.Fatal(err)
	}
	defer client.Close()
	if err := client.BeginTransaction(); err != nil {
		k.Fatal(err)
	}
	if err := client.ProduceSync(k.Context(), records...).FirstErr(); err != nil {
		k.Fatal(err)
	}
	if err := client.EndTransaction(k.Context(), end); err != nil {
		k.Fatal(err)
	}
}

// The method "copies" runs [sink.follow] until the database has exactly the wanted counts.
func (k *kafka) copies(db *database, want [][]string) {
	k.Helper()
	ctx, cancel := context.WithCancel(k.Context())
	ended := make(chan error, 1)
	s := k.sink(db)
	s.mirrors = nil
	go func() { ended <- s.follow(ctx) }()
	for diff := "nothing"; diff != ""; {
		select {
		case err := <-ended:
			k.Fatalf("follow returned early: %v; last difference (-want +got):\n%s", err, diff)
		case <-time.After(20 * time.Millisecond):
		}
		got, err := db.run(ctx, allCounts)
		if err != nil {
			diff = fmt.Sprint(err) // the tables do not exist yet, or the file is locked
			continue
		}
		diff = cmp.Diff(want, got)
	}
	cancel()
	if err := <-ended; err != nil {
		k.Fatalf("stop: %v", err)
	}
}

// inFile returns a file name for a new database. It skips the test if the database's client is not installed.
func inFile(t testing.TB, client, name string) string {
	if _, err := exec.LookPath(client); err != nil {
		tool.Missing(t, client)
	}
	return filepath.Join(t.TempDir(), name)
}
