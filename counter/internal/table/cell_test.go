package table_test

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/counter/internal/table"
)

// cellOf reads a cell as a file has it: after a semicolon or, with the prefix "json:", as a member.
func cellOf(t *testing.T, written string) (cell table.Cell) {
	t.Helper()
	text := "viewer;video\nann;" + written
	if value, is := strings.CutPrefix(written, "json:"); is {
		text = `{"viewer":"ann","video":` + value + "}"
	}
	seen := 0
	err := each(t, "-", strings.NewReader(text), semicolons, pairs, func(_ int64, cells []table.Cell) { cell = cells[1]; seen++ })
	if err != nil || seen != 1 {
		t.Fatalf("%s: %d rows, %v", written, seen, err)
	}
	return cell
}

func TestNumber(t *testing.T) {
	for written, want := range map[string]table.Number{
		" 007 ": {Value: 7}, "−3": {Value: -3}, `="5"`: {Value: 5}, "1e+05": {Value: 100_000}, "1 234": {Value: 1234},
		"-9007199254740992": {Value: -table.MaxNumber}, "json:1.5e3": {Value: 1500}, "json:1.000": {Value: 1},
		"1.234": {Value: 1234, Doubt: '.'}, "1,234": {Value: 1234, Doubt: ','},
		"12.0": {Value: 12, Decimal: '.'}, "12,34,567": {Value: 1_234_567, Decimal: '.'}, "1.234,00": {Value: 1234, Decimal: ','},
	} {
		if got, err := cellOf(t, written).Number(); err != nil || got != want {
			t.Errorf("%s: got %+v, %v, want %+v", written, got, err, want)
		}
	}
	for written, cause := range map[string]string{
		"": "not a number", "12x": "not a number", "1,23,4": "not a number", "1.5": "whole", "json:1.234": "whole", "1e-2": "whole",
		"1.23E+11": "rounded", "1.2K": "rounded", "9007199254740993": "limit", "1e99": "limit", strings.Repeat("9", 200): "limit",
	} {
		c := cellOf(t, written)
		if _, err := c.Number(); err == nil || !strings.Contains(err.Error(), cause) || c.Numeric() == (cause == "not a number") {
			t.Errorf("%s: got %v, numeric: %t, want %q", written, err, c.Numeric(), cause)
		}
	}
}

func TestTime(t *testing.T) {
	instant, zone := time.Date(2024, 1, 31, 23, 59, 0, 0, time.UTC).UnixMilli(), time.FixedZone("", 3600)
	for written, want := range map[string]struct {
		ms    int64
		local bool
	}{
		"2024-01-31T23:59:00Z": {ms: instant}, "2024-02-01 05:29:00.1239+05:30": {ms: instant + 123},
		"2024-01-31 20:29:00-0330": {ms: instant}, "2024/2/1 0:59": {instant, true},
		"1706745540": {ms: instant}, "1706745540.5": {ms: instant + 500}, "json:1706745540000": {ms: instant},
		"": {}, `\N`: {}, "json:null": {}, "0000-00-00 00:00:00": {},
	} {
		if ms, local, err := cellOf(t, written).Time(table.Clock{Zone: zone}); err != nil || ms != want.ms || local != want.local {
			t.Errorf("%s: got %d, %t, %v, want %+v", written, ms, local, err, want)
		}
	}
	for _, written := range []string{"2023-02-29", "2024-01-31 24:01", "1969-12-31", "01/02/2024", "1.7E+09", "yesterday"} {
		if ms, _, err := cellOf(t, written).Time(table.Clock{Zone: zone}); err == nil {
			t.Errorf("%s: got %d, want an error", written, ms)
		}
	}
}

func TestID(t *testing.T) {
	for written, want := range map[string]struct {
		text                  string
		marked, changed, null bool
	}{
		" cat ": {text: "cat", changed: true}, `" cat "`: {text: " cat "}, "'tis": {text: "'tis"},
		"'007": {text: "007", marked: true, changed: true}, "''007": {text: "'007", marked: true, changed: true},
		`="007"`: {text: "007", marked: true}, `json:"'007"`: {text: "'007", marked: true},
		"NULL": {text: "NULL", null: true}, `"NULL"`: {text: "NULL"}, "json:null": {text: "null", null: true},
	} {
		c := cellOf(t, written)
		if got := c.ID(); string(got.Text) != want.text || got.Marked != want.marked || got.Changed != want.changed || c.Null() != want.null {
			t.Errorf("%s: got %q, marked: %t, changed: %t, null: %t, want %+v", written, got.Text, got.Marked, got.Changed, c.Null(), want)
		}
	}
}

// A few UUIDs in a million have no letter but e. Whoever loads an export into a database would miss just those.
func TestUUIDsAreWrittenAsTheyAre(t *testing.T) {
	const id = "543e7460-7968-8025-3549-760311654037"
	var out strings.Builder
	w, err := table.Layout{Columns: []string{"video"}}.Create("-", &out, "csv")
	if err != nil {
		t.Fatal(err)
	}
	w.ID([]byte(id))
	if err := w.EndRow(); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Finish(time.Now()); err != nil || out.String() != "video\n"+id+"\n" {
		t.Errorf("got %q, %v", &out, err)
	}
}
