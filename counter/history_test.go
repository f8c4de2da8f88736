//go:build unix

package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
)

// recordedHistories returns the copies that the gateways of earlier releases have served.
func recordedHistories(t *testing.T) [][]byte {
	t.Helper()
	paths, _ := filepath.Glob("../gateway/internal/folder/testdata/*.history.gz")
	if len(paths) == 0 {
		t.Fatal("no copies are recorded")
	}
	var copies [][]byte
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		copies = append(copies, data)
	}
	return copies
}

// adminPort serves /history, and returns the setting that a gateway on all interfaces would have.
func adminPort(t *testing.T, serve http.HandlerFunc) []string {
	t.Helper()
	mux := http.NewServeMux()
	mux.Handle("GET /history", serve)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return []string{"COUNTER_ADMIN_ADDR=" + server.URL[strings.LastIndex(server.URL, ":"):]}
}

// holdsOnly fails the test unless a folder has exactly one file, with this name and content.
func holdsOnly(t *testing.T, path string, want []byte) {
	t.Helper()
	files, _ := os.ReadDir(filepath.Dir(path))
	if got, err := os.ReadFile(path); !bytes.Equal(got, want) || len(files) != 1 {
		t.Errorf("%s has %d bytes (%v) in the folder %v, want the copy of %d bytes alone", path, len(got), err, files, len(want))
	}
}

func TestHistoryIsSavedAndPlacedUnchanged(t *testing.T) {
	saved, folder := filepath.Join(t.TempDir(), "likes.history.gz"), t.TempDir()
	placed := filepath.Join(folder, "restore.history.gz")
	for _, data := range recordedHistories(t) {
		environ := adminPort(t, func(w http.ResponseWriter, _ *http.Request) { w.Write(data) })
		if status, out, errOut := execute(t, environ, "save-history", "-"); status != exitGood || out != string(data) {
			t.Errorf("status %d and %d bytes, want %d bytes: %s", status, len(out), len(data), errOut)
		}
		execute(t, environ, "save-history", "--strict=false", saved) // each is of another gateway
		holdsOnly(t, saved, data)
		execute(t, nil, "restore-history", "--strict=false", saved, folder)
		holdsOnly(t, placed, data)

		os.Remove(placed)
		var printed strings.Builder
		c := &console{in: bytes.NewReader(data), out: &printed, err: &printed, environ: []string{"COUNTER_GATEWAY_DIR=" + folder}}
		if status := run(t.Context(), []string{"restore-history", "-"}, c); status != exitGood {
			t.Errorf("status %d: %s", status, &printed)
		}
		holdsOnly(t, placed, data)
	}
}

func TestFailedSaveKeepsTheEarlierHistory(t *testing.T) {
	data := recordedHistories(t)[0]
	for cause, environ := range map[string][]string{
		"COUNTER_ADMIN_ADDR": nil,
		"not the admin port": adminPort(t, http.NotFound),
		"not saved anything": adminPort(t, func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "the gateway has not saved anything yet", http.StatusServiceUnavailable)
		}),
		"cut off": adminPort(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", strconv.Itoa(len(data)))
			w.Write(data[:len(data)-1])
		}),
	} {
		saved := writeFile(t, string(data))
		if status, _, errOut := execute(t, environ, "save-history", saved); status != exitUnknown || !strings.Contains(errOut, cause) {
			t.Errorf("status %d and %q, want a failure with %q", status, errOut, cause)
		}
		holdsOnly(t, saved, data)
	}
}

