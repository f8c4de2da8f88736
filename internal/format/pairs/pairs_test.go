package pairs_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// The texts in these tests are version 1 of the formats. Later releases must go on reading them.

func TestRecordedIntents(t *testing.T) {
	parcel := &pairs.Parcel{ID: [16]byte([]byte("0123456789abcdef")), Seq: 2, Last: true,
		Rows: []pairs.Row{{Viewer: "ann", Video: "cat", At: 258, Exists: true}}}
	for value, want := range map[string]pairs.Intent{
		"+cat": {Op: pairs.Like, Viewer: "ann", Video: "cat"},
		"--é":  {Op: pairs.Unlike, Viewer: "ann", Video: "-é"},
		"x":    {Op: pairs.Erase, Viewer: "ann"},
		"ccat": {Op: pairs.Close, Video: "cat"},
		"ocat": {Op: pairs.Open, Video: "cat"},
		"i0123456789abcdef\x00\x00\x00\x00\x00\x00\x00\x02\x01\x00\x00\x00\x00\x00\x00\x01\x02\x03\x03anncat": {
			Op: pairs.Import, Parcel: parcel},
		"s":         {Op: pairs.Share},
		"mcat\tdog": {Op: pairs.Move, Viewer: "ann", Video: "cat", To: "dog"},
		"a\x00\x00\x00\x00\x00\x00\x01\x05\x00\x00\x00\x00\x00\x00\x00\x01\x02\x03\x03anncat": {
			Op: pairs.Add, Parcel: &pairs.Parcel{Seen: 261, Rows: parcel.Rows}},
		"a\x00\x00\x00\x00\x00\x00\x00\x00\x01": {Op: pairs.Add, Parcel: &pairs.Parcel{KeepTotals: true}},
	} {
		got, err := pairs.ParseIntent([]byte(want.Viewer), []byte(value))
		if err != nil || !reflect.DeepEqual(got, want) || string(want.AppendValue(nil)) != value {
			t.Errorf("%q: got %+v, %v, want %+v, which is written as %q", value, got, err, want, want.AppendValue(nil))
		}
	}
}

func TestRecordedChores(t *testing.T) {
	for value, want := range map[string]pairs.Chore{
		"":                      {}, // of release 82bfbe39
		"clicked 1700000000123": {Kind: likes.Clicked, Until: 1700000000123},
		"imported 0":            {Kind: likes.Imported},
	} {
		if got := pairs.ParseChore([]byte(value)); got != want || string(want.Append(nil)) != value {
			t.Errorf("%q: got %+v, want %+v, which is written as %q", value, got, want, want.Append(nil))
		}
	}
	for _, value := range []string{"clicked", "imported x", "moved 1", "other 1", "clicked 1 2"} {
		if got := pairs.ParseChore([]byte(value)); got != (pairs.Chore{}) {
			t.Errorf("%q is read as %+v", value, got)
		}
	}
}

func TestMalformedIntents(t *testing.T) {
	for _, c := range [][2]string{
		{"ann", ""}, {"ann", "+"}, {"", "+cat"}, {"me", "+cat"}, {"a\tb", "+cat"}, {"ann", "+cat\r"},
		{"ann", "cat"}, {"ann", "otter"}, {"ann", "xylophone"}, {"ann", "ibis"}, {"ann", "dog"}, // no sign
		{"", "i0123"}, {"", "i" + strings.Repeat("\x00", 25+8) + "\x03\x03annca"},
		{"ann", "s"}, {"", "seal"}, {"", "ant"}, {"ann", "a" + strings.Repeat("\x00", 9)},
		{"", "a" + strings.Repeat("\x02", 9)},
		{"ann", "mouse"}, {"ann", "mcat\tcat"}, {"ann", "m\tdog"}, {"ann", "mcat\tdog\teel"}, {"", "mcat\tdog"},
	} {
		if in, err := pairs.ParseIntent([]byte(c[0]), []byte(c[1])); err == nil {
			t.Errorf("%q is read as %+v", c, in)
		}
	}
}

func FuzzParseIntent(f *testing.F) {
	parcel := &pairs.Parcel{Seen: 5, Seq: 2, Rows: []pairs.Row{{Viewer: "ann", Video: "cat", At: 258}}}
	for _, in := range []pairs.Intent{
		{Op: pairs.Like, Viewer: "ann", Video: "cat"}, {Op: pairs.Share},
		{Op: pairs.Move, Viewer: "ann", Video: "cat", To: "dog"},
		{Op: pairs.Add, Parcel: parcel}, {Op: pairs.Import, Parcel: parcel},
	} {
		f.Add(in.Viewer, in.AppendValue(nil))
	}
	f.Fuzz(func(t *testing.T, key string, value []byte) {
		in, err := pairs.ParseIntent([]byte(key), value)
		if err == nil && (in.Viewer != key || string(in.AppendValue(nil)) != string(value)) {
			t.Errorf("%q, %q is read as %+v, which is written as %q", key, value, in, in.AppendValue(nil))
		}
	})
}

