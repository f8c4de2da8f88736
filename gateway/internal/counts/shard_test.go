package counts

import (
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/likes"
)

// A shard holds what a map would, even if the hashes are few and searches wrap around.
func TestShardAgainstMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s shard
		s.reset()
		want := make(map[likes.VideoID]*values)
		hashes := rapid.SliceOfN(rapid.Uint64Range(0, 40), 20, 20).Draw(t, "hashes")
		video := func(n int) (uint64, likes.VideoID) { return hashes[n] * shards, likes.VideoID(strconv.Itoa(n)) }
		number := rapid.IntRange(0, len(hashes)-1)
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				hash, id := video(number.Draw(t, "video"))
				want[id] = &values{id: id}
				s.put(hash, want[id])
			},
			"remove": func(t *rapid.T) {
				hash, id := video(number.Draw(t, "video"))
				delete(want, id)
				s.remove(hash, id)
			},
			"": func(t *rapid.T) {
				for n := range hashes {
					if hash, id := video(n); s.find(hash, id) != want[id] || s.used != len(want) {
						t.Fatalf("video %s is %v among %d, want %v among %d", id, s.find(hash, id), s.used, want[id], len(want))
					}
				}
			},
		})
	})
}
