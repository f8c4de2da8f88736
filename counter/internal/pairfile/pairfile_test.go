package pairfile_test

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

type options = pairfile.Options

func rowsOf(f *pairfile.File) (all []pairs.Row) {
	f.Each(func(r pairs.Row) error { all = append(all, r); return nil })
	return all
}

// read returns the pairs of a text as "viewer>video@time", and the notes.
func read(t *testing.T, text string, o options) (rows, notes string, err error) {
	f, err := pairfile.Read(t.Context(), "-", strings.NewReader(text), o)
	if err != nil {
		return "", "", err
	}
	defer f.Close()
	var all []string
	for _, r := range rowsOf(f) {
		all = append(all, strings.TrimSuffix(fmt.Sprintf("%s>%s@%d", r.Viewer, r.Video, r.At), "@0"))
	}
	return strings.Join(all, " "), strings.Join(f.Notes, "\n"), nil
}

func TestFilesAsPeopleHaveThem(t *testing.T) {
	const usual, timed = "ann>cat bob>cat", "ann>cat@1706745540000 bob>cat"
	numbered := options{ViewerColumn: "2", VideoColumn: "3"}
	for _, tc := range []struct {
		text       string
		o          options
		want, note string
	}{
		{"viewer,video\nbob,cat\nann,cat", options{}, usual, "rows without a time"},
		{"Likes\n\n\ufeffVideo ID;User ID\r\ncat;ann\r\n;\r\ncat;bob\r\n", options{}, usual, ""},
		{"id,user_id,video_id,created_at,updated_at\n1,ann,cat,2024-01-31 23:59:00,x\n2,bob,cat,NULL,x\n", options{}, timed, "read as UTC"},
		{"user_id\tvideo_id\tcreated_at\nann\tcat\t2024-02-01 00:59:00\nbob\tcat\t\\N\n", options{TimeZone: "Europe/Berlin"}, timed, ""},
		{" user_id | video_id \n---------+----------\n ann     | cat\n bob     | cat\n(2 rows)\n", options{}, usual, ""},
		{"viewer,video,time\nann,cat,soon\nbob,cat,\n", options{TimeColumn: "none"}, usual, ""},
		{"who,what,when\nann,cat,1706745540\nbob,cat,\n", options{ViewerColumn: "who", VideoColumn: "what", TimeColumn: "when"}, timed, ""},
		{"1,ann,cat\n2,bob,cat\n", numbered, usual, "no header"},
		{"id,user_id,clip\n1,ann,cat\n2,bob,cat\n", numbered, usual, "header: line 1"},
		{"ann,cat,1706745540\nbob,cat,\n", options{ViewerColumn: "1", VideoColumn: "2", TimeColumn: "3"}, timed, ""},
		{`{"user":"ann","video":"cat","liked_at":1706745540000}` + "\n" + `{"user":"bob","video":"cat","liked_at":null}`, options{}, timed, ""},
		{`{"userId":7,"videoId":8}`, options{}, "7>8", ""},
		{"viewer,video,time\nann,cat,\nbob,cat,\nann,cat,1706745541\nann,cat,1706745540\n", options{}, timed, "its earliest time: 2, the first on line 4"},
	} {
		if got, notes, err := read(t, tc.text, tc.o); got != tc.want || err != nil || !strings.Contains(notes, tc.note) {
			t.Errorf("%q: got %q, %v, want %q and the note %q in\n%s", tc.text, got, err, tc.want, tc.note, notes)
		}
	}
}

