package state_test

import (
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/processor/state"
)

// A sorted batch has the last change of each key, in the order of the keys. The keys in this test differ
// before, at and after their sixteenth byte, and some differ only in trailing zeros.
func TestSortBatch(t *testing.T) {
	const remove, put, removeRange = 0x0, 0x1, 0xf
	key := rapid.Custom(func(t *rapid.T) string {
		return strings.Repeat("v", rapid.SampledFrom([]int{1, 7, 15, 16}).Draw(t, "prefix")) +
			rapid.StringOfN(rapid.RuneFrom([]rune{0, 'a'}), 0, 2, -1).Draw(t, "suffix")
	})
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.SliceOfN(key, 0, 40).Draw(t, "keys")
		rep := binary.LittleEndian.AppendUint32(make([]byte, 8), uint32(len(keys)))
		last := make(map[string]state.Text)
		for i, k := range keys {
			last[k] = state.Text{Kind: put, Key: k, Value: strconv.Itoa(i)}
			if rapid.Bool().Draw(t, "delete") {
				last[k] = state.Text{Kind: remove, Key: k}
			}
			rep = state.AppendChange(rep, last[k])
		}
		want := slices.SortedFunc(maps.Values(last), func(a, b state.Text) int { return strings.Compare(a.Key, b.Key) })
		if got, ok := state.SortedTexts(rep); !ok || !slices.Equal(got, want) {
			t.Errorf("got %q, %v, want %q", got, ok, want)
		}
		if _, ok := state.SortedTexts(state.AppendChange(rep, state.Text{Kind: removeRange, Key: "a", Value: "b"})); ok {
			t.Error("a batch that deletes a range was sorted")
		}
	})
}
