package importid

import (
	"encoding/hex"
	"testing"

	"distributed-counter/processor/window"
)

func unhex(text string) []byte {
	b, err := hex.DecodeString(text)
	if err != nil {
		panic(err)
	}
	return b
}

// oldToNew stands for the videos "old" and "new".
var oldToNew = [3]byte{0xf1, 0xdc, 0x9e}

// An id whose name has a release is from the topics that this release has written.
var recorded = []struct {
	name  string
	bytes []byte
	id    ID
}{
	{"82bfbe39: correction", unhex("2dc90a36dbb3db8f20896c2fff636f72"), ID{Kind: Correction, Opaque: [12]byte(unhex("2dc90a36dbb3db8f20896c2f"))}},
	{"82bfbe39: merge", unhex("f1dc9e00000100000000000002ff6d67"), ID{Kind: Merge, Videos: oldToNew, Serial: 1, Likes: 2}},
	{"7e253210: merge", unhex("f1dc9e00000200000000000002ff6d67"), ID{Kind: Merge, Videos: oldToNew, Serial: 2, Likes: 2}},
	{"7e253210: lock", unhex("f1dc9ea7936900000000000000ff6d67"), ID{Kind: Merge, Videos: oldToNew, Serial: 0xa79369}},
	{"7e253210: restored totals", unhex("8091b97c685198eaecda239f744076cc"), ID{Kind: Totals, Hash: [16]byte(unhex("8091b97c685198eaecda239f744076cc"))}},
	{"7e253210: restored fleet", unhex("6609e62801b5a78091b97c68ff746167"), ID{Kind: Fleet, Name: [6]byte(unhex("09e62801b5a7")), Source: [5]byte(unhex("8091b97c68"))}},
	{"62d1c265: first step of a journal", unhex("6a6e316b0000000000000000ff746167"), ID{Kind: Journal, State: 'k'}},
	{"62d1c265: later step of a journal", unhex("6a6e314b0000000000000003ff746167"), ID{Kind: Journal, State: 'K', Serial: 3}},
	{"negative merge", unhex("f1dc9e000102e0000000000000ff6d67"), ID{Kind: Merge, Videos: oldToNew, Serial: 258, Likes: -window.MaxImported}},
	{"shares", []byte("shares known\xfftag"), ID{Kind: SharesKnown}},
	{"journal", []byte("jn1k\x00\x00\x00\x00\x00\x00\x01\x02\xfftag"), ID{Kind: Journal, State: 'k', Serial: 258}},
	{"pairs", []byte("pfleet1hash1\xfftag"),
		ID{Kind: Pairs, Name: [6]byte([]byte("fleet1")), Source: [5]byte([]byte("hash1"))}},
	{"later tag", []byte("jn2 is newer\xfftag"), ID{Kind: UnknownTag, Opaque: [12]byte([]byte("jn2 is newer"))}},
	{"hash that begins like a tag", []byte("shares known, no"), ID{Kind: Totals, Hash: [16]byte([]byte("shares known, no"))}},
}

func TestRecordedIDs(t *testing.T) {
	for _, r := range recorded {
		if got := Parse(window.ImportID(r.bytes)); got != r.id {
			t.Errorf("%s: parsed as %+v, want %+v", r.name, got, r.id)
		}
		if got := r.id.Encode(); got != window.ImportID(r.bytes) {
			t.Errorf("%s: encoded as %x, want %x", r.name, got, r.bytes)
		}
	}
}

func FuzzID(f *testing.F) {
	for _, r := range recorded {
		f.Add(r.bytes)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		var id window.ImportID
		copy(id[:], b)
		if again := Parse(id).Encode(); again != id {
			t.Errorf("%x is parsed as %+v, and encoded as %x", id, Parse(id), again)
		}
	})
}
