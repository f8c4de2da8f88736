package export

import (
	"bytes"
	"context"
	"encoding/hex"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// inMemory is a sorter without a file.
type inMemory [][2][]byte

func (m *inMemory) Add(key, value []byte) error {
	*m = append(*m, [2][]byte{bytes.Clone(key), bytes.Clone(value)})
	return nil
}

func (m *inMemory) Each(see func(key, value []byte) error) error {
	slices.SortStableFunc(*m, func(a, b [2][]byte) int { return bytes.Compare(a[0], b[0]) })
	for _, r := range *m {
		if err := see(r[0], r[1]); err != nil {
			return err
		}
	}
	return nil
}

var (
	changelogID   = window.TopicID{1}
	transactional = kgo.NewRecordAttrs(kgo.RecordAttrsOpts{Transactional: true})
)

func position(published likes.Pane, change ...func(*window.Position)) *kgo.Record {
	pos := window.Position{Group: "g", Pane: time.Minute, To: changelogID, Published: published}
	for _, c := range change {
		c(&pos)
	}
	return &kgo.Record{Key: []byte(window.PositionKey), Value: pos.Append(nil), Attrs: transactional}
}

func video(id string, pane likes.Pane, n uint64) *kgo.Record {
	var v window.Video
	v.Add(pane, window.Count{Likes: n})
	return &kgo.Record{Key: []byte(id), Value: v.Append(nil)}
}

func totalsOf(s *snapshot) (cut, map[string]int64, error) {
	c, err := s.cut()
	if err != nil {
		return c, nil, err
	}
	got := map[string]int64{}
	if err := s.each(c, func(id []byte, total int64) error { got[string(id)] = total; return nil }); err != nil {
		panic("each failed after cut had succeeded: " + err.Error())
	}
	return c, got, nil
}

// fleet publishes into a changelog as processors and operators do, and keeps a plain list of what it has counted.
type fleet struct {
	t         *rapid.T
	logs      [][]*kgo.Record // by partition and offset; nil is a marker, or was compacted
	published []likes.Pane
	cursor    []string
	videos    map[string]window.Video
	history   []event

	rounds int          // how often the ranges were listed
	listed []likes.Pane // what was published at the last listing
}

// event is a count, or an erasure of all earlier counts.
type event struct {
	id     string
	offset int
	pane   likes.Pane
	net    int64
	erase  bool
}

var ids = []string{"a", "b", "c", "d", "e", "f"}

func (f *fleet) owner(id string) int { return likes.Partition([]byte(id), len(f.logs)) }

func (f *fleet) write(p int, rec *kgo.Record) {
	if rec != nil {
		rec.Partition, rec.Offset = int32(p), int64(len(f.logs[p]))
	}
	f.logs[p] = append(f.logs[p], rec)
}

func (f *fleet) publish(p int) {
	pane, last := f.published[p], rapid.SampledFrom([]string{"b", "d", "z", "z"}).Draw(f.t, "last")
	last = max(last, f.cursor[p])
	for _, id := range ids {
		if f.owner(id) != p || id <= f.cursor[p] || id > last {
			continue
		}
		c := window.Count{Likes: rapid.Uint64Range(0, 3).Draw(f.t, "likes"), Unlikes: rapid.Uint64Range(0, 1).Draw(f.t, "unlikes")}
		if v := f.videos[id]; c != (window.Count{}) {
			v.Add(pane, c)
			f.videos[id] = v
			f.history = append(f.history, event{id: id, offset: len(f.logs[p]), pane: pane, net: c.Net()})
			f.write(p, &kgo.Record{Key: []byte(id), Value: v.Append(nil)})
		}
	}
	if f.cursor[p] = last; last == "z" {
		f.cursor[p] = ""
		f.published[p] += rapid.SampledFrom([]likes.Pane{1, 1, 1, 1, 2, 8}).Draw(f.t, "panes")
	}
	f.write(p, position(f.published[p], func(pos *window.Position) { pos.Cursor = f.cursor[p] }))
	f.write(p, nil)
}

func (f *fleet) erase(id string) {
	p := f.owner(id)
	delete(f.videos, id)
	f.history = append(f.history, event{id: id, offset: len(f.logs[p]), erase: true})
	f.write(p, schema.Tombstone(id, f.published[p].Start(time.Minute)))
	f.write(p, schema.ErasedMarker())
	f.write(p, nil)
}

func (f *fleet) compact(p int) {
	newer := map[string]bool{}
	for i, rec := range slices.Backward(f.logs[p]) {
		if rec != nil {
			if newer[string(rec.Key)] {
				f.logs[p][i] = nil
			}
			newer[string(rec.Key)] = true
		}
	}
}

func (f *fleet) act(most int) {
	for range rapid.IntRange(0, most).Draw(f.t, "steps") {
		switch p := rapid.IntRange(0, len(f.logs)-1).Draw(f.t, "partition"); rapid.IntRange(0, 9).Draw(f.t, "step") {
		case 0, 1, 2, 3:
			f.publish(p)
		case 4:
			f.erase(rapid.SampledFrom(ids).Draw(f.t, "erased"))
		case 5:
			f.write(p, nil) // an aborted record
		default:
			f.compact(p)
		}
	}
}

func (f *fleet) RangesCutShort(_ context.Context, topic string) (ranges []reader.Range, _ error) {
	f.rounds++
	f.listed = slices.Clone(f.published)
	for p, log := range f.logs {
		ranges = append(ranges, reader.Range{Topic: topic, Partition: int32(p), To: int64(len(log))})
	}
	return ranges, nil
}

// Read lets the fleet act during the first rounds.
func (f *fleet) Read(_ context.Context, r reader.Range, see func(*kgo.Record) error) error {
	for offset := r.From; offset < r.To; offset++ {
		if f.rounds <= 3 && offset%4 == 0 {
			f.act(3)
		}
		if rec := f.logs[r.Partition][offset]; rec != nil {
			if err := see(rec); err != nil {
				return err
			}
		}
	}
	return nil
}

// Whatever is published, erased and compacted during the reading, the totals are the sums of the panes before the cut.
func TestTotalsAreThoseOfOneInstant(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 3).Draw(t, "partitions")
		f := &fleet{t: t, logs: make([][]*kgo.Record, n), published: slices.Repeat([]likes.Pane{100}, n),
			cursor: make([]string, n), videos: map[string]window.Video{}}
		for p := range n {
			f.publish(p)
		}
		f.act(20)
		s := newSnapshot("changelog", changelogID, n, n, new(inMemory))
		ends := books.Bookmarks(n)
		if err := books.CatchUp(t.Context(), f, "changelog", ends, s.add); err != nil {
			t.Fatal(err)
		}
		published := f.listed
		c, got, err := totalsOf(s)
		if err != nil {
			if slices.Max(published)-slices.Min(published) < likes.LongestWindow {
				t.Fatalf("partitions at %v: %v", published, err)
			}
			return
		}
		want := map[string]int64{}
		for _, e := range f.history {
			switch {
			case int64(e.offset) >= ends[f.owner(e.id)].Next:
			case e.erase:
				want[e.id] = 0
			case e.pane < c.before:
				want[e.id] += e.net
			}
		}
		maps.DeleteFunc(want, func(_ string, total int64) bool { return total == 0 })
		if c.before != slices.Min(published) || !maps.Equal(got, want) {
			t.Fatalf("before pane %d of %v: got %v, want %v", c.before, published, got, want)
		}
	})
}

