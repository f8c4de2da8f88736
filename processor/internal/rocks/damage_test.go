//go:build cgo

package rocks_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

var (
	damages    = flag.Int("damages", 80, "how many stores TestDamageIsDetected damages")
	damageSeed = flag.Uint64("damageseed", 1, "the seed of the first damaged store")
)

// These environment variables are set in the process in which TestDamageIsDetected
// uses damaged stores. The test uses a child process for that, because RocksDB may abort the process.
const (
	damagedDir   = "STATE_TEST_DAMAGED_DIR"
	damagedSeed  = "STATE_TEST_DAMAGED_SEED"
	damagedTries = "STATE_TEST_DAMAGED_TRIES"
)

// Whatever happens to its files, a store either is reported as damaged or has correct
// content. In both cases the process survives. Each seed determines which file is damaged, and how.
func TestDamageIsDetected(t *testing.T) {
	race.SkipSlow(t)
	if dir := os.Getenv(damagedDir); dir != "" {
		useDamagedStores(t, dir)
		return
	}
	dir, seed := written(t), *damageSeed
	for end := seed + uint64(*damages); seed < end; {
		c := exec.Command(os.Args[0], "-test.run=^TestDamageIsDetected$")
		c.Env = append(os.Environ(), damagedDir+"="+dir,
			fmt.Sprint(damagedSeed, "=", seed), fmt.Sprint(damagedTries, "=", end-seed))
		out, err := c.CombinedOutput()
		last, damaged := seed, 0
		for line := range bytes.Lines(out) {
			if s, ok := bytes.CutPrefix(line, []byte("seed ")); ok {
				number, _, _ := bytes.Cut(s, []byte(":"))
				last, _ = strconv.ParseUint(string(number), 10, 64)
			} else if bytes.HasPrefix(line, []byte("damaged")) {
				damaged++
			}
		}
		if err != nil {
			t.Errorf("seed %d: %v\n%s", last, err, out[max(0, len(out)-2000):])
		}
		t.Logf("%d stores were altered, of which %d were reported as damaged", last+1-seed, damaged)
		seed = last + 1
	}
}

// useDamagedStores damages one copy of the store per seed, and then uses that copy. It stops
// at the first copy that fails with an error other than ErrDamaged. It prints a description
// of the damage before it opens a store, because RocksDB may abort the process.
func useDamagedStores(t *testing.T, dir string) {
	seed, _ := strconv.ParseUint(os.Getenv(damagedSeed), 10, 64)
	tries, _ := strconv.ParseUint(os.Getenv(damagedTries), 10, 64)
	for end := seed + tries; seed < end; seed++ {
		copied, random := t.TempDir(), rand.New(rand.NewPCG(seed, 0))
		copyDir(t, dir, copied)
		files, err := os.ReadDir(copied)
		if err != nil {
			t.Fatal(err)
		}
		if random.IntN(2) == 0 { // favor tables: most other files are message logs, which are never read
			files = slices.DeleteFunc(files, func(f os.DirEntry) bool { return filepath.Ext(f.Name()) != ".sst" })
		}
		name := files[random.IntN(len(files))].Name()
		b := readFile(t, filepath.Join(copied, name))
		what := garble(random, &b)
		if err := os.WriteFile(filepath.Join(copied, name), b, 0o644); err != nil {
			t.Fatal(err)
		}
		fmt.Printf("seed %d: %s: %s\n", seed, name, what)
		// Each copy gets a cache of its own. Otherwise it could read cached blocks
		// of a copy that was damaged in a different way.
		shared := rocks.NewShared(small)
		n, err := use(shared, copied)
		shared.Close()
		if errors.Is(err, state.ErrDamaged) {
			fmt.Println("damaged")
		} else if err != nil {
			t.Fatalf("got %d batches, %v", n, err)
		}
		if err := os.RemoveAll(copied); err != nil {
			t.Fatal(err)
		}
	}
}

// garble damages the bytes of a file, and returns what it did.
func garble(random *rand.Rand, b *[]byte) string {
	switch n := len(*b); {
	case n == 0:
		*b = []byte("something")
		return "was empty, now has bytes"
	case random.IntN(3) == 0:
		*b = (*b)[:random.IntN(n)]
		return fmt.Sprintf("cut from %d to %d bytes", n, len(*b))
	default:
		at, length := random.IntN(n), 1+random.IntN(64)
		for i := at; i < min(n, at+length); i++ {
			(*b)[i] = byte(random.Uint32())
		}
		return fmt.Sprintf("up to %d bytes changed at offset %d in a file of %d bytes", length, at, n)
	}
}

