package main

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/export"
	"distributed-counter/internal/race"
	"distributed-counter/likes"
)

// Under the name "counter", the test binary is the command. So scripts can run it without another build.
func init() {
	if filepath.Base(os.Args[0]) == "counter" {
		main()
	}
}

// exported returns all totals, once the likes so far are final.
func (r *running) exported() map[string]int64 {
	r.t.Helper()
	if status, _, errOut := execute(r.t, r.environ, "export", "--wait"); status != exitGood {
		r.t.Fatalf("export: status %d, %s", status, errOut)
	}
	c, err := cluster.Open(cluster.Config{Brokers: r.at.Kafka, Topics: likes.DefaultTopics()})
	if err != nil {
		r.t.Fatal(err)
	}
	defer c.Close()
	all, err := export.Read(r.t.Context(), c, func(int64, int64) {})
	if err != nil {
		r.t.Fatal(err)
	}
	defer all.Close()
	totals := map[string]int64{}
	if err := all.Each(func(video []byte, total int64) error { totals[string(video)] = total; return nil }); err != nil {
		r.t.Fatal(err)
	}
	return totals
}

// recipe runs the script under a heading of docs/backup.md.
func recipe(t *testing.T, heading, dir string, environ ...string) {
	t.Helper()
	page, err := os.ReadFile("../docs/backup.md")
	script := regexp.MustCompile("(?s)\n## " + heading + "\n.*?```sh\n(.*?)```").FindSubmatch(page)
	if err != nil || script == nil {
		t.Fatalf("no script under %q: %v", heading, err)
	}
	bin := t.TempDir()
	self, _ := os.Executable()
	if err := os.Symlink(self, filepath.Join(bin, "counter")); err != nil {
		t.Fatal(err)
	}
	sh := exec.CommandContext(t.Context(), "sh", "-c", string(script[1]))
	sh.Dir, sh.Env = dir, append(environ, "PATH="+bin+":"+os.Getenv("PATH"), "BACKUPS="+filepath.Join(dir, "my backups"))
	if out, err := sh.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", heading, err, out)
	}
}

func TestBackupRestoreAndMove(t *testing.T) {
	race.SkipShort(t)
	old, fresh, dir := startStack(t), startStack(t), t.TempDir()
	want := map[string]int64{}
	send := func(r *running, video, count string) {
		r.produce("video_clicks_ingestion", video, kgo.RecordHeader{Key: "count", Value: []byte(count)})
	}
	for _, video := range []string{"cat", "Cat", " cat", "cat ", " ", "=1+1", "'=1+1", "''=1", "'", "+1", "-1", "@a", "a,b", "a;b",
		`"`, `"a"`, `\N`, "NULL", "video", "total", "007", "1.23E+11", "#1", "..", "\ufeffa", "猫", "\u00a0", strings.Repeat("x", 128)} {
		send(old, video, "3")
		want[video] = 3
	}
	send(old, "disliked", "-2")
	want["disliked"] = -2
	const paired = "viewer,video,time\nann,cat,2024-01-31T23:59:00.250Z\n"
	old.must(exitGood, "", "import", "--pairs", "--yes", writeFile(t, paired))
	want["cat"]++
	recipe(t, "Back up every night", dir, append(old.environ, "PAIRS=1")...)
	recipe(t, "Restore", dir, fresh.environ...)
	fresh.must(exitGood, paired, "export", "--pairs")
	if got := fresh.exported(); !maps.Equal(got, want) {
		t.Fatalf("restored %v, want %v", got, want)
	}
	fresh.stop()

	next := startStack(t)
	old.like("cat", 2)
	next.like("cat", 4) // the API has moved
	want["cat"] += 6
	recipe(t, "Move to another Kafka cluster", dir, append(old.environ, "PAIRS=1", "OLD="+old.at.Kafka[0], "NEW="+next.at.Kafka[0])...)
	if got := next.exported(); !maps.Equal(got, want) {
		t.Errorf("moved %v, want %v", got, want)
	}
	next.eventually("viewers see the moved total", func() bool { return next.total("cat") == 10 })
	next.must(exitGood, paired, "export", "--pairs")
	next.must(exitGood, "counter export --pairs", "export")
}

func TestExport(t *testing.T) {
	race.SkipShort(t)
	s := startStack(t)
	s.like("cat", 2)
	s.like("dog", 1)
	file := filepath.Join(t.TempDir(), "totals.csv")
	liked := time.Now()
	status, out, errOut := execute(t, s.environ, "export", "--wait", "-o", "json", file)
	var manifest struct {
		AsOf time.Time `json:"as_of"`
		Rows int
	}
	if err := json.Unmarshal([]byte(out), &manifest); status != exitGood || err != nil || manifest.Rows != 2 || manifest.AsOf.Before(liked.Add(-time.Second)) {
		t.Fatalf("status %d, %v: %s%s", status, err, out, errOut)
	}
	if status, _, errOut := execute(t, s.environ, "erase", "--yes", "dog"); status != exitGood {
		t.Fatal(errOut)
	}
	const onlyCat = "video,total\ncat,2\n"
	if status, out, errOut := execute(t, s.environ, "export"); status != exitGood || out != onlyCat || !strings.Contains(errOut, "--wait") {
		t.Errorf("after an erasure: status %d, %s%s", status, out, errOut)
	}

	cl, err := kgo.NewClient(s.kafka(kgo.TransactionalID("open"), kgo.DefaultProduceTopic(likes.DefaultTopics().Changelog))...)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	if err := errors.Join(cl.BeginTransaction(), cl.ProduceSync(t.Context(), kgo.KeyStringRecord("cat", "x")).FirstErr()); err != nil {
		t.Fatal(err)
	}
	if status, out, errOut := execute(t, s.environ, "export"); status != exitGood || out != onlyCat {
		t.Errorf("with an open transaction: status %d, %s%s", status, out, errOut)
	}

	if _, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, nil, likes.DefaultTopics().Resize); err != nil {
		t.Fatal(err)
	}
	status, _, errOut = execute(t, s.environ, "export", file)
	kept, _ := os.ReadFile(file)
	if status != exitUnknown || !strings.Contains(errOut, "counter resize") || string(kept) != onlyCat+"dog,1\n" {
		t.Errorf("during a resize: status %d, %s; the earlier file has %q", status, errOut, kept)
	}
}

func TestExportWarnsOfAnOldInstant(t *testing.T) {
	var c console
	for old, warns := range map[time.Duration]bool{70 * time.Second: false, time.Hour: true} {
		if note := c.exportNote(&export.Totals{Pane: time.Minute}, old, false); strings.Contains(note, "counter status") != warns {
			t.Errorf("%v old: %s", old, note)
		}
	}
}
