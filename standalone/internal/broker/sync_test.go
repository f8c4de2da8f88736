package broker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
)

// platter is a disk that keeps only what was synced: the bytes of a file, and the entries of a folder.
type platter struct {
	root    string
	mu      sync.Mutex
	files   map[string][]byte
	folders map[string][]os.DirEntry
	before  func() // is called with mu held, before each sync takes effect
}

func openOnPlatter(t *testing.T) (*testBroker, *platter) {
	t.Helper()
	p := &platter{root: t.TempDir(), files: map[string][]byte{}, folders: map[string][]os.DirEntry{}}
	return openConfig(t, Config{Dir: p.root, SegmentBytes: testSegmentBytes, fsync: p.sync}), p
}

func (p *platter) sync(file *os.File) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.before != nil {
		p.before()
	}
	info, err := file.Stat()
	switch {
	case err != nil:
	case info.IsDir():
		p.folders[file.Name()], err = file.ReadDir(0)
	default:
		p.files[file.Name()], err = io.ReadAll(io.NewSectionReader(file, 0, info.Size()))
	}
	return err
}

// image returns the files that a power cut leaves, by their path below the root. The caller holds p.mu.
func (p *platter) image(folder string) map[string][]byte {
	files := make(map[string][]byte)
	for _, e := range p.folders[filepath.Join(p.root, folder)] {
		if path := filepath.Join(folder, e.Name()); e.IsDir() {
			maps.Copy(files, p.image(path))
		} else {
			files[path] = p.files[filepath.Join(p.root, path)]
		}
	}
	return files
}

// cut returns a new folder with what a power cut leaves.
func (p *platter) cut(t *testing.T) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return folderOf(t, p.image(""))
}

func folderOf(t *testing.T, files map[string][]byte) string {
	dir := t.TempDir()
	for path, data := range files {
		must(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(path)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, path), data, 0o644))
	}
	return dir
}

func TestAnswersSurviveAPowerCut(t *testing.T) {
	t.Parallel()
	b, disk := openOnPlatter(t)
	b.create("facts", width)
	b.commit("committed")
	want := []string{"committed"}
	cl := b.client(kgo.ProducerBatchCompression(kgo.NoCompression()))
	for i := range 5 { // enough for a second segment
		value := strings.Repeat(fmt.Sprint(i), testSegmentBytes/3)
		for p := range int32(width) {
			b.produce(cl, &kgo.Record{Topic: "facts", Partition: p, Value: []byte(value)})
		}
		want = append(want, value)
	}
	var offsets kadm.Offsets
	offsets.AddOffset("facts", 0, 3, -1)
	must(t, b.admin.CommitAllOffsets(t.Context(), "readers", offsets))

	after := open(t, disk.cut(t))
	after.mustHave(want...)
	kept, err := after.admin.FetchOffsets(t.Context(), "readers")
	must(t, err)
	if got, _ := kept.Lookup("facts", 0); got.At != 3 {
		t.Errorf("the group's offset is %d, want 3", got.At)
	}
}

// The power fails before each sync of two commits. The kernel has written one partition back by itself, and no other
// file. An older client keeps its epoch, so its second transaction must not pass for its first.
func TestPowerCutDuringCommits(t *testing.T) {
	t.Parallel()
	b, disk := openOnPlatter(t)
	b.create("facts", width)
	b.commit("0")
	cl := b.client(kgo.TransactionalID("old"), kgo.MaxVersions(kversion.V3_7_0()))
	var images []map[string][]byte
	var least []int // for each image, how many transactions were acknowledged
	acknowledged := 1
	disk.mu.Lock()
	disk.before = func() {
		files := disk.image("")
		files[segmentOf("", 0)], _ = os.ReadFile(segmentOf(disk.root, 0))
		images, least = append(images, files), append(least, acknowledged)
	}
	disk.mu.Unlock()
	for _, value := range []string{"1", "2"} {
		b.begin(cl, value, width)
		must(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
		disk.mu.Lock()
		acknowledged++
		disk.mu.Unlock()
	}
	disk.mu.Lock()
	disk.before()
	disk.before = nil
	disk.mu.Unlock()
	for i, files := range images {
		after := open(t, folderOf(t, files))
		n := max(len(after.committed("facts", 0)), least[i])
		after.mustHave([]string{"0", "1", "2"}[:n]...)
		after.close()
	}
}

// While one round syncs, a file gets ten more writes. One more round covers them all.
func TestWaitersShareARound(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "0"+segmentSuffix)
	began, release := make(chan struct{}), make(chan struct{})
	var syncs atomic.Int32
	s := newSyncer(dir, func(file *os.File) error {
		if file.Name() == path && syncs.Add(1) == 1 {
			close(began)
			<-release
		}
		return nil
	})
	var waiters sync.WaitGroup
	for range 11 {
		s.expect(dir)
		must(t, appendFile(rootOf(t, dir), filepath.Base(path), []byte("like")))
		waiters.Go(func() {
			if err := s.flush(); err != nil {
				t.Error(err)
			}
		})
		<-began
	}
	close(release)
	waiters.Wait()
	if got := syncs.Load(); got != 2 {
		t.Errorf("11 writes took %d syncs, want 2", got)
	}
}

// After a failed sync, the broker acknowledges nothing, even if later syncs succeed.
func TestFailedSync(t *testing.T) {
	t.Parallel()
	var fails atomic.Bool
	b := openConfig(t, Config{Dir: t.TempDir(), fsync: func(file *os.File) error {
		if strings.HasSuffix(file.Name(), segmentSuffix) && fails.Swap(false) {
			return syscall.EIO
		}
		return nil
	}})
	b.create("facts", 1)
	fails.Store(true)
	cl, result := b.client(kgo.DefaultProduceTopic("facts")), make(chan error, 1)
	cl.Produce(t.Context(), kgo.StringRecord("lost"), func(_ *kgo.Record, err error) { result <- err })
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := b.Run(ctx, time.Millisecond); !errors.Is(err, syscall.EIO) {
		t.Fatalf("Run returned %v, want the disk's error", err)
	}
	if err := b.disk.flush(); err == nil {
		t.Error("a second sync passes for a success")
	}
	if cl.Close(); <-result == nil {
		t.Error("the record was acknowledged")
	}
}
