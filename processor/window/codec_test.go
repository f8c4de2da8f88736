package window_test

import (
	"bytes"
	"encoding/hex"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

var codecIdentity = window.Identity{
	Group: "distirbuted-video-clicks-counter", Pane: time.Minute,
	From: window.TopicID{0xf0, 1, 2}, To: window.TopicID{0x70, 3, 4},
}

func exampleVideo() window.Video {
	var v window.Video
	v.Add(-7, window.Count{Likes: 1000})
	v.Add(2, window.Count{Likes: 300, Late: 5})
	v.Add(2, window.Count{Likes: 1, Late: 1})
	v.Add(4, window.Count{Likes: 2, Unlikes: 7})
	v.Add(6, window.Count{Unlikes: 1})
	return v
}

func examplePosition() window.Position {
	return window.Position{
		Identity: codecIdentity, Published: 29_879_884, Cursor: "cat", Replay: 1 << 40, Running: window.TopicID{0x11, 5, 6},
		At: window.Progress{Frontier: 29_879_883, Ingestion: []window.IngestionProgress{
			{Known: true, Watermark: 1_792_793_040_000, Next: 77, Origin: window.Origin{Topic: codecIdentity.From, Base: -5, Epoch: 3}},
			{}, {Known: true, Watermark: -5000, Origin: window.Origin{Epoch: window.NoEpoch}},
		}},
	}
}

func exampleBatches(t *testing.T) [][]byte {
	pos := window.IngestionPosition{Identity: codecIdentity, Next: 1000, Epoch: 7, Base: 300, Known: true}
	s := window.NewCombiner(window.CombinerConfig{IngestionPartition: 1, RepartitionPartitions: 1, Grace: 5 * time.Second}, pos)
	for _, l := range []like{{60_000, "cat", 1}, {59_999, "dog", 300}, {60_001, "cat", 1}, {60_001, "cat", -1}, {60_002, "dog", -2}, {-1, "é", 1}} {
		if err := s.AddLikes(s.Next(), l.at, []byte(l.id), &likes.Headers{Count: l.n}); err != nil {
			t.Fatal(err)
		}
	}
	return s.Flush(3).Batches[0]
}

// exampleKinds returns a batch with likes of all kinds, which closes their panes.
func exampleKinds(t testing.TB) []byte {
	identity := codecIdentity
	identity.To = identity.From
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: identity})
	for i, kind := range []likes.Kind{likes.Other, likes.Clicked, likes.Imported, likes.Moved} {
		for _, l := range []like{{1, "cat", 1 << i}, {int64(i) * 40_000, "dog", 1 << i}} {
			if err := s.AddLikes(s.Next(), l.at, []byte(l.id), &likes.Headers{Count: l.n, Kind: kind}); err != nil {
				t.Fatal(err)
			}
		}
	}
	s.AdvanceWatermark(180_000)
	return s.Flush(1).Batches[0][0]
}

