package folder

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
)

// Each range is sent in several reads, of which only the first skips bytes.
func TestRangesAddUpToTheCopy(t *testing.T) {
	f := open(t, t.TempDir(), io.Discard)
	defer f.Close()
	fill(t, f, 5000)
	whole := ask(f, "127.0.0.1:1").Body.Bytes()
	var joined []byte
	for _, wanted := range []string{"bytes=0-69999", fmt.Sprintf("bytes=70000-%d", len(whole)-1)} {
		r, w := httptest.NewRequest(http.MethodGet, "/history", nil), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Range", wanted)
		f.ServeHTTP(w, r)
		if w.Code != http.StatusPartialContent {
			t.Errorf("%s: status %d, want 206", wanted, w.Code)
		}
		joined = append(joined, w.Body.Bytes()...)
	}
	if !bytes.Equal(joined, whole) {
		t.Errorf("the ranges have %d bytes, which differ from the %d of the copy", len(joined), len(whole))
	}
}

// cutOff drops the connection after the first part of the body.
type cutOff struct{ http.ResponseWriter }

func (c cutOff) Write(p []byte) (int, error) {
	n, _ := c.ResponseWriter.Write(p)
	return n, io.ErrClosedPipe
}

func TestDownloadIsWholeOrFails(t *testing.T) {
	race.SkipShort(t)
	for _, command := range []string{
		"wget --no-config --no-proxy --waitretry=0 -O",
		"wget --no-config --no-proxy --waitretry=0 --continue -O",
		"curl -q --noproxy * --fail -o",
		"curl -q --noproxy * --fail --retry 1 --retry-all-errors -C - -o",
	} {
		t.Run(command, func(t *testing.T) {
			words := strings.Fields(command)
			if _, err := exec.LookPath(words[0]); err != nil {
				tool.Missing(t, words[0])
			}
			f := open(t, t.TempDir(), io.Discard)
			defer f.Close()
			fill(t, f, 5000)
			var dropped atomic.Bool
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if dropped.Swap(true) {
					f.ServeHTTP(w, r)
					return
				}
				f.ServeHTTP(cutOff{w}, r)
				if err := f.Write([]kv.Row{{Key: []byte{kv.StateKey}, Value: []byte(`{"later":1}`)}}); err != nil {
					t.Error(err)
				}
			}))
			defer server.Close()
			download := func() error {
				path := filepath.Join(t.TempDir(), "copy")
				err := exec.CommandContext(t.Context(), words[0], append(words[1:], path, server.URL)...).Run()
				got, _ := os.ReadFile(path)
				if err == nil && !bytes.Equal(got, ask(f, "127.0.0.1:1").Body.Bytes()) {
					t.Error("the download has succeeded, but is no whole copy")
				}
				return err
			}
			t.Logf("with a dropped connection: %v", download())
			must(t, download())
		})
	}
}

type scannedStore struct {
	Store
	scans *int
}

func (s scannedStore) Scan(begin, end []byte, use func(key, value []byte)) error {
	*s.scans++
	return s.Store.Scan(begin, end, use)
}

func TestUnmeasuredCopyIsMadeOnce(t *testing.T) {
	f := open(t, t.TempDir(), io.Discard)
	defer f.Close()
	unmeasured := func() *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(http.MethodGet, "/history?unmeasured", nil), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		f.ServeHTTP(w, r)
		return w
	}
	if empty := unmeasured(); empty.Code != http.StatusServiceUnavailable {
		t.Errorf("an empty folder answers %d", empty.Code)
	}
	fill(t, f, 30_000)
	want, scans := ask(f, "127.0.0.1:1").Body.Bytes(), 0
	f.open.Store(new(Store(scannedStore{*f.open.Load(), &scans})))
	if got := unmeasured().Body.Bytes(); !bytes.Equal(got, want) || scans != 1 {
		t.Errorf("%d bytes after %d scans, want the %d of a measured copy after one", len(got), scans, len(want))
	}
}
