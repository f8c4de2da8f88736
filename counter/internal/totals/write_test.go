package totals_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/counter/internal/table"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/likes"
)

var asOf = time.Date(2026, 1, 2, 3, 4, 0, 0, time.UTC)

func all(f *totals.File) map[string]int64 {
	defer f.Close()
	got := map[string]int64{}
	f.Each(func(video []byte, total int64) error { got[string(video)] = total; return nil })
	return got
}

// constant matches the only formula that an export may have.
var constant = regexp.MustCompile(`^="([^"]|"")*"$`)

func TestAnyIDRoundTripsAndStaysText(t *testing.T) {
	piece := rapid.OneOf(rapid.StringN(1, 2, -1), rapid.SampledFrom([]string{
		"=", "+", "-", "@", "'", `"`, " ", ",", ";", "|", `\`, `\N`, "#", "\ufeff", "\u00a0", "\ufffd", "---", "{", "0", "1", ".0",
		"1.23E+11", "video", "total", "NULL", "sep=;", "(2 rows)", "1234567890123450000", `="a"`, "|video|total|", "#NAME?",
		"NA", "true", "/", "ObjectId(65ba1f0c2f8fb814b56fa181)",
	}))
	id := rapid.Map(rapid.SliceOfN(piece, 1, 4), func(p []string) string { return strings.Join(p, "") }).
		Filter(func(id string) bool { return likes.CheckVideoID([]byte(id)) == nil })
	rapid.Check(t, func(rt *rapid.T) {
		want := rapid.MapOfN(id, rapid.Int64Range(-table.MaxNumber, table.MaxNumber), 1, 20).Draw(rt, "totals")
		digests := map[[32]byte]bool{}
		for _, format := range []string{"csv", "jsonl"} {
			var out bytes.Buffer
			w, _ := totals.Create("-", &out, format)
			for video, total := range want {
				if err := w.Write([]byte(video), total); err != nil {
					rt.Fatal(err)
				}
			}
			w.Finish(asOf)
			f, err := totals.Read(t.Context(), "-", bytes.NewReader(out.Bytes()), totals.Options{})
			if err != nil {
				rt.Fatalf("%v in\n%s", err, &out)
			}
			digests[f.Digest] = true
			if got := all(f); !maps.Equal(got, want) {
				rt.Fatalf("%#v from\n%s", got, &out)
			}
			if format != "csv" {
				continue
			}
			rows, err := csv.NewReader(&out).ReadAll()
			if err != nil {
				rt.Fatal(err)
			}
			for _, row := range rows {
				if strings.IndexAny(strings.TrimSpace(row[0]), "=+-@") == 0 && !constant.MatchString(row[0]) {
					rt.Fatalf("%q is a formula", row[0])
				}
			}
		}
		if len(digests) != 1 {
			rt.Fatal("the digest depends on the format or the order")
		}
	})
}

// The recorded files must never be rewritten.
func TestVersion1(t *testing.T) {
	want := map[string]int64{
		"cat": 1234, "=1+1": 0, "-x": -5, "'@a": 1 << 53, "'tis": 1, ` 猫, "b"\\ `: 2, "1.23E+11": 3, "total": 4, "007": 5,
		"NULL": 6, "1234567890123450000": 7, "1-Mar": 8, "#NAME?": 9, "12.0": 10,
	}
	for _, name := range []string{"totals.csv", "totals.jsonl", "totals.csv.gz"} {
		f, err := totals.Read(t.Context(), "testdata/v1/"+name, nil, totals.Options{})
		if err != nil {
			t.Fatal(name, err)
		}
		if digest := fmt.Sprintf("%x", f.Digest); digest != "9d1bfb58ccfefdf29eaf7f0eeb4fb451d254eed7025a6036b1c90f434d6acf87" {
			t.Errorf("%s: digest %s", name, digest)
		}
		if f.Videos != 14 || f.Sum.Int64() != 1<<53+1284 || !f.Manifest.AsOf.Equal(asOf) || !maps.Equal(all(f), want) {
			t.Errorf("%s: %d videos, sum %v, %+v", name, f.Videos, f.Sum, f.Manifest)
		}
	}
}

func TestDevStdoutIsStandardOutput(t *testing.T) {
	var out bytes.Buffer
	w, err := totals.Create("/dev/stdout", &out, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Finish(asOf); err != nil || out.String() != "video,total\n" {
		t.Errorf("wrote %q, %v", &out, err)
	}
}

func TestAFileIsWholeOrRefused(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "totals.csv")
	export := func(total int64) *totals.Writer {
		w, err := totals.Create(path, nil, "")
		if err != nil {
			t.Fatal(err)
		}
		w.Write([]byte("cat"), total)
		return w
	}
	for _, total := range []int64{1, 123} {
		if _, err := export(total).Finish(asOf); err != nil {
			t.Fatal(err)
		}
	}
	export(7).Abort()
	if f, err := totals.Read(t.Context(), path, nil, totals.Options{}); err != nil || all(f)["cat"] != 123 {
		t.Fatalf("the aborted export harmed the older one: %v", err)
	}
	if files, _ := os.ReadDir(dir); len(files) != 2 {
		t.Errorf("%v, want the file and its manifest", files)
	}
	os.Truncate(path, int64(len("video,total\ncat,12")))
	if _, err := totals.Read(t.Context(), path, nil, totals.Options{}); err == nil || !strings.Contains(err.Error(), "checksum") {
		t.Errorf("cut off: %v", err)
	}
	os.WriteFile(path+".manifest", []byte(`{"version":2}`), 0o600)
	if _, err := totals.Read(t.Context(), path, nil, totals.Options{}); err == nil || !strings.Contains(err.Error(), "newer release") {
		t.Errorf("version 2: %v", err)
	}
}