func TestRecordedRows(t *testing.T) {
	for _, c := range []struct {
		key   string
		value []byte
		want  pairs.Row
	}{
		{"ann\tcat", []byte("1700000000123"), pairs.Row{Viewer: "ann", Video: "cat", Exists: true, At: 1700000000123}},
		{"ann\tcat", nil, pairs.Row{Viewer: "ann", Video: "cat"}},
		{"ann\t", []byte("3600000 7 2"), pairs.Row{Viewer: "ann", Exists: true, At: 3600000, Pairs: 7, Used: 2}},
	} {
		got, err := pairs.ParseRow([]byte(c.key), c.value)
		if err != nil || got != c.want || string(got.AppendKey(nil)) != c.key ||
			!reflect.DeepEqual(got.AppendValue(nil), c.value) {
			t.Errorf("%q, %q: got %+v, %v, want %+v", c.key, c.value, got, err, c.want)
		}
	}
	for _, c := range [][2]string{{"ann", "1"}, {"\tcat", "1"}, {"ann\tcat", ""}, {"ann\t", "1 2"}, {"a\tb\tc", "1"}} {
		if row, err := pairs.ParseRow([]byte(c[0]), []byte(c[1])); err == nil {
			t.Errorf("%q is read as %+v", c, row)
		}
	}
}

func TestRecordedPosition(t *testing.T) {
	const text = `{"version":1,"group":"g","owners":12,"ingestion":2,"topic":"ab","partition":5,"next":70,"epoch":-1,` +
		`"pairs":9,"closed":[{"video":"cat","purged":true}],"imports":[{"id":"cd","parcels":3,"done":true}]}`
	want := pairs.Position{
		Group: "g", Owners: 12, Ingestion: 2, Topic: "ab", Partition: 5, Next: 70, Epoch: -1, Pairs: 9,
		Closed: []pairs.Closed{{Video: "cat", Purged: true}}, Imports: []pairs.Imported{{ID: "cd", Parcels: 3, Done: true}},
	}
	got, err := pairs.ParsePosition([]byte(text))
	if err != nil || !reflect.DeepEqual(got, want) || string(want.Encode()) != text {
		t.Errorf("got %+v, %v, want %+v, which is written as %s", got, err, want, want.Encode())
	}
	const second = `{"version":2,"group":"g","owners":1,"ingestion":0,"topic":"ab","partition":0,"next":7,"epoch":0,` +
		`"pairs":9,"added":4,"shares":"since","likes":"ef"}`
	shared := pairs.Position{Group: "g", Owners: 1, Topic: "ab", Next: 7, Pairs: 9, Added: 4, Shares: pairs.Since, PairsID: "ef"}
	if got, err := pairs.ParsePosition([]byte(second)); err != nil || !reflect.DeepEqual(got, shared) || string(shared.Encode()) != second {
		t.Errorf("got %+v, %v, want %+v, which is written as %s", got, err, shared, shared.Encode())
	}
	const third = `{"version":3,"group":"g","owners":3,"ingestion":1,"topic":"ab","partition":2,"next":7,"epoch":4,"pairs":5,"refill":true}`
	if got, err := pairs.ParsePosition([]byte(third)); err != nil || !got.Refill || got.Next != 7 || string(got.Encode()) != third {
		t.Errorf("version 3: got %+v, %v", got, err)
	}
	if _, err := pairs.ParsePosition([]byte(`{"version":4,"owners":"x"}`)); !errors.Is(err, pairs.ErrNewer) {
		t.Errorf("version 3: got %v, want ErrNewer", err)
	}
	if mark, ok := pairs.ParseMark([]byte("ab 5 70 -1")); !ok || mark != want.Mark || mark.String() != "ab 5 70 -1" {
		t.Errorf("got the mark %q, %v", mark, ok)
	}
}

func TestReceipt(t *testing.T) {
	for text, want := range map[string]pairs.Receipt{
		"11.1099511627776": {Partition: 11, Offset: 1 << 40}, // of release bbed283f
		"0.7.00ab0c0d":     {Offset: 7, Topic: pairs.ShortID([16]byte{0, 0xab, 12, 13, 14})},
	} {
		if got, err := pairs.ParseReceipt(text); err != nil || got != want || got.String() != text {
			t.Errorf("%s: got %+v, %v, want %+v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "1", "1.", "-1.2", "1.+2", "1.2.3", "1.2.", "1.2.00ab0c", "1.2.00ab0c0d.", "1.9223372036854775807"} {
		if got, err := pairs.ParseReceipt(text); err == nil {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}
