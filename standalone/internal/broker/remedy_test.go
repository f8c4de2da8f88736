package broker

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The disk fails for a moment while the broker restarts after a cleaning. The error message
// advises the user to start the program again. The test follows this advice, and checks that the
// broker still has the newest record.
func TestRemedyForAFailedRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := open(t, dir)
	b.create("table", 1, "cleanup.policy", "compact")
	cl := b.client(kgo.ProducerBatchCompression(kgo.NoCompression()))
	for range dueSegments + 1 { // so that a cleaning is due
		b.produce(cl, &kgo.Record{Topic: "table", Key: []byte("cat"), Value: make([]byte, testSegmentBytes)})
	}
	b.produce(cl, &kgo.Record{Topic: "table", Key: []byte("cat"), Value: []byte("new")})
	cl.Close()
	meta, saved := filepath.Join(dir, "meta.json"), filepath.Join(t.TempDir(), "meta.json")
	must(t, os.Rename(meta, saved))
	must(t, os.Mkdir(meta, 0o755)) // a folder in the file's place makes reads and writes fail
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := b.Run(ctx, time.Millisecond); err == nil || !strings.Contains(err.Error(), "start the program again") {
		t.Fatalf("the broker ended with %v, want an error with the remedy", err)
	}
	b.close()
	must(t, os.Remove(meta))
	must(t, os.Rename(saved, meta))
	if got := table(open(t, dir).committed("table", 0))["cat"]; !strings.HasPrefix(got, "new at") {
		t.Errorf("the newest record is %.20q, want new", got)
	}
}
