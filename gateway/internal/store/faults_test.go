package store

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
)

// Each operation on the disk fails in turn: once, and from then on. After a restart, the store has all that was
// flushed. Pebble ends the process after some failures, so the work runs in another one.
func TestEachDiskOperationFails(t *testing.T) {
	race.SkipSlow(t)
	sweep(t, savedSteps, func(fault) bool { return true })
}

// A first start that fails leaves nothing that a later one takes for a damaged history.
func TestEachDiskOperationOfAFirstStartFails(t *testing.T) {
	race.SkipSlow(t)
	sweep(t, 0, func(f fault) bool { return !f.Lasts && !strings.HasSuffix(f.Operation, tableSuffix) })
}

// This is the quick part of [TestEachDiskOperationFails].
func TestWritesToTheManifestFail(t *testing.T) {
	race.SkipDetector(t)
	sweep(t, savedSteps, func(f fault) bool { return !f.Lasts && f.Operation == "write MANIFEST-N" })
}

const (
	savedSteps = 2 // the steps that the folder has before a fault
	allSteps   = 5
	clearStep  = 3
)

// takeStep changes a store. All but one step write the state, and rows of the history that later steps leave alone.
func takeStep(s changer, step int) error {
	if step == clearStep {
		return s.Clear([]byte("c"), []byte("d"))
	}
	value := fmt.Append(nil, "step ", step)
	rows := []kv.Row{{Key: []byte{kv.StateKey}, Value: value}, {Key: []byte("cat"), Value: value}}
	for video := range 3 {
		rows = append(rows, kv.Row{Key: fmt.Append([]byte{kv.HistoryKey, 1}, video, step), Value: value})
	}
	return s.Write(rows)
}

// model is the oracle of a store.
type model map[string]string

func (m model) Write(rows []kv.Row) error {
	for _, r := range rows {
		m[string(r.Key)] = string(r.Value)
	}
	return nil
}

func (m model) Clear(begin, end []byte) error {
	maps.DeleteFunc(m, func(key, _ string) bool { return key >= string(begin) && key < string(end) })
	return nil
}

// modelAfter returns the rows after so many steps.
func modelAfter(steps int) model {
	m := make(model)
	for step := range steps {
		_ = takeStep(m, step) // a model cannot fail
	}
	return m
}

func allRows(s *Store) (model, error) {
	m := make(model)
	return m, s.Scan(nil, []byte{kv.EndOfKeys}, func(key, value []byte) { m[string(key)] = string(value) })
}

// savedFolder returns a folder with a table for each of so many steps.
func savedFolder(t *testing.T, steps int) string {
	dir := t.TempDir()
	s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20})
	must(t, err)
	for step := range steps {
		must(t, errors.Join(takeStep(s, step), s.Flush()))
	}
	must(t, s.Close())
	return dir
}

// fault says which operation fails in a folder.
type fault struct {
	Dir       string
	Saved     int    // the steps that the folder has
	Operation string // such as "write MANIFEST-N"; "" for none
	Skip      int    // so many of these operations succeed first
	Lasts     bool
}

// mayEnd matches the operations after whose failure Pebble cannot go on. A gateway must survive all others.
var mayEnd = regexp.MustCompile(`^(create|write|sync|close) (MANIFEST|marker)|^sync counts$`)

// sweep tries each wanted fault, on a folder with so many steps. That folder is marked, so its check fails too.
func sweep(t *testing.T, saved int, wanted func(fault) bool) {
	original := t.TempDir()
	if saved > 0 {
		original = savedFolder(t, saved)
		must(t, os.WriteFile(filepath.Join(original, "damaged"), nil, 0o600))
	}
	undisturbed := try(t, original, fault{Saved: saved})
	seen, failed := make(map[string]int), 0
	for _, line := range regexp.MustCompile(`(?m)^tries (.*)`).FindAllStringSubmatch(undisturbed, -1) {
		for _, lasts := range []bool{false, true} {
			f := fault{Saved: saved, Operation: line[1], Skip: seen[line[1]], Lasts: lasts}
			if wanted(f) && strings.Contains(try(t, original, f), "\nfails ") {
				failed++
			}
		}
		seen[line[1]]++
	}
	t.Logf("%d faults, among %d kinds of operations", failed, len(seen))
	if failed == 0 {
		t.Error("no operation has failed")
	}
}