func TestViewerBeyondTheLimitIsRefused(t *testing.T) {
	race.SkipSlow(t)
	var greedy strings.Builder
	for i := range pairs.MaxPairs + 1 {
		fmt.Fprintf(&greedy, "ann,v%07d\n", i)
	}
	const want = `line 1000002: viewer "ann"`
	if _, _, err := read(t, "viewer,video\n"+greedy.String(), options{}); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestRefusedFiles(t *testing.T) {
	for _, tc := range [][2]string{
		{"ann,cat\nbob,cat\n", "--viewer-column and --video-column"},
		{"video,total\ncat,5\n", "--viewer-column"},
		{"id,user_id\n1,ann\n", "--video-column"},
		{"viewer,video\nann,cat\nNULL,cat\n", "line 3: the row has no viewer"},
		{"viewer,video\nann,\n", "line 2: the row has no video"},
		{"viewer,video\nme,cat\n", "line 2"},
		{"viewer,video\n" + strings.Repeat("x", 256) + ",cat\n", "line 2"},
		{"viewer,video\n1.23E+11,cat\n", "mangled_id"},
		{"viewer,video\nann,cat\nTotal,1\n", "line 3"},
	} {
		if got, _, err := read(t, tc[0], options{}); err == nil || !strings.Contains(err.Error(), tc[1]) {
			t.Errorf("%.60q: got %.60q, %v, want an error with %q", tc[0], got, err, tc[1])
		}
	}
}

func TestTimes(t *testing.T) {
	const whole, part, none, refused = "a>b@1706745540000", "a>b@1706745540250", "a>b", ""
	for want, times := range map[string][]string{
		whole: {"2024-01-31T23:59:00Z", "2024-01-31 23:59", "2024-02-01 01:59:00+02", "2024-02-01T05:29:00+05:30", "2024-01-31 20:29:00-0330",
			"2024-01-31 23:59:00 UTC", "2024-01-31 23:59:00 +0000 UTC", "2024/1/31 23:59:00", " 1706745540 ", "1706745540000", "1,706,745,540", "1706745540000.0",
			"20240131T235900Z", "20240201T052900+0530", "1706745540000000", "1706745540000000000", "2024-01-31 11:59 PM",
			"Wed, 31 Jan 2024 23:59:00 GMT", "Thu, 1 Feb 2024 00:59:00 +0100", "Wed Jan 31 23:59:00 +0000 2024", "31.01.2024 23:59",
			"Thu Feb 01 2024 00:59:00 GMT+0100 (Central European Standard Time)", "January 31, 2024, 11:59 PM", "31-JAN-2024 23:59",
			"1/31/2024 23:59", "31/01/2024 23:59", "1.2.2024 0:59 +01", "2024-02-01 12:59 AM +01"},
		part:                {"2024-01-31T23:59:00.25Z", "2024-01-31 23:59:00.250999+00", "1706745540.250000", "1706745540250"},
		"a>b@1706659200000": {"2024-01-31"},
		none:                {"", "NULL", "NA", "0", "0000-00-00 00:00:00"},
		refused: {"01/02/2024", "1.2.24 10:00", "20240131", "2024013123", "202401312359", "20240131235900", "45322.999", "1.71E+12",
			"2024-02-30", "2024-01-31 24:00", "2024-01-31 23:59:00 CST", "1969-12-31", "-5", "infinity",
			time.Now().Add(time.Hour).UTC().Format(time.RFC3339)},
	} {
		for _, text := range times {
			got, _, err := read(t, "viewer;video;time\na;b;"+text, options{})
			if got != want || err != nil && !strings.HasPrefix(err.Error(), "line 2: the time") {
				t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
			}
		}
	}
}

func write(rows []pairs.Row, format string) *bytes.Buffer {
	var out bytes.Buffer
	w, _ := pairfile.Create("-", &out, format)
	for _, r := range rows {
		w.Write(r)
	}
	w.Finish(time.Now())
	return &out
}

// These files and this digest are version 1. Later releases must go on reading them, and finding the same digest.
func TestRecordedExports(t *testing.T) {
	want := []pairs.Row{
		{Viewer: "007", Video: "a,b", At: 1706745540250, Exists: true}, {Viewer: "=1+1", Video: "cat", Exists: true},
		{Viewer: "ann", Video: "cat", At: 1706745540000, Exists: true},
	}
	for _, format := range []string{"csv", "jsonl"} {
		path := "testdata/v1/pairs." + format
		f, err := pairfile.Read(t.Context(), path, nil, options{})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if got := rowsOf(f); !slices.Equal(got, want) || fmt.Sprintf("%x", f.Digest) != "f41f7e01c980ca0539917c0f5792e26179cb3695c4f5db19955ae184c3b024df" {
			t.Errorf("%s: got %v with the digest %x", path, got, f.Digest)
		}
		if recorded, _ := os.ReadFile(path); write(want, format).String() != string(recorded) {
			t.Errorf("%s is written as\n%s", path, write(want, format))
		}
	}
}

func TestRecordedSavedPairs(t *testing.T) {
	const path = "testdata/v1/saved.csv"
	want := []pairs.Row{
		{Viewer: "007", Video: "a,b", At: 1706745540250, Exists: true, Windowed: true},
		{Viewer: "=1+1", Video: "cat", Exists: true},
	}
	f, err := pairfile.Read(t.Context(), path, nil, options{})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if got := rowsOf(f); !slices.Equal(got, want) || !f.Saved || f.Windowed != 1 {
		t.Errorf("got %v in %+v", got, f)
	}
	again := filepath.Join(t.TempDir(), "saved.csv")
	w, err := pairfile.Save(again)
	if err == nil {
		err = f.Each(w.Write)
	}
	if err == nil {
		_, err = w.Finish(time.Now())
	}
	recorded, _ := os.ReadFile(path)
	if written, _ := os.ReadFile(again); err != nil || !bytes.Equal(written, recorded) {
		t.Errorf("%s is written as\n%s%v", path, written, err)
	}
	if rows, _, err := read(t, string(recorded), options{TimeColumn: "none"}); err != nil || rows != "007>a,b =1+1>cat" {
		t.Errorf("without times, got %q, %v", rows, err)
	}
	if _, _, err := read(t, "Viewer;Video;In History\nann;cat;perhaps\n", options{}); err == nil {
		t.Error("a word other than yes or no is accepted")
	}
}

func TestNoFileOfTotalsHasTheDigestOfPairs(t *testing.T) {
	p, errPairs := pairfile.Read(t.Context(), "-", strings.NewReader("viewer,video\na,1\n"), options{})
	f, errTotals := totals.Read(t.Context(), "-", strings.NewReader("a,1\n"), totals.Options{})
	if err := cmp.Or(errPairs, errTotals); err != nil || p.Digest == f.Digest {
		t.Errorf("the digests are equal, or: %v", err)
	}
}

func TestAnyPairsRoundTrip(t *testing.T) {
	piece := rapid.OneOf(rapid.StringN(1, 2, -1), rapid.SampledFrom([]string{
		"=", "-", "'", `"`, " ", ",", ";", "|", `\`, `\N`, "#", "\ufeff", "---", "{", "0", "1.23E+11", "viewer", "video", "total", "NULL", "(2 rows)",
	}))
	id := rapid.Map(rapid.SliceOfN(piece, 1, 3), func(p []string) string { return strings.Join(p, "") }).
		Filter(func(id string) bool { return likes.CheckVideoID([]byte(id)) == nil && pairs.CheckViewer(id) == nil })
	row := rapid.Custom(func(t *rapid.T) pairs.Row {
		return pairs.Row{Viewer: id.Draw(t, "viewer"), Video: id.Draw(t, "video"), At: rapid.Int64Range(0, 9e11).Draw(t, "at"), Exists: true}
	})
	key := func(r pairs.Row) string { return string(r.AppendKey(nil)) }
	rapid.Check(t, func(rt *rapid.T) {
		rows := rapid.SliceOfNDistinct(row, 0, 20, key).Draw(rt, "rows")
		format := rapid.SampledFrom([]string{"csv", "jsonl"}).Draw(rt, "format")
		if len(rows) == 0 {
			format = "csv" // an empty file needs its manifest
		}
		out := write(rows, format)
		f, err := pairfile.Read(t.Context(), "-", bytes.NewReader(out.Bytes()), options{})
		if err != nil {
			rt.Fatalf("%v in\n%s", err, out)
		}
		defer f.Close()
		slices.SortFunc(rows, func(a, b pairs.Row) int { return cmp.Compare(key(a), key(b)) })
		want, got := map[string]int64{}, map[string]int64{}
		for _, r := range rows {
			want[r.Video]++
		}
		f.EachTotal(func(video []byte, n int64) error { got[string(video)] = n; return nil })
		if !slices.Equal(rowsOf(f), rows) || !maps.Equal(got, want) || f.Videos != int64(len(want)) {
			rt.Fatalf("got %v and the totals %v from\n%s", rowsOf(f), got, out)
		}
	})
}
