package folder

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

var (
	topics   = likes.DefaultTopics()
	firstDay = time.Date(2024, 12, 1, 0, 0, 0, 0, time.UTC)
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newFleet returns a Kafka with one final count of the cat, on a day after firstDay.
func newFleet(t *testing.T, day int, count uint64) *kafkatest.Cluster {
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, append(topics.Aggregations[:], topics.Live)...))
	start := firstDay.AddDate(0, 0, day)
	c := likes.Final{Type: "10min", Video: "cat", Count: count, Start: start, End: start.Add(10 * time.Minute)}
	record := &kgo.Record{Topic: topics.Aggregations[2], Value: c.Append(nil)}
	must(t, kafka.Client().ProduceSync(t.Context(), record).FirstErr())
	return kafka
}

type nobody struct{}

func (nobody) Running(likes.RunningCounts) int { return 0 }
func (nobody) Final(int, likes.Final)          {}
func (nobody) CaughtUp()                       {}

func open(t *testing.T, dir string, log io.Writer) *Folder {
	f := New(Config{Dir: dir, Log: slog.New(slog.NewTextHandler(log, nil)), Open: func() (Store, error) {
		return store.Open(store.Config{Dir: dir, MemoryBytes: 1 << 20})
	}})
	must(t, f.Open())
	return f
}

func ask(f *Folder, from string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, "/history", nil), httptest.NewRecorder()
	r.RemoteAddr = from
	f.ServeHTTP(w, r)
	return w
}

// run runs a gateway's feed until it has caught up, and checks the likes in the history of the cat and the site.
// It returns a copy that was made meanwhile, and the folder's log.
func run(t *testing.T, dir string, kafka *kafkatest.Cluster, want uint64) (copied []byte, log string) {
	t.Helper()
	var logged strings.Builder
	s := open(t, dir, &logged)
	f, err := feed.New(feed.Config{Brokers: kafka.ListenAddrs(), Topics: topics, Pane: time.Minute, Audience: nobody{},
		Store: s, HistoryBytes: 1 << 20})
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		f.Run(ctx)
		close(ended)
	}()
	<-f.Ready()
	for _, id := range []likes.VideoID{"cat", ""} {
		if sum, err := f.History().Sum(id, firstDay, firstDay.AddDate(0, 0, 7), time.Now()); sum.Likes != want {
			t.Errorf("%q has %d likes, %v, want %d", id, sum.Likes, err, want)
		}
	}
	copied = ask(s, "127.0.0.1:1").Body.Bytes()
	stop()
	<-ended
	must(t, s.Close())
	return copied, logged.String()
}

func put(t *testing.T, dir string, copied []byte) string {
	must(t, os.WriteFile(filepath.Join(dir, restoreName), copied, 0o600))
	return dir
}

func unpack(t *testing.T, copied []byte) []string {
	r, err := gzip.NewReader(bytes.NewReader(copied))
	must(t, err)
	text, err := io.ReadAll(r)
	must(t, err)
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

func pack(text string) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, text)
	w.Close()
	return packed.Bytes()
}

func TestCopyIsRestored(t *testing.T) {
	kafka := newFleet(t, 0, 5)
	copied, _ := run(t, t.TempDir(), kafka, 5)
	run(t, put(t, t.TempDir(), copied), kafka, 5) // Kafka has the same window

	dir, other := t.TempDir(), newFleet(t, 1, 2)
	own, _ := run(t, dir, other, 2)
	again, _ := run(t, put(t, dir, copied), other, 7)
	if _, log := run(t, dir, other, 7); log != "" {
		t.Errorf("the next start logs %s", log)
	}
	if first := unpack(t, copied)[0]; unpack(t, again)[0] != first || unpack(t, own)[0] == first {
		t.Errorf("the headers are %q, restored %q, and %q of another history", first, unpack(t, again)[0], unpack(t, own)[0])
	}
	if aside, _ := filepath.Glob(dir + "/set-aside/*"); len(aside) != 1 {
		t.Errorf("set aside: %v, want the history that was replaced", aside)
	}
}

// A restore is deliberate, so its log neither warns nor advises to go back. The file that it names can undo it.
func TestRestoreNamesTheReplacedHistoryWithoutAWarning(t *testing.T) {
	copied, _ := run(t, t.TempDir(), newFleet(t, 0, 5), 5)
	dir, kafka := t.TempDir(), newFleet(t, 1, 2)
	run(t, dir, kafka, 2)
	_, log := run(t, put(t, dir, copied), kafka, 7)
	if strings.Contains(log, "level=WARN") || strings.Contains(log, "was set aside") {
		t.Errorf("the restore logs %s", log)
	}
	named := regexp.MustCompile(`undo the restore" file=(.+)`).FindStringSubmatch(log)
	if named == nil {
		t.Fatalf("the replaced history is not named in %s", log)
	}
	must(t, os.Rename(named[1], filepath.Join(dir, restoreName)))
	run(t, dir, kafka, 2)
}

