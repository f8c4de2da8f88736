//go:build cgo

package pairrocks

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
)

func must(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openDir(t testing.TB, path string, kind state.Kind, c pairstore.Config) pairstore.Stores {
	dir, err := state.OpenDir(path, state.Config{Kind: kind, RocksDB: rocks.InFolder})
	must(t, err)
	t.Cleanup(func() { must(t, dir.Close()) })
	return pairstore.Open(dir, InFolder, c)
}

func open(t rapid.TB, stores pairstore.Stores, partition int32) pairstore.Store {
	t.Helper()
	s, err := stores.Open(partition)
	must(t, err)
	return s
}

// eachKind runs a test in memory and in RocksDB.
func eachKind(t *testing.T, test func(*testing.T, pairstore.Stores)) {
	for _, kind := range []state.Kind{state.InMemory, state.InRocksDB} {
		t.Run(string(kind), func(t *testing.T) { test(t, openDir(t, t.TempDir(), kind, pairstore.Config{})) })
	}
}

const (
	someUUID = "0a1b2c3d-4e5f-6071-8293-a4b5c6d7e8f9"
	other    = "ffffffff-ffff-ffff-ffff-ffffffffffff"
)

// ids are easily mistaken for each other.
var ids = []string{
	"a", "ab", "b", "é", strings.Repeat("x", 64), strings.Repeat("x", 200), "0123456789abcdef",
	strings.Repeat("x", 125), strings.Repeat("x", 128), strings.Repeat("x", 254), strings.Repeat("x", 255),
	someUUID, other, strings.ToUpper(someUUID), someUUID[:35], someUUID + "0", someUUID[:35] + "g", strings.Replace(someUUID, "-", "_", 1),
	"\x0a\x1b\x2c\x3d\x4e\x5f\x60\x71\x82\x93\xa4\xb5\xc6\xd7\xe8\xf9",
}

var anyRow = rapid.Custom(func(t *rapid.T) pairs.Row {
	r := pairs.Row{Viewer: rapid.SampledFrom(ids).Draw(t, "viewer")}
	if rapid.IntRange(0, 3).Draw(t, "pair") > 0 {
		r.Video = rapid.SampledFrom(ids).Draw(t, "video")
	}
	if r.Exists = rapid.IntRange(0, 2).Draw(t, "exists") > 0; r.Exists {
		if r.At = rapid.Int64().Draw(t, "at"); r.IsTally() {
			r.Pairs, r.Used = rapid.Int32().Draw(t, "pairs"), rapid.Int32().Draw(t, "used")
		}
	}
	return r
})

// oracle has the rows that exist, by their names.
type oracle map[pairs.Row]pairs.Row

func name(r pairs.Row) pairs.Row { return pairs.Row{Viewer: r.Viewer, Video: r.Video} }

func (o oracle) apply(rows []pairs.Row) {
	for _, r := range rows {
		if delete(o, name(r)); r.Exists {
			o[name(r)] = r
		}
	}
}

// same checks that got has exactly those pairs that match.
func (o oracle) same(t rapid.TB, got []pairs.Row, match func(pairs.Row) bool) {
	t.Helper()
	want, have := maps.Clone(o), oracle{}
	maps.DeleteFunc(want, func(r, _ pairs.Row) bool { return r.IsTally() || !match(r) })
	if have.apply(got); len(got) != len(want) || !maps.Equal(have, want) {
		t.Fatalf("got %v, want %v", got, slices.Collect(maps.Values(want)))
	}
}

func TestStoreAgreesWithAMap(t *testing.T) {
	eachKind(t, func(t *testing.T, stores pairstore.Stores) {
		// Opening waits for the disk, so all cases share a store, and only a few reopen it.
		s, cases := open(t, stores, 0), 0
		defer func() { must(t, s.Close()) }()
		o, head := oracle{}, pairstore.Head{}
		apply := func(t rapid.TB, rows []pairs.Row) {
			must(t, s.Apply(rows, head))
			o.apply(rows)
		}
		rapid.Check(t, func(t *rapid.T) {
			var all []pairs.Row
			apply(t, slices.AppendSeq(all, maps.Keys(o)))
			batches := rapid.SliceOfN(rapid.SliceOfN(anyRow, 0, 60), 1, 4).Draw(t, "batches")
			head = pairstore.Head{
				Topic: [16]byte{15: rapid.Byte().Draw(t, "topic")}, Next: rapid.Int64().Draw(t, "next"),
				Epoch: rapid.Int32().Draw(t, "epoch"), Current: rapid.Int64().Draw(t, "current"),
				Position: rapid.SampledFrom([][]byte{nil, []byte("{}")}).Draw(t, "position"),
			}
			for _, rows := range batches {
				apply(t, rows)
			}
			if cases++; cases%10 == 0 {
				must(t, s.Close())
				s = open(t, stores, 0)
			}
			if got := s.Head(); !reflect.DeepEqual(got, head) {
				t.Fatalf("head %+v, want %+v", got, head)
			}
			checkReads(t, s, o, slices.Concat(batches...))

			// A purge deletes what it finds between two steps.
			videos, n := rapid.SliceOf(rapid.SampledFrom(ids)).Draw(t, "videos"), rapid.IntRange(1, 30).Draw(t, "n")
			before := maps.Clone(o)
			for cursor, first := []byte(nil), true; first || cursor != nil; first = false {
				found, next, err := s.Scan(cursor, n, videos)
				must(t, err)
				if len(found) > n {
					t.Fatalf("%d pairs among %d rows", len(found), n)
				}
				all, cursor = append(all, found...), next
				for _, r := range found {
					apply(t, []pairs.Row{name(r)})
				}
			}
			before.same(t, all, func(r pairs.Row) bool { return slices.Contains(videos, r.Video) })
		})
	})
}

func likesOf(s pairstore.Store, viewer, after string) (all []pairs.Row, err error) {
	err = s.Likes(viewer, after, func(r pairs.Row) bool {
		all = append(all, r)
		return true
	})
	return all, err
}

// checkOrder checks the order of a viewer's likes, on which the steps of an erasure rely.
func checkOrder(t rapid.TB, s pairstore.Store, viewer string, all []pairs.Row) {
	t.Helper()
	tooLong := func(r pairs.Row) bool { return len(r.Video) > likes.MaxVideoID }
	all = slices.DeleteFunc(slices.Clone(all), tooLong)
	if !slices.IsSortedFunc(all, func(a, b pairs.Row) int { return pairs.CompareVideos(a.Video, b.Video) }) {
		t.Fatalf("the likes are out of order: %v", all)
	}
	for i, r := range all {
		rest, err := likesOf(s, viewer, r.Video)
		if must(t, err); !slices.Equal(slices.DeleteFunc(rest, tooLong), all[i+1:]) {
			t.Fatalf("after %q come %v, want %v", r.Video, rest, all[i+1:])
		}
	}
	seen := 0
	must(t, s.Likes(viewer, "", func(pairs.Row) bool { seen++; return false }))
	if seen > 1 {
		t.Fatalf("%d likes came, although one was enough", seen)
	}
}

func checkReads(t rapid.TB, s pairstore.Store, o oracle, asked []pairs.Row) {
	got := slices.Clone(asked) // with values, which Lookup must replace
	must(t, s.Lookup(got))
	for i, r := range asked {
		want, ok := o[name(r)]
		if !ok {
			want = name(r)
		}
		if got[i] != want {
			t.Fatalf("looked up %+v, want %+v", got[i], want)
		}
	}
	for _, viewer := range ids {
		likes, err := likesOf(s, viewer, "")
		must(t, err)
		o.same(t, likes, func(r pairs.Row) bool { return r.Viewer == viewer })
		checkOrder(t, s, viewer, likes)
		if most := s.MostPairs(viewer); most < len(likes) {
			t.Fatalf("%q has %d pairs, but at most %d", viewer, len(likes), most)
		}
	}
}

func TestStoreLastsUntilItIsDestroyed(t *testing.T) {
	eachKind(t, func(t *testing.T, stores pairstore.Stores) {
		partitions := func(want ...int32) {
			t.Helper()
			if got, err := stores.Partitions(); err != nil || !slices.Equal(got, want) {
				t.Fatalf("partitions %v, %v; want %v", got, err, want)
			}
		}
		partitions()
		must(t, stores.Destroy(10))
		s := open(t, stores, 10)
		must(t, s.Apply([]pairs.Row{{Viewer: "ann", Video: "cat", Exists: true}}, pairstore.Head{Next: 1}))
		must(t, open(t, stores, 2).Close())
		partitions(2, 10)
		if _, err := stores.Open(10); !errors.Is(err, state.ErrLocked) {
			t.Errorf("second Open: %v", err)
		}
		if err := stores.Destroy(10); !errors.Is(err, state.ErrLocked) {
			t.Errorf("Destroy of an open store: %v", err)
		}
		must(t, s.Close())

		again := open(t, stores, 10)
		_, errLikes := likesOf(s, "ann", "")
		_, _, errScan := s.Scan(nil, 1, nil)
		for i, err := range []error{s.Lookup(nil), errLikes, errScan, s.Apply(nil, pairstore.Head{}), s.Close()} {
			if !errors.Is(err, state.ErrClosed) {
				t.Errorf("call %d after Close: %v", i, err)
			}
		}
		must(t, again.Close())
		must(t, stores.Destroy(10))
		partitions(2)
		s = open(t, stores, 10)
		if likes, err := likesOf(s, "ann", ""); err != nil || len(likes) > 0 || !reflect.DeepEqual(s.Head(), pairstore.Head{}) {
			t.Errorf("a destroyed store has %v, %+v, %v", likes, s.Head(), err)
		}
		must(t, s.Close())
	})
}

// generation returns a batch that gives the time at to 20 pairs of one viewer.
func generation(viewer string, at int64) (rows []pairs.Row) {
	for i := range 20 {
		rows = append(rows, pairs.Row{Viewer: viewer, Video: fmt.Sprint("video-", i), Exists: true, At: at})
	}
	return rows
}

func TestReadsSeeWholeBatchesUntilClose(t *testing.T) {
	eachKind(t, func(t *testing.T, stores pairstore.Stores) {
		s := open(t, stores, 0)
		must(t, s.Apply(generation("ann", 0), pairstore.Head{}))
		var began, readers sync.WaitGroup
		for _, read := range []func() ([]pairs.Row, error){
			func() ([]pairs.Row, error) { return likesOf(s, "ann", "") },
			func() ([]pairs.Row, error) { rows := generation("ann", -1); return rows, s.Lookup(rows) },
		} {
			began.Add(1)
			readers.Go(func() {
				for began.Done(); ; {
					least := s.Head().Next
					rows, err := read()
					if errors.Is(err, state.ErrClosed) {
						return
					}
					if err != nil || len(rows) != 20 || rows[0].At < least ||
						slices.ContainsFunc(rows, func(r pairs.Row) bool { return r.At != rows[0].At }) {
						t.Errorf("after batch %d: %v, %v", least, rows, err)
						return
					}
				}
			})
		}
		began.Wait()
		for at := range int64(300) {
			must(t, s.Apply(generation("ann", at), pairstore.Head{Next: at}))
		}
		must(t, s.Close())
		readers.Wait()
	})
}