// brokenTail damages a table file in a way that only RocksDB itself finds. It alters the first block that RocksDB
// parses, so that the block seems to hold a hash index, which it does not have. It then gives that block a correct
// checksum, so that checkTable does not notice the damage.
func brokenTail(t *testing.T, dir string) {
	t.Helper()
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("tables: got %v, %v", tables, err)
	}
	b := readFile(t, tables[0])
	offset, length := properties(t, b)
	end := b[offset+length-4:]
	binary.LittleEndian.PutUint32(end, 1<<31|1)
	binary.LittleEndian.PutUint16(b[offset+length-6:], 0xffff)
	binary.LittleEndian.PutUint32(b[offset+length+1:], rocks.BlockChecksum(b[offset:offset+length+1]))
	if err := os.WriteFile(tables[0], b, 0o644); err != nil {
		t.Fatal(err)
	}
}

// properties returns the offset and length of the properties block in a RocksDB table file.
func properties(t *testing.T, table []byte) (offset, length int) {
	t.Helper()
	key := []byte("rocksdb.properties")
	at := bytes.LastIndex(table, key)
	if at < 0 {
		t.Fatal("a table without properties")
	}
	handle := table[at+len(key):]
	o, n := binary.Uvarint(handle)
	l, m := binary.Uvarint(handle[n:])
	if n <= 0 || m <= 0 {
		t.Fatalf("cannot parse the location of the table's properties from %x", handle[:20])
	}
	return int(o), int(l)
}

// The environment variable startedDir is set in the processes that
// TestDamageAbortsFourStartsAtMost starts. They exit with damagedExit if the store is
// damaged.
const (
	startedDir  = "STATE_TEST_STARTED_DIR"
	damagedExit = 9
)

// If a store's damage makes RocksDB abort the process, that happens in at most four starts. By the fifth start, the
// store is reported as damaged instead of being opened.
func TestDamageAbortsFourStartsAtMost(t *testing.T) {
	if dir := os.Getenv(startedDir); dir != "" {
		_, err := use(newShared(t, small), dir)
		fmt.Println(err)
		if errors.Is(err, state.ErrDamaged) {
			os.Exit(damagedExit)
		}
		return
	}
	dir := written(t)
	brokenTail(t, dir)
	for start := 1; ; start++ {
		c := exec.Command(os.Args[0], "-test.run=^TestDamageAbortsFourStartsAtMost$")
		c.Env = append(os.Environ(), startedDir+"="+dir)
		out, err := c.CombinedOutput()
		first, _, _ := bytes.Cut(out, []byte("\n"))
		t.Logf("start %d: %v: %s", start, err, first)
		if err == nil {
			t.Fatalf("start %d opened the damaged store", start)
		}
		if c.ProcessState.ExitCode() == damagedExit {
			break
		}
		if start == 5 {
			t.Fatalf("start %d ended with %v, want the store to be reported as damaged:\n%s", start, err, out)
		}
	}
	if err := rocks.DestroyStore(dir); err != nil {
		t.Fatal(err)
	}
	if n, err := use(newShared(t, small), dir); n != 0 || err != nil {
		t.Errorf("after DestroyStore: got %d batches, %v, want none", n, err)
	}
}

// checkTable covers each part of a table that RocksDB does not verify: if any byte in or
// after the table's properties is altered, checkTable reports damage, or the change is harmless.
func TestDamagedTail(t *testing.T) {
	dir := written(t)
	tables, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	b := readFile(t, tables[0])
	if err := rocks.CheckTable(bytes.NewReader(b), int64(len(b))); err != nil {
		t.Fatal(err)
	}
	offset, length := properties(t, b)
	for at := range b {
		changed := bytes.Clone(b)
		changed[at] ^= 0x95
		err := rocks.CheckTable(bytes.NewReader(changed), int64(len(b)))
		switch inProperties := at >= offset && at < offset+length+5; {
		case at < offset && err != nil:
			t.Errorf("byte %d changed, before the properties at %d: got error %v, want none", at, offset, err)
		case inProperties && err == nil:
			t.Errorf("byte %d changed, in the properties at %d: got no error, want ErrTable", at, offset)
		case err != nil && !errors.Is(err, rocks.ErrTable):
			t.Errorf("byte %d: %v does not wrap ErrTable", at, err)
		}
		if err := rocks.CheckTable(bytes.NewReader(b[:at]), int64(at)); !errors.Is(err, rocks.ErrTable) {
			t.Errorf("cut to %d bytes: got error %v, want ErrTable", at, err)
		}
	}
}