func TestBadHistoryIsNotPlaced(t *testing.T) {
	data, folder := string(recordedHistories(t)[0]), t.TempDir()
	execute(t, nil, "restore-history", writeFile(t, data), folder)
	for _, bad := range []struct{ content, cause string }{
		{"", "empty"},
		{data[:5], "cut off"},
		{data[:len(data)/2], "cut off"},
		{data[:len(data)-1], "cut off"},
		{strings.ReplaceAll(data, "\n", "\r\n"), "damaged"},
		{data + "Session ended.\r\n", "damaged"},
		{"counter-history\t1\t0\n", "gzip"},
		{packed("counter-backup\t1\tas_of\n"), "not a copy"},
		{packed(""), "not a copy"},
		{packed("counter-history\t1\t0\n00\t") + strings.Repeat(packed(strings.Repeat("0", 1<<20)), 300), "a line has"},
	} {
		status, _, errOut := execute(t, nil, "restore-history", writeFile(t, bad.content), folder)
		if status != exitUnknown || !strings.Contains(errOut, bad.cause) {
			t.Errorf("%.20q: status %d and %q, want a failure with %q", bad.content, status, errOut, bad.cause)
		}
		holdsOnly(t, filepath.Join(folder, "restore.history.gz"), []byte(data))
	}
}

func TestRestoreOfAHistoryWarnsOfAWaitingBackfill(t *testing.T) {
	file, folder := writeFile(t, string(recordedHistories(t)[0])), t.TempDir()
	for _, waits := range []bool{false, true} {
		if waits {
			os.WriteFile(filepath.Join(folder, "backfill.gz"), nil, 0o600)
		}
		status, _, errOut := execute(t, nil, "restore-history", file, folder)
		if status != exitGood || strings.Contains(errOut, "backfill.gz") != waits {
			t.Errorf("with a backfill %t: status %d and %q", waits, status, errOut)
		}
	}
}

func TestRestoreOfAHistoryWarnsOfAnotherFolder(t *testing.T) {
	file, top := writeFile(t, string(recordedHistories(t)[0])), t.TempDir()
	for _, dir := range []string{"likes/gateway/counts", "likes/gateway/logs", "site/history/counts", "volume/lost+found", "empty", "renamed/counts.damaged"} {
		if err := os.MkdirAll(filepath.Join(top, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"renamed/LOCK", "renamed/backfill.json", "likes/gateway/counts/LOCK", "likes/gateway/counts/MANIFEST-000001"} {
		if err := os.WriteFile(filepath.Join(top, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for folder, warning := range map[string]string{
		"renamed": "", "likes/gateway/counts": "own folder",
		"likes": "", "site": filepath.Join(top, "site/history"), ".": "own folder", "likes/gateway": "", "volume": "", "empty": "",
	} {
		status, _, errOut := execute(t, nil, "restore-history", file, filepath.Join(top, folder))
		if status != exitGood || strings.Contains(errOut, "Warning") != (warning != "") || !strings.Contains(errOut, warning) {
			t.Errorf("%s: status %d and %q", folder, status, errOut)
		}
	}
}

// A gateway on a private address refuses the first request, which comes from that address too.
func TestSaveOfAHistoryAsksAgainFromLoopback(t *testing.T) {
	data := recordedHistories(t)[0]
	var asked atomic.Bool
	environ := adminPort(t, func(w http.ResponseWriter, _ *http.Request) {
		if asked.Swap(true) {
			w.Write(data)
		} else {
			w.WriteHeader(http.StatusForbidden)
		}
	})
	if status, out, errOut := execute(t, environ, "save-history", "-"); status != exitGood || out != string(data) {
		t.Errorf("status %d and %d bytes, want %d bytes: %s", status, len(out), len(data), errOut)
	}
}

func TestNothingIsHandedToAGatewayThroughALink(t *testing.T) {
	history, table := writeFile(t, string(recordedHistories(t)[0])), writeFile(t, "video,time\ncat,1999-01-01 10:05\n")
	pipe, other := filepath.Join(t.TempDir(), "pipe"), writeFile(t, "other")
	if out, err := exec.Command("mkfifo", pipe).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, target := range []string{pipe, other} {
		folder := t.TempDir()
		link := filepath.Join(folder, "restore.history.gz")
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
		for _, args := range [][]string{{"backfill", "--yes", table, link}, {"restore-history", history, folder}} {
			if status, _, errOut := execute(t, nil, args...); status != exitUnknown || !strings.Contains(errOut, "no plain file") {
				t.Errorf("%v: status %d and %q", args, status, errOut)
			}
		}
	}
	holdsOnly(t, other, []byte("other"))
}