// exampleShares returns the videos of exampleKinds. The last pane of the second has no count.
func exampleShares(t testing.TB) (cat, dog window.Video) {
	c := window.NewCounter(window.Position{Identity: codecIdentity, Published: never, At: window.Progress{Frontier: never}})
	if _, err := c.Fold(0, exampleKinds(t)); err != nil {
		t.Fatal(err)
	}
	chunk, err := c.Plan(emptyTable{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	cat, dog = chunk.Panes[0].Values[0].Video, chunk.Panes[2].Values[0].Video
	if cat.Total() != 7 || cat.Share != 14 || dog.Total() != 7 || dog.Share != 14 || dog.Newest != 0 || dog.Last() != 2 || dog.PublishedTotal(0) != 3 {
		t.Fatalf("cat is %+v and dog is %+v, want totals of 7 and shares of 14", cat, dog)
	}
	return cat, dog
}

// emptyTable has no videos.
type emptyTable struct{}

func (emptyTable) Videos(_ []string, videos []window.Video) error { clear(videos); return nil }
func (emptyTable) Pane(likes.Pane, string) window.Rows            { return emptyTable{} }
func (emptyTable) Next() bool                                     { return false }
func (emptyTable) Row() window.Row                                { return window.Row{} }
func (emptyTable) Close() error                                   { return nil }

// golden is the encoding of a value, and the file in testdata that has its bytes.
type golden struct {
	file string
	got  []byte
}

func goldens(t *testing.T) []golden {
	video, pos := exampleVideo(), examplePosition()
	written := pos
	written.Written[0], written.Written[2] = window.LastFinal{Pane: 29_879_886, Video: "dog"}, window.LastFinal{Pane: 29_879_879, Video: "ant"}
	first := window.Position{Identity: codecIdentity, Published: never, At: window.Progress{Frontier: never}}
	ingestion := window.IngestionPosition{Identity: codecIdentity, Next: 1000, Epoch: 7, Base: 300, Known: true, Watermark: -1}
	taken := ingestion
	taken.First = 400
	silent := window.IngestionPosition{Identity: codecIdentity, Epoch: window.NoEpoch}
	id := window.ImportID{2, 4, 6}
	imported, only := video, window.Video{}
	imported.Import(window.ImportID{8}, 1_000_804)
	imported.Add(7, window.Count{Likes: 1})
	imported.Import(id, -4)
	only.Import(id, window.MaxImported)
	receipt := window.Receipt{Import: id, Partitions: 1, Through: "dog"}
	importing := pos
	importing.Imports = pos.Imports.With(receipt, window.Receipt{Import: id, Through: "owl"},
		window.Receipt{Import: id, Partitions: 3, Partition: 2, Through: window.AllVideos})
	parcel := window.Parcel{Receipt: receipt, After: "ant", Totals: []window.ImportedTotal{{ID: "cat", Total: 1_000_804}, {ID: "dog", Total: -4}}}
	shared, quiet := exampleShares(t)
	correction := window.Parcel{
		Import: window.Corrects.ID([12]byte{9}), Partitions: 1, Through: "dog", Base: 7,
		Totals: []window.ImportedTotal{{ID: "cat", Total: -2, Share: -2}, {ID: "dog", Share: 3}},
	}
	return []golden{
		{"video-share", shared.Append(nil)},
		{"video-share-quiet", quiet.Append(nil)},
		{"parcel-correction", correction.Append(nil)},
		{"batch-kinds", exampleKinds(t)},
		{"video-imported", imported.Append(nil)},
		{"video-only-imported", only.Append(nil)},
		{"position-imports", importing.Append(nil)},
		{"parcel", parcel.Append(nil)},
		{"batch", exampleBatches(t)[0]},
		{"video", video.Append(nil)},
		{"position", pos.Append(nil)},
		{"position-first", first.Append(nil)},
		{"position-written", written.Append(nil)},
		{"ingestion-position", ingestion.Append(nil)},
		{"ingestion-position-taken-over", taken.Append(nil)},
		{"ingestion-position-silent", silent.Append(nil)},
	}
}

// Bytes on disk and in topics outlive the program that wrote them: a changed
// format needs a new version number. This test fails if a format changes.
func TestGoldenBytes(t *testing.T) {
	for _, tt := range goldens(t) {
		t.Run(tt.file, func(t *testing.T) {
			path := filepath.Join("testdata", tt.file+".hex")
			if *rewrite {
				if err := os.WriteFile(path, []byte(hex.Dump(tt.got)), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if got := hex.Dump(tt.got); got != string(want) {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}

// A commit that is larger than a batch is split. Only the last batch carries the watermark, so the frontier does not
// move until all deltas of the commit are folded.
func TestLargeCommitIsSplit(t *testing.T) {
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: codecIdentity})
	identity := codecIdentity
	identity.From = identity.To // the repartition topic
	c := window.NewCounter(window.Position{Identity: identity, Published: never, At: window.Progress{Frontier: never}})
	const videos = 12_000
	id := bytes.Repeat([]byte("x"), likes.MaxVideoID)
	for n := range int64(videos) {
		copy(id, time.UnixMilli(n).UTC().Format("15:04:05.000"))
		if err := s.Add(n, n%2*60_000, id); err != nil {
			t.Fatal(err)
		}
	}
	batches := s.Flush(1).Batches[0]
	if len(batches) < 3 {
		t.Fatalf("%d batches, want at least 3", len(batches))
	}
	sum := uint64(0)
	for i, value := range batches {
		b, err := window.ParseBatch(value)
		if last := i == len(batches)-1; err != nil || b.Last != last || !last && b.Watermark != 0 || b.From != 0 || b.To != videos {
			t.Errorf("batch %d of %d: got %+v, %v; want offsets 0 to %d, and a watermark only in the last batch",
				i, len(batches), b, err, videos)
		}
		if most := window.MaxBatch + 256; len(value) > most {
			t.Errorf("batch %d has %d bytes, want %d at most", i, len(value), most)
		}
		if c.Frontier() != never {
			t.Errorf("batch %d: the frontier has moved already", i)
		}
		folded, err := c.Fold(int64(i), value)
		if err != nil {
			t.Fatal(err)
		}
		sum += folded.Likes
	}
	if sum != videos || c.Frontier() != 1 {
		t.Errorf("folded %d likes, frontier %d; want %d, 1", sum, c.Frontier(), videos)
	}
}

// Sums are bounded: a combiner reports when it has to be flushed.
func TestCombinerIsFullInTime(t *testing.T) {
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 3}, window.IngestionPosition{Identity: codecIdentity})
	for n := range int64(window.MaxSumPanes) {
		if s.Full() {
			t.Fatalf("the combiner is already full with only %d panes", n)
		}
		if err := s.Add(n, n*60_000, []byte("cat")); err != nil {
			t.Fatal(err)
		}
	}
	if !s.Full() || !s.Dirty() {
		t.Errorf("full %v, dirty %v; want both", s.Full(), s.Dirty())
	}
	if s.Flush(1); s.Full() || s.Dirty() {
		t.Errorf("after a flush: full %v, dirty %v; want neither", s.Full(), s.Dirty())
	}
}

// Whatever the input, a parser neither panics nor uses much more memory than
// the input takes. If a parser accepts a value, then encoding the value
// with Append and parsing it again gives an equal value. A batch has no
// Append, so its test checks that an accepted batch can be folded.

func FuzzParseBatch(f *testing.F) {
	f.Add([]byte("\x01\x01\xe8\x07\x00\x01\x05\x09\x00" + "\x00\x03cat\x04\x00"))
	f.Add([]byte("\x02\x010123456789abcdef\xe8\x07\x00\x01\x00\x02\x00" + "0123456789abcdef\x00\x01" + "\x00\x03cat\x04\x03dog\x06\x01\x00"))
	f.Add([]byte("\x02\x000123456789abcdef\xe8\x07\x00\x01\x00\xff\xff\xff\xff\x0f\x02\x03cat\xfc\x01\x00\x04\x01a\x02\x01\x00"))
	f.Add(exampleKinds(f))
	f.Fuzz(func(t *testing.T, value []byte) {
		b, err := window.ParseBatch(value)
		if err != nil {
			return
		}
		sum, unlikes := uint64(0), uint64(0)
		var inWindows window.Count
		for d := range b.Deltas() {
			if len(d.ID) == 0 || len(d.ID) > likes.MaxVideoID || d.Count == (window.Count{}) || d.Late > 0 {
				t.Errorf("got the delta %+v, want an id of 1 to %d bytes, and likes or unlikes, none of them late", d, likes.MaxVideoID)
			}
			sum += d.Likes
			unlikes += d.Unlikes
			if d.Kind.InWindows() {
				inWindows = plus(inWindows, d.Count)
			}
		}
		if (sum+unlikes)/likes.MaxCount > uint64(b.To-b.From) || b.IngestionPartition >= b.IngestionPartitions || b.IngestionPartitions > window.MaxIngestionPartitions || b.Pane <= 0 {
			t.Errorf("ParseBatch accepted %d likes and %d unlikes in %+v; want an error for a number out of range",
				sum, unlikes, b)
		}
		// A counter folds only the batch that continues its chain.
		at := window.Progress{Frontier: never, Ingestion: make([]window.IngestionProgress, b.IngestionPartitions)}
		at.Ingestion[b.IngestionPartition].Next = b.From
		identity := window.Identity{Pane: b.Pane, From: b.Topic}
		c := window.NewCounter(window.Position{Identity: identity, Published: never, At: at})
		sum, unlikes = inWindows.Likes, inWindows.Unlikes
		if folded, err := c.Fold(0, value); err != nil || folded.Likes != sum || folded.Unlikes != unlikes {
			t.Errorf("folded %+v, %v; want %d likes, %d unlikes", folded, err, sum, unlikes)
		}
	})
}

func FuzzParseVideo(f *testing.F) {
	v := exampleVideo()
	f.Add(v.Append(nil))
	v.Import(window.ImportID{1}, 5)
	f.Add(v.Append(nil))
	shared, quiet := exampleShares(f)
	f.Add(shared.Append(nil))
	f.Add(quiet.Append(nil))
	f.Fuzz(func(t *testing.T, value []byte) {
		v, err := window.ParseVideo(value)
		if err != nil {
			return
		}
		if back, err := window.ParseVideo(v.Append(nil)); err != nil || !reflect.DeepEqual(&back, &v) {
			t.Errorf("%+v comes back as %+v, %v", v, back, err)
		}
	})
}

func FuzzParsePosition(f *testing.F) {
	pos := examplePosition()
	f.Add(pos.Append(nil))
	pos.Written[1] = window.LastFinal{Pane: 29_879_889, Video: "cat"}
	f.Add(pos.Append(nil))
	pos.Imports = pos.Imports.With(window.Receipt{Partitions: 2, Through: "cat"})
	f.Add(pos.Append(nil))
	f.Fuzz(func(t *testing.T, value []byte) {
		pos, err := window.ParsePosition(value)
		if err != nil {
			return
		}
		if len(pos.At.Ingestion) > len(value) {
			t.Errorf("parsed %d ingestion partitions from only %d bytes", len(pos.At.Ingestion), len(value))
		}
		back, err := window.ParsePosition(pos.Append(nil))
		if err != nil || !slices.Equal(back.At.Ingestion, pos.At.Ingestion) || !bytes.Equal(back.Append(nil), pos.Append(nil)) {
			t.Errorf("%+v comes back as %+v, %v", pos, back, err)
		}
	})
}

func FuzzParseIngestionPosition(f *testing.F) {
	f.Add([]byte("\x02\x01g\xe8\x07" + strings.Repeat("\x00", 32) + "\x05\x02\x08\x00\x01\x09"))
	f.Fuzz(func(t *testing.T, value []byte) {
		pos, err := window.ParseIngestionPosition(value)
		if err != nil {
			return
		}
		if back, err := window.ParseIngestionPosition(pos.Append(nil)); err != nil || back != pos {
			t.Errorf("%+v comes back as %+v, %v", pos, back, err)
		}
	})
}