// The remedy in the log brings the history back, as after a failover.
func TestOtherTopicsSetTheHistoryAside(t *testing.T) {
	dir, other := t.TempDir(), newFleet(t, 1, 2)
	run(t, dir, newFleet(t, 0, 5), 5)
	_, log := run(t, dir, other, 2)
	_, file, _ := strings.Cut(strings.TrimSpace(log), "file=")
	if !strings.Contains(log, "Bring back a history that was set aside") {
		t.Fatalf("no remedy in %s", log)
	}
	must(t, os.Rename(file, filepath.Join(dir, restoreName)))
	run(t, dir, other, 7)
}

// After a gap, the cat has no running counts, and so seems to be erased. The copy undoes that.
func TestVideosThatSeemErasedCanBeRestored(t *testing.T) {
	dir, kafka := t.TempDir(), newFleet(t, 0, 5)
	run(t, dir, kafka, 5)
	client := kafka.Client()
	for _, topic := range topics.Aggregations {
		missed := &kgo.Record{Topic: topic}
		must(t, client.ProduceSync(t.Context(), missed).FirstErr())
		_, err := kadm.NewClient(client).DeleteRecords(t.Context(), kadm.Offsets{topic: {0: {At: missed.Offset + 1}}})
		must(t, err)
	}
	run(t, dir, kafka, 0)
	run(t, dir, kafka, 0)
	copies, _ := filepath.Glob(dir + "/set-aside/*")
	if len(copies) != 1 {
		t.Fatalf("copies: %v, want one", copies)
	}
	must(t, os.Rename(copies[0], filepath.Join(dir, restoreName)))
	run(t, dir, kafka, 5)
	run(t, dir, kafka, 5)
}

// Every later release restores this copy, in which the cat has 5 likes.
func TestRecordedCopy(t *testing.T) {
	text, err := os.ReadFile("testdata/history-1.txt")
	must(t, err)
	run(t, put(t, t.TempDir(), pack(string(text))), newFleet(t, 1, 2), 7)
}

var record = flag.String("record", "", "save a copy of a history, and a folder, as testdata/`VERSION`.*")

// Each file is as the gateway of that release has served it.
func TestCopiesOfReleases(t *testing.T) {
	if *record != "" {
		copied, _ := run(t, t.TempDir(), newFleet(t, 0, 5), 5)
		must(t, os.WriteFile("testdata/"+*record+".history.gz", copied, 0o644))
	}
	files, err := filepath.Glob("testdata/*.history.gz")
	if err != nil || len(files) == 0 {
		t.Fatalf("copies: %q, %v, want at least one", files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			copied, err := os.ReadFile(file)
			must(t, err)
			run(t, put(t, t.TempDir(), copied), newFleet(t, 1, 2), 7)
		})
	}
}

func TestBadCopyChangesNothing(t *testing.T) {
	dir, kafka := t.TempDir(), newFleet(t, 0, 5)
	copied, _ := run(t, dir, kafka, 5)
	lines, flipped := unpack(t, copied), bytes.Clone(copied)
	flipped[len(flipped)-6] ^= 1 // in the checksum
	for name, bad := range map[string][]byte{
		"empty": nil, "cut": copied[:len(copied)-20], "flipped": flipped, "unpacked": []byte(strings.Join(lines, "\n")),
		"a backup": pack("counter-backup\t1\t{}\n"), "newer": pack("counter-history\t2\t0\n"), "no state": pack(lines[0]),
		"with counts":     pack(strings.Join(append(lines, "636174\t00"), "\n")),
		"an endless line": append(pack(lines[0]+"\n00\t"), bytes.Repeat(pack(strings.Repeat("0", 1<<20)), 300)...),
	} {
		_, log := run(t, put(t, dir, bad), kafka, 5)
		kept, err := os.ReadFile(filepath.Join(dir, restoreName+refusedEnding))
		if !strings.Contains(log, "cannot restore") || strings.Contains(log, "aside") || err != nil || !bytes.Equal(kept, bad) {
			t.Errorf("%s: the file: %v, the log: %s", name, err, log)
		}
		if name == "an endless line" && !strings.Contains(log, "a line has more than") {
			t.Errorf("the line was read to its end: %s", log)
		}
		if _, log := run(t, dir, kafka, 5); strings.Contains(log, "restore") {
			t.Errorf("%s: the next start has met the file again: %s", name, log)
		}
	}
}

