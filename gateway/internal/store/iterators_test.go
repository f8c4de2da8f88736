package store_test

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"testing"

	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
)

// The rows equal those of a map, however and in whatever order they are read, and whatever has come between.
func TestRowsAreCurrent(t *testing.T) {
	s, err := store.Open(store.Config{Dir: t.TempDir(), MemoryBytes: 4 << 20})
	must(t, err)
	rng := rand.New(rand.NewPCG(1, 1))
	anyKey := func() []byte { // some begin with others
		return []byte{kv.HistoryKey + byte(rng.IntN(2)), byte(rng.IntN(2)), byte(rng.IntN(20)), byte(rng.IntN(3))}[:1+rng.IntN(4)]
	}
	want := make(map[string][]byte)
	for step := range 20_000 {
		key := anyKey()
		switch n := rng.IntN(1000); {
		case n == 0:
			must(t, s.Flush())
		case n < 4:
			must(t, s.Clear(key, kv.EndOfPrefix(key)))
			maps.DeleteFunc(want, func(k string, _ []byte) bool { return bytes.HasPrefix([]byte(k), key) })
		case n < 100:
			value := [][]byte{nil, {}, {byte(step)}}[n%3]
			must(t, s.Write([]kv.Row{{Key: key, Value: value}}))
			want[string(key)] = value
		}
		got, err := []func([]byte) ([]byte, error){s.Get, s.GetNext}[rng.IntN(2)](key)
		if value := want[string(key)]; err != nil || !bytes.Equal(got, value) || (got == nil) != (value == nil) {
			t.Fatalf("step %d: %v has %#v, %v, want %#v", step, key, got, err, value)
		}
	}
	must(t, s.Close())
}
