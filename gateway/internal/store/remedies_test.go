package store

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/folder"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// If a gateway cannot use its folder, the error names a remedy. After the remedy has been applied, the gateway
// has the right total.
func TestRemedies(t *testing.T) {
	topics := likes.DefaultTopics()
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, append(topics.Aggregations[:], topics.Live)...))
	cl := kafka.Client()
	running := likes.RunningCounts{Video: "cat", Total: 7, AsOf: time.Now().UTC()}
	for i := range running.Windows {
		running.Windows[i] = likes.WindowCount{Start: running.AsOf, End: running.AsOf.Add(time.Minute), Count: 7}
	}
	must(t, cl.ProduceSync(t.Context(), &kgo.Record{Topic: topics.Live, Key: []byte("cat"), Value: running.Append(nil)}).FirstErr())
	fill := func(cfg *Config) error {
		cfg.fs, cfg.ReserveBytes = fullDisk{vfs.Default, cfg.Dir}, 1
		if n, err := total(t, kafka, *cfg); n != 7 || err != nil {
			t.Errorf("on a full disk: a total of %d and the error %v, want 7", n, err)
		}
		s, err := Open(*cfg)
		must(t, err)
		defer s.Close()
		return s.Write(nil)
	}
	for _, tc := range []struct {
		remedy string
		cause  func(*Config) error
		follow func(*Config)
	}{
		{"free up space", fill, func(cfg *Config) { cfg.fs = vfs.Default }},
		{"move COUNTER_GATEWAY_DIR with its files to another disk", fill, func(cfg *Config) {
			moved := filepath.Join(t.TempDir(), "moved")
			must(t, os.Rename(cfg.Dir, moved))
			cfg.Dir = moved
		}},
		{"stop the gateway, and rename COUNTER_GATEWAY_DIR/counts", func(cfg *Config) error {
			s, err := Open(*cfg)
			must(t, err)
			must(t, s.Write([]kv.Row{{Key: []byte("cat"), Value: []byte{0xff}}}))
			must(t, s.Close())
			_, err = total(t, kafka, *cfg)
			return err
		}, func(cfg *Config) { must(t, os.Rename(cfg.Dir+"/counts", cfg.Dir+"/old")) }},
		{"start the gateway again", func(cfg *Config) error { return readDamaged(t, cfg.Dir) }, func(*Config) {}},
	} {
		cfg := Config{Dir: t.TempDir(), MemoryBytes: 1 << 20}
		_, err := total(t, kafka, cfg)
		must(t, err)
		if err := tc.cause(&cfg); err == nil || !strings.Contains(err.Error(), tc.remedy) {
			t.Errorf("got %v, want an error with %q", err, tc.remedy)
		}
		tc.follow(&cfg)
		if n, err := total(t, kafka, cfg); n != 7 || err != nil {
			t.Errorf("after %q: a total of %d and the error %v, want 7", tc.remedy, n, err)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// total reads all counts into a store, as a gateway does, and returns the total of "cat".
func total(t *testing.T, kafka *kafkatest.Cluster, cfg Config) (int64, error) {
	s, err := Open(cfg)
	if err != nil {
		return 0, err
	}
	inFolder := folder.New(folder.Config{Dir: cfg.Dir, Log: slog.Default(), Open: func() (folder.Store, error) { return s, nil }})
	f, err := feed.New(feed.Config{Brokers: kafka.ListenAddrs(), Topics: likes.DefaultTopics(), Pane: time.Minute, Audience: nobody{}, Store: inFolder})
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		f.Run(ctx)
		close(ended)
	}()
	<-f.Ready()
	v, err := f.Counts().Video("cat")
	stop()
	<-ended
	must(t, s.Close())
	return v.Total(), err
}

type nobody struct{}

func (nobody) Running(likes.RunningCounts) int { return 0 }
func (nobody) Final(int, likes.Final)          {}
func (nobody) CaughtUp()                       {}

// fullDisk is a file system on which the disk of one folder is full.
type fullDisk struct {
	vfs.FS
	dir string
}

func (d fullDisk) GetDiskUsage(dir string) (vfs.DiskUsage, error) {
	if dir == d.dir {
		return vfs.DiskUsage{}, nil
	}
	return d.FS.GetDiskUsage(dir)
}

// readDamaged damages the files of a store, and lets another process read from the store. If that
// process fails, readDamaged returns an error that contains the output of the process.
func readDamaged(t *testing.T, dir string) error {
	tables, _ := filepath.Glob(filepath.Join(dir, "counts", "*.sst"))
	for _, name := range tables {
		table, err := os.ReadFile(name)
		must(t, err)
		table[0] ^= 1
		must(t, os.WriteFile(name, table, 0o644))
	}
	reader := exec.Command(os.Args[0])
	reader.Env = append(os.Environ(), readerDir+"="+dir)
	if out, err := reader.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}

// readerDir is the name of an environment variable. If the variable names a folder, the test program reads
// from the store in that folder instead of running the tests.
const readerDir = "STORE_TEST_READER_DIR"

func TestMain(m *testing.M) {
	if plan := os.Getenv(faultPlan); plan != "" {
		workWithFault(plan)
	}
	dir := os.Getenv(readerDir)
	if dir == "" {
		faketime.Main(m)
	}
	if s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20, Log: slog.Default()}); err == nil {
		_, _ = s.Get([]byte("cat")) // damage ends the process
	}
}
