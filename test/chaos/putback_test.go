//go:build unix

package chaos_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// TestFolderPutBack puts a cold copy of Kafka's folder back, and keeps the processor's.
func TestFolderPutBack(t *testing.T) {
	needKafka(t)
	b, older := startBroker(t, workDir(t), true), t.TempDir()
	w := newTenant(t, b, build(t, nil, "./processor", "./counter"))
	cold := func(change func() error) {
		w.stop()
		_ = b.process.terminate(time.Minute) // Java exits with the signal's status
		if err := change(); err != nil {
			t.Fatal(err)
		}
		b.start()
	}
	w.begin()
	cold(func() error { return os.CopyFS(older, os.DirFS(b.data)) })
	copied := len(w.likes)
	w.processor.start()
	w.count(200)
	cold(func() error { return errors.Join(os.RemoveAll(b.data), os.CopyFS(b.data, os.DirFS(older))) })
	w.likes = w.likes[:copied]
	w.like(60)
	w.processor.start()
	w.awaitReady()
	w.count(40)
	w.mustBeExact()
	if kept, _ := filepath.Glob(filepath.Join(w.processor.data, "set-aside", "*", "count-*")); len(kept) != tenantPartitions {
		t.Errorf("the stores that were set aside are %v, want one for each partition", kept)
	}
}