// try runs [workWithFault] on a copy of a folder, checks the folder after a restart, and returns the output.
func try(t *testing.T, original string, f fault) string {
	f.Dir = filepath.Join(t.TempDir(), "gateway")
	defer os.RemoveAll(f.Dir)
	must(t, os.CopyFS(f.Dir, os.DirFS(original)))
	plan, err := json.Marshal(f)
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	worker := exec.CommandContext(ctx, os.Args[0])
	worker.Env = append(os.Environ(), faultPlan+"="+string(plan))
	out, err := worker.CombinedOutput()
	switch status := worker.ProcessState.ExitCode(); {
	case status == 0, status == gaveUp && f.Lasts:
	case (status == 1 || status == 2) && mayEnd.MatchString(f.Operation): // Fatalf, or a panic
	default:
		t.Errorf("%+v: the process has ended with %v:\n%s", f, err, out)
	}

	var log bytes.Buffer
	s, err := Open(Config{Dir: f.Dir, MemoryBytes: 1 << 20, Log: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil {
		t.Fatalf("%+v: after a restart: %v", f, err)
	}
	got, err := allRows(s)
	must(t, err)
	flushed := f.Saved + bytes.Count(out, []byte("flushed a step\n"))
	if !maps.Equal(got, modelAfter(flushed)) && !maps.Equal(got, modelAfter(flushed+1)) {
		t.Errorf("%+v: after a restart, the rows are %q, want those of %d steps:\n%s%s", f, got, flushed, out, &log)
	}
	must(t, errors.Join(takeStep(s, allSteps), s.Close()))
	if aside, _ := filepath.Glob(f.Dir + "/set-aside/*"); len(aside) > 0 {
		t.Errorf("%+v: the database was set aside:\n%s%s", f, out, &log)
	}
	return string(out)
}

// faultPlan is the name of an environment variable. If it has a fault, the test program runs [workWithFault].
const faultPlan = "STORE_TEST_FAULT"

// These are exit codes of [workWithFault].
const (
	gaveUp    = 3 // as if it was killed while the disk fails
	readWrong = 4
)

// workWithFault opens a store, and writes, flushes, reads and compacts it. Like a gateway, it repeats what fails.
func workWithFault(plan string) {
	disk := new(failingDisk)
	if err := json.Unmarshal([]byte(plan), &disk.fault); err != nil {
		panic(err)
	}
	disk.FS = errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(disk.inject))
	var s *Store
	repeat := func(work func() error) {
		for attempt := 0; work() != nil; attempt++ {
			if attempt == 1000 {
				os.Exit(gaveUp)
			}
			time.Sleep(time.Millisecond)
			if s != nil {
				s.refused.Store(0) // as after refusedFor
			}
		}
	}
	repeat(func() (err error) {
		s, err = Open(Config{Dir: disk.fault.Dir, MemoryBytes: 1 << 20, Log: slog.Default(), fs: disk})
		return err
	})
	for step := disk.fault.Saved; step < disk.fault.Saved+allSteps-savedSteps; step++ {
		repeat(func() error { return takeStep(s, step) })
		repeat(s.Flush)
		fmt.Println("flushed a step")
		repeat(func() error { return readAll(s, modelAfter(step+1)) })
		if step == clearStep {
			repeat(func() error { return s.db.Compact(context.Background(), []byte{0}, []byte{kv.EndOfKeys}, false) })
		}
	}
	_ = s.Close() // all is flushed
	os.Exit(0)
}

// readAll ends the process if a read gives wrong rows instead of an error.
func readAll(s *Store, want model) error {
	got := make(model)
	for _, key := range slices.Sorted(maps.Keys(want)) {
		value, err := s.Get([]byte(key))
		if err != nil {
			return err
		}
		got[key] = string(value)
	}
	listed, err := allRows(s)
	if err == nil && (!maps.Equal(got, want) || !maps.Equal(listed, want)) {
		fmt.Printf("got %q, listed %q, want %q\n", got, listed, want)
		os.Exit(readWrong)
	}
	return err
}

// failingDisk is a file system with a fault. It prints each operation.
type failingDisk struct {
	vfs.FS
	fault fault

	mu    sync.Mutex
	count int // of the fault's operation
}

var operations = map[errorfs.OpKind]string{
	errorfs.OpCreate: "create", errorfs.OpLink: "link", errorfs.OpOpen: "open", errorfs.OpOpenDir: "open",
	errorfs.OpRemove: "remove", errorfs.OpRemoveAll: "remove", errorfs.OpRename: "rename",
	errorfs.OpReuseForWrite: "reuse", errorfs.OpMkdirAll: "mkdir", errorfs.OpLock: "lock", errorfs.OpList: "list",
	errorfs.OpFilePreallocate: "allocate", errorfs.OpStat: "stat", errorfs.OpFileStat: "stat",
	errorfs.OpGetDiskUsage: "measure", errorfs.OpFileClose: "close", errorfs.OpFileRead: "read",
	errorfs.OpFileReadAt: "read", errorfs.OpFileWrite: "write", errorfs.OpFileWriteAt: "write",
	errorfs.OpFileSync: "sync", errorfs.OpFileSyncData: "sync", errorfs.OpFileSyncTo: "sync", errorfs.OpFileFlush: "sync",
}

var numbers = regexp.MustCompile(`\d+`)

func (d *failingDisk) inject(op errorfs.Op) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	operation := operations[op.Kind] + " " + numbers.ReplaceAllString(filepath.Base(op.Path), "N")
	if d.fault.Operation == "" {
		fmt.Println("tries", operation)
	}
	if operation != d.fault.Operation {
		return nil
	}
	d.count++
	failures := d.count - d.fault.Skip
	if failures < 1 || failures > 1 && !d.fault.Lasts {
		return nil
	}
	if failures > 10 {
		os.Exit(gaveUp)
	}
	fmt.Println("\nfails", op.Path)
	cause := syscall.EIO
	if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
		cause = syscall.ENOSPC
	}
	return &os.PathError{Op: operations[op.Kind], Path: op.Path, Err: cause}
}

func (d *failingDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, category)
	if err != nil {
		return nil, err
	}
	return &failingFile{File: f, disk: d, path: name}, nil
}

// failingFile adds the faults that errorfs lacks: a write that ends in its middle, and a failing Close.
type failingFile struct {
	vfs.File
	disk *failingDisk
	path string
}

func (f *failingFile) Write(p []byte) (int, error) {
	first, err := f.File.Write(p[:len(p)/2])
	if err != nil {
		return first, err
	}
	rest, err := f.File.Write(p[first:])
	return first + rest, err
}

func (f *failingFile) Close() error {
	return errors.Join(f.File.Close(), f.disk.inject(errorfs.Op{Kind: errorfs.OpFileClose, Path: f.path}))
}

// changer is a store or its model.
type changer interface {
	Write([]kv.Row) error
	Clear(begin, end []byte) error
}