// read reads one list of records for each partition.
func read(id window.TopicID, owners int, logs ...[]*kgo.Record) (map[string]int64, error) {
	s := newSnapshot("changelog", id, owners, len(logs), new(inMemory))
	for p, log := range logs {
		for i, rec := range log {
			rec.Partition, rec.Offset = int32(p), int64(i)
			if err := s.add(rec); err != nil {
				return nil, err
			}
		}
	}
	_, got, err := totalsOf(s)
	return got, err
}

func TestOddChangelogs(t *testing.T) {
	type log = []*kgo.Record
	text := func(key, value string) *kgo.Record { return &kgo.Record{Key: []byte(key), Value: []byte(value)} }
	first := ids[slices.IndexFunc(ids, func(id string) bool { return likes.Partition([]byte(id), 2) == 0 })]
	cat := func() *kgo.Record { return video(first, 5, 7) }
	for name, tc := range map[string]struct {
		owners int
		logs   []log
		err    string // if empty, the video has 7 likes
	}{
		"no position":        {2, []log{{cat(), position(6)}, {}}, "changelog/1 has no record"},
		"nothing published":  {2, []log{{cat(), position(6)}, {position(likes.Never)}}, "--wait"},
		"being rebuilt":      {1, []log{{position(6, func(p *window.Position) { p.To = window.TopicID{} }), cat()}}, "rebuilt"},
		"a mirror":           {1, []log{{cat(), position(6, func(p *window.Position) { p.To[1]++ })}}, "counter adopt"},
		"other panes":        {2, []log{{position(6)}, {position(6, func(p *window.Position) { p.Pane *= 2 })}}, "panes of 2m"},
		"later position":     {1, []log{{position(6), text(window.PositionKey, "\x07x")}}, "use the version"},
		"later video":        {1, []log{{cat(), position(6), text(first, "\x07x")}}, "cannot be read"},
		"foreign tombstone":  {1, []log{{cat(), position(6), {Key: []byte(first)}}}, "cannot be read"},
		"wrong partition":    {2, []log{{position(6)}, {cat(), position(6)}}, "belongs elsewhere"},
		"too few owners":     {1, []log{{cat(), position(6)}, {position(6)}}, "only 1 partitions"},
		"far behind":         {2, []log{{video(first, 16, 7), position(17)}, {position(6)}}, "changelog/1 is final only up to"},
		"far behind, idle":   {2, []log{{cat(), position(99)}, {position(6)}}, ""},
		"added partition":    {1, []log{{cat(), position(6)}, {text(first, "hello")}}, ""},
		"foreign, repaired":  {1, []log{{text(first, "hello"), cat(), text("x", "hello"), schema.NoCounts("x"), position(6)}}, ""},
		"foreign, other key": {1, []log{{cat(), position(6), text(window.PositionKey, "hello"), text("", "hello")}}, ""},
	} {
		got, err := read(changelogID, tc.owners, tc.logs...)
		if tc.err == "" && !maps.Equal(got, map[string]int64{first: 7}) || tc.err != "" && (err == nil || !strings.Contains(err.Error(), tc.err)) {
			t.Errorf("%s: got %v and the error %v, want the error %q", name, got, err, tc.err)
		}
	}
}

