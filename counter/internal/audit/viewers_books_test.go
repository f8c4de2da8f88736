package audit

import (
	"strconv"
	"testing"
)

// Amounts add up, although the books hold only some accounts in memory, and sort in a file.
func TestBooksOfManyVideos(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	const videos = heldAccounts + 10
	var b books
	b.sorter.Memory = 1 << 20
	defer b.close()
	for range 2 {
		for i := range videos {
			a := b.of(strconv.Itoa(i))
			a.Pairs++
			a.Ahead -= int64(i)
		}
	}
	seen := 0
	err := b.each(func(video string, a *account) error {
		i, _ := strconv.ParseInt(video, 10, 64)
		if seen++; *a != (account{Pairs: 2, Ahead: -2 * i}) {
			t.Fatalf("video %s has %+v", video, *a)
		}
		return nil
	})
	if err != nil || seen != videos {
		t.Errorf("%d videos, %v; want %d", seen, err, videos)
	}
}

// Only an erasure or an import after the cut keeps a video from being compared.
func TestChangesAfterTheCut(t *testing.T) {
	published := func(likes byte) []byte { return []byte{2, likes << 2, 0, 0, 0} }
	imported := []byte("\x03\x02" + "12345678")
	for name, tc := range map[string]struct {
		after   []byte
		changed bool
	}{
		"more likes": {published(6), false}, "a tombstone": {nil, true}, "fewer likes": {published(1), true},
		"an import": {append(imported, published(5)[1:]...), true},
	} {
		var b books
		b.publish(atCut, []byte("cat"), published(4))
		b.publish(atCut, []byte("cat"), published(5))
		b.publish(afterCut, []byte("cat"), tc.after)
		var got account
		err := b.each(func(_ string, a *account) error { got = *a; return nil })
		if want := (account{Counted: votes{Likes: 5}, changed: tc.changed}); err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, want)
		}
	}
}

func TestWhatExplainsADifference(t *testing.T) {
	for name, tc := range map[string]struct {
		account
		partial, pairsImported bool
		least, most            int64
	}{
		"all records are there":      {account: account{Counted: votes{9, 2}, Sums: votes{5, 1}}},
		"other videos' have expired": {account: account{Counted: votes{9, 2}, Sums: votes{5, 1}, Anonymous: votes{4, 1}}, partial: true},
		"some have expired":          {account{Counted: votes{9, 2}, Sums: votes{5, 1}}, true, false, -1, 4},
		"an imported total":          {account{imported: 8}, false, false, 0, 8},
		"likes that may be repeats":  {account{Anonymous: votes{3, 0}, Unsure: votes{2, 0}}, false, false, -2, 0},
		"pairs for anonymous likes":  {account{Anonymous: votes{3, 0}}, false, true, -3, 0},
	} {
		if least, most := tc.explained(tc.partial, tc.pairsImported); least != tc.least || most != tc.most {
			t.Errorf("%s: from %d to %d, want from %d to %d", name, least, most, tc.least, tc.most)
		}
	}
}
