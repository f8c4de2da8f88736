package sink

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// trial is a sink whose database the test disturbs.
type trial struct {
	*kafka
	sink  *sink
	log   logged
	likes int // written so far, each in a minute of its own
}

func newTrial(t *testing.T, url string) *trial {
	r := &trial{kafka: newKafka(t)}
	r.sink = r.kafka.sink(mustOpen(t, url))
	r.sink.db.limit = 500 * time.Millisecond
	r.sink.beat = 30 * time.Millisecond
	r.sink.log = slog.New(slog.NewTextHandler(io.MultiWriter(&r.log, t.Output()), nil))
	return r
}

func (r *trial) like() {
	r.likes++
	total := int64(r.likes)
	r.write(kgo.TryCommit, append(r.totals(map[string]int64{"cat": total}), r.final("cat", r.likes, 1, total))...)
}

// shows waits for the given readiness, and for a lag if and only if the sink is not ready.
func (r *trial) shows(ready bool) {
	r.Helper()
	r.eventually(func() string {
		metrics, _ := r.sink.metrics.(prometheus.Gatherer).Gather()
		report := r.sink.health.Report()
		for _, m := range metrics {
			lags := m.Metric[0].Gauge.GetValue() > 0
			if m.GetName() == "likes_sql_lag_seconds" && lags != ready && report.Ready == ready {
				return ""
			}
		}
		return fmt.Sprint(report, metrics)
	})
}

func (r *trial) endsExact() {
	r.Helper()
	want := [][]string{{fmt.Sprint(r.likes), fmt.Sprint(r.likes)}}
	r.eventually(func() string {
		got, _ := r.sink.db.run(r.Context(), "SELECT (SELECT sum(likes) FROM likes), total FROM likes_totals;")
		return cmp.Diff(want, got)
	})
	r.shows(true)
}

// outlasts checks that the sink reports a fault that has begun, and catches up after its end.
func (r *trial) outlasts(end func()) {
	r.Helper()
	r.log.Clear()
	r.like()
	r.eventually(func() string { return cmp.Diff(true, r.log.has("level=WARN")) })
	r.shows(false)
	end()
	r.endsExact()
}

func (r *trial) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// hold runs statements in a client of its own, which keeps their locks until the returned function is called.
func (r *trial) hold(statements string) (release func()) {
	db := r.sink.db
	db.one.Lock()
	defer db.one.Unlock()
	holder := exec.CommandContext(r.Context(), db.client[0], db.client[1:]...)
	in, err := holder.StdinPipe()
	r.must(err)
	out, err := holder.StdoutPipe()
	r.must(err)
	r.must(holder.Start())
	fmt.Fprintln(in, statements+"SELECT 1;")
	_, err = out.Read(make([]byte, 8))
	r.must(err)
	return func() {
		in.Close()
		r.must(holder.Wait())
	}
}

// move renames a path between two of the sink's transactions.
func (r *trial) move(from, to string) {
	r.sink.db.one.Lock()
	defer r.sink.db.one.Unlock()
	r.must(os.Rename(from, to))
}

func (r *trial) takeAway(path string) (bringBack func()) {
	r.move(path, path+".away")
	return func() { r.move(path+".away", path) }
}

func TestOutagesOfFiles(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, lock := range map[string]string{"sqlite": "BEGIN EXCLUSIVE;", "duckdb": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := databases[name](t)
			r := newTrial(t, file)
			// A client that starts while this file exists never answers, as on a disk that hangs.
			silence := file + ".silent"
			r.sink.db.client = append([]string{"sh", "-c", `[ -e "$0" ] && exec sleep 600; exec "$@"`, silence}, r.sink.db.client...)

			release := r.hold(lock)
			r.start(r.sink)
			r.outlasts(release)
			r.outlasts(r.hold(lock))
			r.outlasts(r.takeAway(filepath.Dir(file)))
			r.must(os.WriteFile(silence, nil, 0o600))
			r.outlasts(func() { r.must(os.Remove(silence)) })
		})
	}
}

func TestOutagesOfPostgreSQL(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, name := range []string{"postgres", "psql"} {
		t.Run(name, func(t *testing.T) { testOutagesOfPostgreSQL(t, databases[name](t)) })
	}
}

func testOutagesOfPostgreSQL(t *testing.T, url string) {
	_, folder, _ := strings.Cut(url, "host=")
	socket := filepath.Join(folder, ".s.PGSQL.1")
	silent := startRelay(t, socket, filepath.Join(folder, ".s.PGSQL.5432"))
	r := newTrial(t, url+"&port=1")
	db := r.sink.db

	bringBack := r.takeAway(socket)
	r.start(r.sink)
	r.outlasts(bringBack)
	bringBack = r.takeAway(socket)
	mustRun(t, mustOpen(t, url), endSessions)
	r.outlasts(bringBack)
	r.outlasts(r.hold("BEGIN; LOCK likes;"))
	silent.Store(true)
	r.outlasts(func() { silent.Store(false) })

	// A failover to a replica that is behind makes no connection fail. It is noticed with and without a further like.
	var backup, failover string
	for _, table := range []string{"likes_offsets", "likes_offset_times", "likes", "likes_progress", "likes_totals"} {
		backup += fmt.Sprintf("CREATE TABLE old_%s AS TABLE %[1]s;", table)
		failover += fmt.Sprintf("DELETE FROM %s; INSERT INTO %[1]s TABLE old_%[1]s;", table)
	}
	mustRun(t, db, backup)
	r.like()
	r.endsExact()
	mustRun(t, db, failover)
	r.endsExact()
	mustRun(t, db, failover)
	r.like()
	r.endsExact()

	if _, err := db.transact(t.Context(), unwatched(), verbatim("SELECT pg_sleep(0.6);")); err != nil {
		t.Errorf("a transaction that needs more than the first limit: %v", err)
	}
}

// startRelay passes connections from one socket to another. While silent is true, a connection that writes final
// counts falls silent in their middle. The server never learns that this client has gone, and so keeps its locks.
func startRelay(t *testing.T, from, to string) (silent *atomic.Bool) {
	listener, err := net.Listen("unix", from)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	silent = new(atomic.Bool)
	relay := func(client net.Conn) {
		defer client.Close()
		server, err := net.Dial("unix", to)
		if err != nil {
			return
		}
		defer server.Close()
		go func() {
			io.Copy(client, server)
			client.Close()
		}()
		buffer := make([]byte, 1<<16)
		for {
			n, err := client.Read(buffer)
			if err != nil {
				return
			}
			if before, _, found := bytes.Cut(buffer[:n], []byte("1min")); found && silent.Load() {
				server.Write(before)
				<-t.Context().Done()
				return
			}
			server.Write(buffer[:n])
		}
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(client)
		}
	}()
	return silent
}
