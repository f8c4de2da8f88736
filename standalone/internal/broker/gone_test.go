package broker

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A broker whose folder has been moved away takes no record, and leaves alone whatever is at the path now. The moved
// folder has all that was committed.
func TestFolderIsGone(t *testing.T) {
	for name, fill := range map[string]func(dir string) error{
		"nothing":         func(string) error { return nil },
		"an empty folder": func(dir string) error { return os.Mkdir(dir, 0o700) },
		"another broker's folder": func(dir string) error {
			return errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, decisionFile), nil, 0o600))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, moved := filepath.Join(t.TempDir(), "kafka"), filepath.Join(t.TempDir(), "moved")
			b := open(t, dir)
			b.create("facts", width)
			b.create("unwritten", 1)
			b.commit("before")
			must(t, os.Rename(dir, moved))
			must(t, fill(dir))
			before, _ := os.ReadDir(dir)

			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			defer cancel()
			cl := b.client(kgo.DisableIdempotentWrite())
			if cl.ProduceSync(ctx, &kgo.Record{Topic: "unwritten"}).FirstErr() == nil {
				t.Error("a record is acknowledged, want an error")
			}
			if err := b.Run(t.Context(), time.Millisecond); err == nil {
				t.Error("Run returns nil, want an error")
			}
			if err := b.restart(nil); err == nil { // as at the end of a cleaning that had begun before
				t.Error("kfake restarts, want an error")
			}
			b.close()

			after, err := os.ReadDir(dir)
			if len(after) != len(before) || errors.Is(err, fs.ErrNotExist) != (name == "nothing") {
				t.Errorf("the folder has %v, error %v; want it unchanged, with %v", after, err, before)
			}
			goesOn(t, moved, "before")
		})
	}
}

// The start has listed the sizes of the old folder's segments when a backup with longer ones takes its place.
func TestFolderIsReplacedDuringTheStart(t *testing.T) {
	short, long := open(t, t.TempDir()), open(t, t.TempDir())
	short.create("facts", width)
	short.commit("a")
	long.create("facts", width)
	long.commit("backup")
	long.commit("more")
	dir, backup := short.killed(), long.killed()
	moved := filepath.Join(t.TempDir(), "moved")
	replace := sync.OnceValue(func() error { return errors.Join(os.Rename(dir, moved), os.Rename(backup, dir)) })

	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	cfg := Config{Dir: dir, Watch: new(FolderWatch), Log: slog.New(slog.DiscardHandler),
		fsync: func(*os.File) error { return replace() }}
	defer cfg.Watch.Close()
	if b, err := Open(l, cfg); err == nil {
		t.Error("the broker has started, want an error")
		b.Close()
	}
	goesOn(t, dir, "backup", "more")
	goesOn(t, moved, "a")
}

// A cleaning that goes on after the folder was replaced deletes nothing in the new one.
func TestFolderIsReplacedDuringACleaning(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "kafka")
	b := open(t, dir)
	b.create("facts", 1, "retention.ms", "1000")
	cl := b.client(kgo.ProducerBatchCompression(kgo.NoCompression()))
	for range 10 {
		b.produce(cl, &kgo.Record{Topic: "facts", Value: make([]byte, testSegmentBytes)})
	}
	backup := b.killed()
	must(t, os.Mkdir(filepath.Join(backup, preparedDir), 0o700))
	must(t, errors.Join(os.Rename(dir, dir+".moved"), os.Rename(backup, dir)))
	_ = b.clean(t.Context(), time.Now().Add(2*day)) // it may or may not come to the restart, which fails
	for _, path := range []string{filepath.Join(dir, preparedDir), segmentOf(dir, 0)} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
}