func TestChangelogsOfReleases(t *testing.T) {
	positions, err := filepath.Glob("../../../processor/window/testdata/*/position.hex")
	if err != nil || len(positions) == 0 {
		t.Fatalf("recordings: %q, %v, want at least one", positions, err)
	}
	for _, file := range positions {
		release := filepath.Dir(file)
		recorded := func(name string) []byte {
			dump, err := os.ReadFile(filepath.Join(release, name+".hex"))
			digits := regexp.MustCompile(`(?m)^\w+|\|.*|\s`).ReplaceAllString(string(dump), "")
			b, hexErr := hex.DecodeString(digits)
			if err != nil || hexErr != nil {
				t.Fatal(err, hexErr)
			}
			return b
		}
		pos, posErr := window.ParsePosition(recorded("position"))
		v, err := window.ParseVideo(recorded("video"))
		if err != nil || posErr != nil {
			t.Fatal(err, posErr)
		}
		got, err := read(pos.To, 1, []*kgo.Record{
			{Key: []byte("cat"), Value: recorded("video")}, {Key: []byte(window.PositionKey), Value: recorded("position")}})
		if want := v.TotalAt(pos.Published - 1); err != nil || want == 0 || got["cat"] != want {
			t.Errorf("%s: got %v, %v, want a total of %d", release, got, err, want)
		}
	}
}

func TestImports(t *testing.T) {
	id := window.ImportID{1}
	var v window.Video
	v.Import(id, 40)
	for _, through := range []string{"", "cat", window.AllVideos} { // how far the second partition has come
		s := newSnapshot("changelog", changelogID, 2, 2, new(inMemory))
		owner := likes.Partition([]byte("cat"), 2)
		records := []*kgo.Record{{Key: []byte("cat"), Value: v.Append(nil), Partition: int32(owner)}}
		for p, through := range map[int]string{owner: window.AllVideos, 1 - owner: through} {
			rec := position(6, func(pos *window.Position) {
				if through != "" {
					pos.Imports = pos.Imports.With(window.Receipt{Import: id, Partitions: 2, Partition: p, Through: through})
				}
			})
			rec.Partition = int32(p)
			records = append(records, rec)
		}
		for _, rec := range records {
			if err := s.add(rec); err != nil {
				t.Fatal(err)
			}
		}
		if _, got, err := totalsOf(s); err != nil || got["cat"] != 40 || s.importing() != (through != window.AllVideos) {
			t.Errorf("through %q: got %v, %v, importing: %v", through, got, err, s.importing())
		}
	}
}