// A copy has the rows of one write, although the store changes meanwhile.
func TestCopyIsOfOneMoment(t *testing.T) {
	race.SkipShort(t)
	f := open(t, t.TempDir(), io.Discard)
	write := func(n int) error {
		rows := []kv.Row{{Key: []byte{kv.StateKey}, Value: []byte(strconv.Itoa(n))}}
		for i := range 3000 {
			rows = append(rows, kv.Row{Key: fmt.Appendf([]byte{kv.HistoryKey}, "%d", i), Value: rows[0].Value})
		}
		return f.Write(rows)
	}
	if status := ask(f, "[::1]:1").Code; status != http.StatusServiceUnavailable {
		t.Errorf("status %d for an empty store", status)
	}
	must(t, write(0))
	if status := ask(f, "192.0.2.1:1").Code; status != http.StatusForbidden {
		t.Errorf("status %d for another machine", status)
	}
	ended := make(chan error, 1)
	go func() {
		var err error
		for n := 1; n < 50 && err == nil; n++ {
			err = write(n)
		}
		ended <- err
	}()
	for len(ended) == 0 {
		values := make(map[string]int)
		for _, line := range unpack(t, ask(f, "127.0.0.1:1").Body.Bytes())[1:] {
			values[strings.Split(line, "\t")[1]]++
		}
		if len(values) != 1 {
			t.Errorf("the copy mixes writes: %v", values)
		}
	}
	<-ended
	must(t, f.Close())
}

func TestSuccessorTakesTheFolderAtOnce(t *testing.T) {
	owner := open(t, t.TempDir(), io.Discard)
	successor := New(owner.cfg)
	if err := successor.Open(); !errors.Is(err, kv.ErrInUse) {
		t.Fatalf("got %v, want %v", err, kv.ErrInUse)
	}
	must(t, owner.Close())
	must(t, successor.Open())
	must(t, successor.Close())
}

// A quiet owner flushes seldom. Its probes of the disk must show that the folder is not abandoned.
func TestQuietOwnerKeepsItsFolder(t *testing.T) {
	dir := t.TempDir()
	owner := open(t, dir, io.Discard)
	other := New(owner.cfg)
	other.started = other.started.Add(-longestOverlap)
	if err := other.Open(); !errors.Is(err, kv.ErrInUse) {
		t.Fatalf("got %v, want %v", err, kv.ErrInUse)
	}
	must(t, os.Chtimes(dir+"/LOCK", time.Time{}, time.Now().Add(-abandonedAfter)))
	must(t, owner.Write(nil))
	must(t, owner.Close())
	must(t, os.Chtimes(dir+"/counts", time.Time{}, time.Now().Add(-abandonedAfter)))
	if err := other.Open(); !errors.Is(err, kv.ErrInUse) {
		t.Fatalf("while the owner restarts: got %v, want %v", err, kv.ErrInUse)
	}
}

// A second gateway names the same folder by mistake. It gets the lock only once the owner has been away for long, and
// even then leaves another fleet's history alone.
func TestAnotherGatewaysHistoryIsLeftAlone(t *testing.T) {
	dir, kafka := t.TempDir(), newFleet(t, 0, 5)
	run(t, dir, kafka, 5)
	owner := open(t, dir, io.Discard)
	other := New(owner.cfg)
	if err := other.Open(); !errors.Is(err, kv.ErrInUse) {
		t.Fatalf("got %v, want %v", err, kv.ErrInUse)
	}
	other.started = other.started.Add(-longestOverlap)
	must(t, os.Chtimes(dir+"/LOCK", time.Time{}, time.Now().Add(-abandonedAfter))) // the owner has run for long
	must(t, owner.Close())
	if err := other.Open(); !errors.Is(err, kv.ErrInUse) {
		t.Fatalf("while the owner restarts: got %v, want %v", err, kv.ErrInUse)
	}
	run(t, dir, kafka, 5)
	entries, _ := filepath.Glob(dir + "/*")
	for _, entry := range entries {
		must(t, os.Chtimes(entry, time.Time{}, time.Now().Add(-abandonedAfter)))
	}
	must(t, os.WriteFile(dir+"/gateway.log", []byte("a new line"), 0o600))
	must(t, other.Open())
	if aside, again := other.SetAside(), other.Open(); !errors.Is(aside, errForeign) || !errors.Is(again, errForeign) {
		t.Errorf("got %v, and then %v, want two refusals", aside, again)
	}
	run(t, dir, kafka, 5)
}
