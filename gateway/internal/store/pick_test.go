package store_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

func TestPickAgainstAMap(t *testing.T) {
	s, err := store.OpenOn(vfs.NewMem(), store.Config{Dir: "/gateway", MemoryBytes: 16 << 20})
	must(t, err)
	defer s.Close()
	rows := make(map[string]string)
	word := rapid.StringOfN(rapid.RuneFrom([]rune("abé")), 1, 3, -1)
	rapid.Check(t, func(t *rapid.T) {
		for _, key := range rapid.SliceOfN(word, 0, 4).Draw(t, "changed") {
			row := kv.Row{Key: []byte(key)}
			delete(rows, key)
			if rapid.Bool().Draw(t, "set") {
				rows[key] = word.Draw(t, "value")
				row.Value = []byte(rows[key])
			}
			if err := s.Write([]kv.Row{row}); err != nil {
				t.Fatal(err)
			}
		}
		var ids []likes.VideoID
		got, want := make(map[int]string), make(map[int]string)
		for i, id := range slices.Compact(slices.Sorted(slices.Values(rapid.SliceOf(word).Draw(t, "ids")))) {
			ids = append(ids, likes.VideoID(id))
			if value, is := rows["b"+id]; is {
				want[i] = value
			}
		}
		if err := s.Pick([]byte("b"), ids, func(i int, value []byte) { got[i] += string(value) }); err != nil || !maps.Equal(got, want) {
			t.Fatalf("got %v, %v, want %v", got, err, want)
		}
	})
}