// A damaged footer may name any length, and checkTable must not make room for it.
func TestLongMetaindexIsNotRead(t *testing.T) {
	tables, _ := filepath.Glob(filepath.Join(written(t), "*.sst"))
	intact := readFile(t, tables[0])
	const footerLength, length = 53, 8 << 20
	footer := bytes.Clone(intact[len(intact)-footerLength:])
	clear(footer[1:41])
	binary.PutUvarint(footer[2:], length) // of the metaindex, at offset 0
	file := &countingReader{ReaderAt: bytes.NewReader(append(make([]byte, 2*length), footer...))}
	if err := rocks.CheckTable(file, 2*length+footerLength); !errors.Is(err, rocks.ErrTable) {
		t.Errorf("got error %v, want ErrTable", err)
	}
	if file.read != footerLength {
		t.Errorf("%d bytes were read, want only the footer", file.read)
	}
}

type countingReader struct {
	io.ReaderAt
	read int
}

func (r *countingReader) ReadAt(b []byte, offset int64) (int, error) {
	r.read += len(b)
	return r.ReaderAt.ReadAt(b, offset)
}

// Invariant: CheckTable does not panic on any input, and every error that it returns wraps ErrTable.
func FuzzTable(f *testing.F) {
	f.Add(make([]byte, 53))
	f.Add([]byte("short"))
	f.Fuzz(func(t *testing.T, table []byte) {
		if err := rocks.CheckTable(bytes.NewReader(table), int64(len(table))); err != nil && !errors.Is(err, rocks.ErrTable) {
			t.Errorf("%x: got error %v, want ErrTable or none", table, err)
		}
	})
}

// The first block of a table is damaged while its store is open. No scan may take that for the end of the level.
func TestScansReportDamage(t *testing.T) {
	race.SkipSlow(t)
	const videos = 5000
	dir, reported := t.TempDir(), 0
	s, err := newShared(t, small).Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	var b state.WriteBatch
	var v window.Video
	v.Add(60, window.Count{Likes: 1})
	for i := range videos {
		b.Publish(fmt.Sprintf("%05d", i), &v, 60)
	}
	b.SetHead(statetest.HistoryHead(60))
	if err := errors.Join(s.Apply(&b), s.Close()); err != nil {
		t.Fatal(err)
	}
	o, table := rocks.DBOptions(grocksdb.NewLRUCache(1<<20), 1<<20)
	all := grocksdb.NewCompactRangeOptions()
	table.SetBlockSize(256)
	o.SetBlockBasedTableFactory(table)
	o.SetTargetFileSizeBase(4 << 10)
	all.SetBottommostLevelCompaction(grocksdb.KForce)
	db, err := grocksdb.OpenDb(o, dir)
	if err != nil {
		t.Fatal(err)
	}
	db.CompactRangeOpt(grocksdb.Range{}, all) // into many tables of one level
	db.Close()
	tables, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	for i, name := range tables {
		copied := t.TempDir()
		copyDir(t, dir, copied)
		s, err := newShared(t, small).Open(copied)
		if err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(filepath.Join(copied, filepath.Base(name)), os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		f.WriteString("damage")
		f.Close()
		check := func(what string, n int, err error) {
			if errors.Is(err, state.ErrDamaged) {
				reported++
			} else if err != nil || n != videos {
				t.Errorf("table %d of %d: got %d %s, %v", i, len(tables), n, what, err)
			}
		}
		list, err := s.List("", videos)
		check("videos", len(list), err)
		rows, n := s.Pane(60, ""), 0
		for rows.Next() {
			n++
		}
		check("rows", n, rows.Close())
		s.Close()
	}
	if reported < 2 {
		t.Errorf("damage was reported in %d of %d tables", reported, len(tables))
	}
}
