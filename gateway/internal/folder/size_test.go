package folder

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/sockettest"
)

var historyRows = flag.Int("rows", 100_000, "the rows of the history in TestLargeCopy")

func fill(t *testing.T, f *Folder, n int) {
	rows := []kv.Row{{Key: []byte{kv.StateKey}, Value: []byte("{}")}}
	for i := range n {
		id := sha256.Sum256(fmt.Append(nil, i))
		rows = append(rows, kv.Row{Key: fmt.Appendf([]byte{kv.HistoryKey}, "%09d%x", i, id[:18]), Value: id[18:26]})
		if len(rows) == kv.MaxUnsaved || i == n-1 {
			must(t, f.Write(rows))
			rows = nil
		}
	}
}

// onDisk returns a Folder whose disk has so many bytes for it above the reserve.
func onDisk(t *testing.T, dir string, size *uint64) *Folder {
	const reserve = 1 << 30
	free := func(string) uint64 {
		left := reserve + *size
		filepath.Walk(dir, func(_ string, file fs.FileInfo, err error) error {
			if err == nil {
				left -= uint64(file.Size())
			}
			return nil
		})
		return left
	}
	f := New(Config{Dir: dir, Log: slog.New(slog.DiscardHandler), ReserveBytes: reserve, free: free,
		Open: func() (Store, error) { return store.Open(store.Config{Dir: dir, MemoryBytes: 48 << 20}) }})
	t.Cleanup(func() { must(t, f.Close()) })
	return f
}

// watchHeap fails the test if its live heap grows with the rows.
func watchHeap(t *testing.T) {
	var watching sync.WaitGroup
	t.Cleanup(watching.Wait)
	runtime.GC()
	watching.Go(func() {
		live, most := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, uint64(0)
		for ; t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
			metrics.Read(live)
			most = max(most, live[0].Value.Uint64())
		}
		t.Logf("the heap had up to %d MiB", most>>20)
		if most > 300<<20 {
			t.Error("want at most 300")
		}
	})
}

// A copy needs neither space nor haste. What does need space waits for it, and loses nothing.
func TestLargeCopy(t *testing.T) {
	race.SkipSlow(t)
	watchHeap(t)
	var space uint64
	from := onDisk(t, t.TempDir(), &space)
	must(t, from.Open())
	fill(t, from, *historyRows)
	server := httptest.NewUnstartedServer(from)
	server.Config.WriteTimeout = time.Nanosecond
	server.Start()
	defer server.Close()
	response, err := http.Get(server.URL)
	must(t, err)
	to := onDisk(t, t.TempDir(), &space)
	file, err := os.Create(filepath.Join(to.cfg.Dir, restoreName))
	must(t, err)
	size, err := io.Copy(file, response.Body)
	must(t, errors.Join(err, file.Close()))

	space = uint64(size / 2)
	for _, err := range []error{from.SetAside(), to.Open()} {
		if err == nil || !strings.Contains(err.Error(), "free up space") {
			t.Fatalf("without space: %v", err)
		}
	}
	if left, _ := filepath.Glob(from.cfg.Dir + "/*.part"); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
	space = uint64(6 * size)
	must(t, to.Open())
	var sums [2]uint32
	for i, f := range []*Folder{from, to} {
		must(t, f.Scan(nil, []byte{kv.EndOfKeys}, func(key, value []byte) {
			sums[i] = crc32.Update(crc32.Update(sums[i], crc32.IEEETable, key), crc32.IEEETable, value)
		}))
	}
	if sums[0] != sums[1] {
		t.Error("the restored rows differ")
	}
}

// A client that does not read keeps no gateway from stopping, and learns that its copy is not whole.
func TestCloseCutsACopyOff(t *testing.T) {
	f := open(t, t.TempDir(), io.Discard)
	fill(t, f, 30_000)
	network := sockettest.Listen() // it has no buffers
	defer network.Close()
	go http.Serve(network, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RemoteAddr = "127.0.0.1:1"
		f.ServeHTTP(w, r)
	}))
	response, err := network.HTTP().Get("http://gateway/history")
	must(t, err)
	must(t, f.Close())
	if response.ContentLength <= 0 {
		t.Error("the copy has no length, so a client of HTTP/1.0 would take it for whole")
	}
	if n, err := io.Copy(io.Discard, response.Body); err == nil {
		t.Errorf("got %d bytes without an error", n)
	}
}

func TestRangeOfACopy(t *testing.T) {
	race.SkipSlow(t)
	f := open(t, t.TempDir(), io.Discard)
	defer f.Close()
	fill(t, f, 30_000)
	whole := ask(f, "127.0.0.1:1")
	etag := whole.Header().Get("ETag")
	rest := func(etag string) *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(http.MethodGet, "/history", nil), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Range", "bytes=300000-")
		r.Header.Set("If-Range", etag)
		f.ServeHTTP(w, r)
		return w
	}
	if got := rest(etag); got.Code != http.StatusPartialContent || got.Body.String() != whole.Body.String()[300000:] {
		t.Errorf("status %d with %d of %d bytes, want 206 with the rest", got.Code, got.Body.Len(), whole.Body.Len())
	}
	if got := rest(""); got.Code != http.StatusOK {
		t.Errorf("status %d for the rest of an unknown copy, want a whole copy", got.Code)
	}
	fill(t, f, 30_001)
	if got := rest(etag); got.Code != http.StatusOK {
		t.Errorf("status %d after a change, want a whole copy", got.Code)
	}
}
