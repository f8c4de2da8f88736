package broker

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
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
