package stack_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

// Release 0.14.0 has recorded testdata/backfilled.tar.gz: totals of 201 and 7, a backfill of these 208 likes, and
// then a total so low that a new file with these counts would be refused. A tar file keeps the times of its files.
func TestBackfillOfAnEarlierRelease(t *testing.T) {
	race.SkipShort(t)
	for name, folder := range map[string]func(*testing.T) string{
		"default": func(*testing.T) string { return "" }, "another disk": onAnotherDisk,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := untar(t, "testdata/backfilled.tar.gz")
			s := small(t, dir, "COUNTER_PANE=1s", "COUNTER_GATEWAY_DIR="+folder(t), "COUNTER_DISK_RESERVE_MIB=1")
			for range 2 {
				place, stop := start(t, s)
				sum := freshSum(t, place.Page, "from=2019-03-01&to=2019-04-01")
				if !strings.Contains(sum, `"likes":208,`) {
					t.Errorf("the sum is %s, want 208 likes", sum)
				}
				stop()
			}
			if kept, _ := filepath.Glob(filepath.Join(s.GatewayFolder(), "set-aside", "*.backfill.gz")); len(kept) != 1 {
				t.Errorf("set aside are %q, want the file", kept)
			}
			for _, dir := range []string{dir, s.GatewayFolder()} {
				if _, err := os.Stat(filepath.Join(dir, "backfill.gz")); err == nil {
					t.Errorf("%s still has the file", dir)
				}
			}
		})
	}
}

// Release 0.14.0 has recorded testdata/backfilled-merged.tar.gz: a backfill of 20 likes each for old and new, and of 5
// for gone. Then old was merged into new, and gone was erased. The archive has rounded the files' times.
func TestBackfillOfAMergedVideo(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	place, _ := start(t, small(t, untar(t, "testdata/backfilled-merged.tar.gz"), "COUNTER_PANE=1s", "COUNTER_DISK_RESERVE_MIB=1",
		"VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=1", "VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=1"))
	if sum := freshSum(t, place.Page, "from=2025-01-01&to=2026-01-01"); !strings.Contains(sum, `"likes":40,`) {
		t.Errorf("the sum is %s, want 40 likes", sum)
	}
}

// freshSum returns the site's sum of a period, once that is not stale.
func freshSum(t *testing.T, gateway, period string) (sum string) {
	for end := time.Now().Add(time.Minute); !strings.Contains(sum, `"stale":false`) && time.Now().Before(end); {
		time.Sleep(100 * time.Millisecond)
		_, sum = request(t, "GET", gateway+"/likes/sum?"+period, "")
	}
	return sum
}

// onAnotherDisk returns a new folder, which is in memory on Linux, or on the disk if temporary files are in memory.
func onAnotherDisk(t *testing.T) string {
	parent := "/dev/shm"
	if strings.HasPrefix(os.TempDir(), parent) {
		parent = "/var/tmp"
	}
	dir, err := os.MkdirTemp(parent, "gateway")
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return filepath.Join(dir, "new")
}

func untar(t *testing.T, path string) string {
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "tar", "-xzf", path, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpack %s: %v: %s", path, err, out)
	}
	return dir
}
