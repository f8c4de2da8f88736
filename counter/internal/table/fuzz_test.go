package table_test

import (
	"bytes"
	"compress/gzip"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"distributed-counter/counter/internal/table"
	"distributed-counter/likes"
)

// FuzzReader reads any bytes. Each row begins on a later line of the file, so reading ends. Numbers and times stay
// within their bounds. The result is the same if the file is compressed, or arrives byte by byte.
func FuzzReader(f *testing.F) {
	for i, s := range samples {
		f.Add([]byte(s.text), byte(i), "", "")
		f.Add([]byte(s.text), byte(3*i), "2", "Total")
	}
	f.Add([]byte("a;1.234,0\n=\"b\";1e+05\n'-c;2024-01-31 23:59:00.5+01:00\n"), byte(0), "", "")
	f.Fuzz(func(t *testing.T, data []byte, mode byte, first, second string) {
		o := table.Options{Separator: []string{"", "", "", "comma", "semicolon", "tab", "bar"}[mode/6%7],
			Backslashes: []string{"", "escape", "text"}[mode/2%3]}
		columns := slices.Clone([][]table.Column{totals, pairs}[mode%2])
		columns[0].Choice, columns[len(columns)-1].Choice = first, second
		packed := bytes.HasPrefix(data, []byte("\x1f\x8b"))
		previous, lines := int64(0), int64(1+bytes.Count(data, []byte("\n"))+bytes.Count(data, []byte("\r")))
		_ = each(t, "-", bytes.NewReader(data), o, columns, func(line int64, cells []table.Cell) {
			if line <= previous || line > lines && !packed || len(cells) < 2 || len(cells) > len(columns) {
				t.Fatalf("%d cells in line %d of %d, after line %d", len(cells), line, lines, previous)
			}
			previous = line
			for _, c := range cells {
				checkCell(t, c)
			}
		})
		if packed {
			return
		}
		want, refused := rows(t, bytes.NewReader(data), o, columns)
		if got, err := rows(t, iotest.OneByteReader(bytes.NewReader(data)), o, columns); got != want || (err == nil) != (refused == nil) {
			t.Errorf("byte by byte: got %s, %v, want %s, %v", got, err, want, refused)
		}
		var compressed bytes.Buffer
		z, _ := gzip.NewWriterLevel(&compressed, gzip.HuffmanOnly)
		z.Write(data)
		z.Close()
		if got, err := rows(t, &compressed, o, columns); got != want || (err == nil) != (refused == nil) {
			t.Errorf("compressed: got %s, %v, want %s, %v", got, err, want, refused)
		}
	})
}

func checkCell(t *testing.T, c table.Cell) {
	if id := c.ID(); len(id.Text) > len(c.Text) || id.Changed == bytes.Equal(id.Text, c.Text) {
		t.Errorf("%q is the id %q, changed: %t", c.Text, id.Text, id.Changed)
	}
	if n, err := c.Number(); err == nil && (n.Value > table.MaxNumber || n.Value < -table.MaxNumber || c.Null()) {
		t.Errorf("%q is the number %d", c.Text, n.Value)
	}
	if ms, _, err := c.Time(table.Clock{Zone: time.UTC}); err == nil && ms < 0 {
		t.Errorf("%q is the time %d", c.Text, ms)
	}
}

// FuzzRoundTrip checks that the reader gets back, without options or doubts, whatever the writer has written.
func FuzzRoundTrip(f *testing.F) {
	for i, id := range []string{"cat", "007", "'007", "=1+1", `a"b,c`, `\N`, `a\\b`, " a ", "Total", "1.23E+11", "video", "#x", "---",
		"1234567890123450000", "\ufeffa", "(2 rows)"} {
		f.Add(id, "ann", int64(i-3), int64(i)*1_706_745_540_123)
		f.Add(id, id, int64(table.MaxNumber), int64(0))
	}
	f.Fuzz(func(t *testing.T, video, viewer string, total, ms int64) {
		if likes.CheckVideoID([]byte(video)) != nil || likes.CheckVideoID([]byte(viewer)) != nil {
			t.Skip("the writer takes only UTF-8 without control characters")
		}
		const year10000 = 253_402_300_800_000
		total, ms = total%(table.MaxNumber+1), max(ms%year10000, 0)
		isID := func(c table.Cell, want string) bool {
			ids := table.IDs{In: new(table.Reader), Valid: likes.CheckVideoID}
			id, err := ids.Read(c)
			return string(id) == want && !c.Null() && err == nil && ids.Finish() == nil
		}
		for _, format := range []string{"csv", "jsonl"} {
			roundTrip(t, format, totals, func(w *table.Writer) { w.ID([]byte(video)); w.Number(total) }, func(cells []table.Cell) bool {
				n, err := cells[1].Number()
				return isID(cells[0], video) && err == nil && n.Value == total && n.Doubt == 0
			})
			roundTrip(t, format, pairs, func(w *table.Writer) { w.ID([]byte(viewer)); w.ID([]byte(video)); w.Time(ms) }, func(cells []table.Cell) bool {
				got, local, err := cells[2].Time(table.Clock{Zone: time.UTC})
				return isID(cells[0], viewer) && isID(cells[1], video) && err == nil && got == ms && !local
			})
		}
	})
}

// roundTrip writes a row twice, and expects to read two rows that are the same.
func roundTrip(t *testing.T, format string, columns []table.Column, write func(*table.Writer), same func([]table.Cell) bool) {
	var names []string
	for _, c := range columns {
		names = append(names, c.Names[0][0])
	}
	var file strings.Builder
	w, err := table.Layout{Columns: names}.Create("-", &file, format)
	check(t, err)
	for range 2 {
		write(w)
		check(t, w.EndRow())
	}
	_, err = w.Finish(time.Time{})
	check(t, err)
	var read []bool
	err = each(t, "-", strings.NewReader(file.String()), table.Options{}, columns, func(_ int64, cells []table.Cell) {
		read = append(read, same(cells))
	})
	if err != nil || !slices.Equal(read, []bool{true, true}) {
		t.Errorf("%q: the rows are read as written: %v, %v", &file, read, err)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
