package totals_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/testing/race"
)

// read returns the totals of a text as "id=total id=total".
func read(t *testing.T, text, flags string) (string, error) {
	var o totals.Options
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	o.Flags(set)
	if err := set.Parse(strings.Fields(flags)); err != nil {
		t.Fatal(err)
	}
	f, err := totals.Read(t.Context(), "-", strings.NewReader(text), o)
	if err != nil {
		return "", err
	}
	defer f.Close()
	var rows []string
	err = f.Each(func(video []byte, total int64) error {
		rows = append(rows, fmt.Sprintf("%s=%d", video, total))
		return nil
	})
	return strings.Join(rows, " "), err
}

func TestFilesAsPeopleHaveThem(t *testing.T) {
	const usual = "cat=1234 dog=5"
	for _, tc := range []struct{ text, flags, want string }{
		{"dog,5\ncat,1234", "", usual},
		{"\ufeffVideo ID;LIKES\r\n\r\ncat;1234\r\n;\r\ndog;5\r\n", "", usual},
		{"video,total\rcat,1234\rdog,5\r", "", usual},
		{"Likes, by video\nExported today,\n\nvideo,total\ncat,1234\ndog,5\n", "", usual},
		{"\"Best\" videos\nvideo,total\ncat,1234\ndog,5\n", "", usual},
		{"Report;\ncat;1234\ndog;5\n", "", usual},
		{"sep=;\nFilm;Herzen\ncat;1234\ndog;5\n", "", usual},
		{"1234,cat\n5,dog\n", "", usual},
		{",video,total,\n,cat,1234,\n,dog,5,\n", "", usual},
		{"id,video_id,title,like_count\n1,cat,\"a,\n\"\"b\"\"\",1234\n2,dog,,5\n", "", usual},
		{"a,b,c\n9,cat,1234\n9,dog,5\n", "--video-column B --total-column 3", usual},
		{"9,cat,1234\n9,dog,5\n", "--video-column 2 --total-column 3", usual},
		{"video,total\ncat,1234\nvideo,total\ndog,5\n", "", usual},
		{"video , total\n cat , 1234 \n\"dog\" , \"5\"\n# the end\n", "", usual},
		{" video | total \n-------+-------\n cat   |  1234\n dog   |     5\n(2 rows)\n\n", "", usual},
		{"+---+---+\n| video | total |\n+---+---+\n| cat | 1234 |\n| dog | 5 |\n+---+---+\n2 rows in set (0.00 sec)\n", "", usual},
		{"video\ttitle\ttotal\ncat\t\"Hi\t1234\ndog\t12\"\t5\n", "", usual},
		{"cat\ta\\\tb\\\nc\t1234\ndog\t\\N\t5\n\\.\n", "--video-column 1 --total-column 3", usual},
		{"\"cat\",\"a \\\"b\\\", c\",1234\n\"dog\",\"\",5\n", "--video-column 1 --total-column 3", usual},
		{"video,total\ncat,1234\ndog,5\nGrand Total,1239\n", "", usual},
		{"cat\t1234\ndog\t5\nNULL\t1239\n", "", usual},
		{"video,total\ncat,\"1,234\"\ndog,5\nTotal,\"1,239\"\n", "", usual},
		{"cat;1.234\ndog;5,00\n", "", usual},
		{"cat;1.234\ndog;5\n", "--decimal-mark comma", usual},
		{"cat,1234.000\ndog,5.000\n", "", usual},
		{"cat;1\u202f234\ndog;+5\n", "", usual},
		{"cat;1’234\ndog;=\"5\"\n", "", usual},
		{"{\"n\":[{\"a\":\"}\"}], \"total\" : 1.234e3, \"video\":\"c\\u0061t\"}\r\n\n{\"video\":\"dog\",\"total\":\"5\"}", "", usual},
		{"```json\r// likes\r{\"id\":\"cat\",\"likes\":1234}\r{\"id\":\"dog\",\"likes\":5}\r```\r", "", usual},
		{"\"cat\"\t1234\t\\N\n\"dog\"\t5\t\"a\\\"\"\n", "--video-column 1 --total-column 2", usual},
		{"cat,1230\ndog,5\ncat,4\n", "--duplicates sum", usual},
		{"cat,1234\ndog,5\ncat,4\n", "--duplicates max", usual},
		{"cat,9999\ndog,5\ncat,1234\n", "--duplicates last", usual},
		{"a;1.000\nb;1.000.000\n", "", "a=1000 b=1000000"},
		{"a,1e+05\nb,\"12,34,567\"\nc,−3\nd,12.0\n", "", "a=100000 b=1234567 c=-3 d=12"},
		{"video,total\na,\nb,NULL\nc,\\N\n", "", "a=0 b=0 c=0"},
		{"a,NULL\nb,1\n", "", "a=0 b=1"},
		{"=\"007\",1\n\"=\"\"008\"\"\",2\n'-x,3\n'tis,4\n", "", "'tis=4 -x=3 007=1 008=2"},
		{"a\\\\b\t1\nc\t\\N\n", "", `a\b=1 c=0`},
		{"a\\\\b\t1\n", "--backslashes text", `a\\b=1`},
		{"1.23E+11,1\ntotal,1\n a,2\n", "--exact-ids --accept header_or_row:1.23E+11,1", " a=2 1.23E+11=1 total=1"},
		{"1234567890123450000,1\n1234567890123456789,2\n", "--video-column 1", "1234567890123450000=1 1234567890123456789=2"},
		{"a;1,2\n", "--separator comma", "a;1=2"},
		{"video,total\n", "", ""},
	} {
		if got, err := read(t, tc.text, tc.flags); err != nil || got != tc.want {
			t.Errorf("%q %s: %q, %v; want %q", tc.text, tc.flags, got, err, tc.want)
		}
	}
}

func TestRefusals(t *testing.T) {
	const head = "video,total\ncat,1\n"
	for _, tc := range []struct{ text, flags, line, cause string }{
		{"\n", "", "", "empty"},
		{"PK\x03\x04\x14\x00", "", "", ".xlsx"},
		{"\x1f\x8b\x08\x00", "", "", "cut off"},
		{"[{\"video\":\"a\"}]", "", "", "jq"},
		{"cat 1\ndog 2\n", "", "line 1:", "separate"},
		{head + "caf\xe9,2\n", "", "line 3:", "UTF-8"},
		{head + "dog,many\n", "", "line 3:", "not a number"},
		{"cat,n/a\ndog,2\n", "", "line 1:", "not a number"},
		{"cat,12x\ndog,2\n", "", "line 1:", "not a number"},
		{head + "dog,1.5\n", "", "line 3:", "not a whole"},
		{head + "dog,1.23E+11\n", "", "line 3:", "rounded"},
		{head + "dog,1.2K\n", "", "line 3:", "rounded"},
		{head + "dog,9007199254740993\n", "", "line 3:", "limit"},
		{head + "dog,1,234\n", "", "line 3:", "3 cells"},
		{head + "dog", "", "line 3:", "1 of 2"},
		{head + "\"dog,2\nemu,3\n", "", "line 3:", "never closed"},
		{head + "\"" + strings.Repeat("a", 2<<20), "", "line 3:", "1 MiB"},
		{head + "dog,1.234\n", "", "line 3:", "--decimal-mark"},
		{"a;1,234\nb;5\n", "", "line 1:", "--decimal-mark"},
		{head + "dog,1.234\nemu,2.0\n", "", "line 3:", "line 4"},
		{head + "\ncat,1\n", "", "line 4:", "line 2"},
		{head + "cat,9007199254740992\n", "--duplicates sum", "line 3:", "limit"},
		{head + "1.23E+11,2\n", "", "line 3:", "mangled_id"},
		{head + "#NAME?,2\n", "", "line 3:", "spreadsheet"},
		{head + "1-Mar,2\n", "", "line 3:", "date"},
		{head + "1234567890123450000,2\n", "", "line 3:", "15 digits"},
		{head + strings.Repeat("a", 129) + ",2\n", "", "line 3:", "128"},
		{head + ",2\n", "", "line 3:", "no video id"},
		{head + "Total,2\n", "", "line 3:", "add up to 1"},
		{"cat,1\nvideo,total\ndog,2\n", "", "line 1", "looks like data"},
		{"video,title,total\na,\"x\ny\",1\nb,z,?\n", "", "line 4:", "not a number"},
		{"video,up,down\na,1,2\n", "", "line 1:", "--total-column"},
		{"video,likes,total\na,1,2\n", "", "line 1:", "--total-column"},
		{head, "--total-column hearts", "line 1:", "no such column"},
		{head, "--video-column 2 --total-column 2", "line 1:", "twice"},
		{head, "--duplicates first", "", "sum, max or last"},
		{"a\\\\b\t1\n", "", "line 1:", "--backslashes"},
		{`{"video":"a","total":1}` + "\n" + `{"video":"b"}`, "", "line 2:", "missing"},
		{`{"video":"a","total":1}` + "\n" + `{"video":"b","tot`, "", "line 2:", "JSON"},
		{`{"video":"a","total":1.234}`, "", "line 1:", "not a whole"},
		{`{"video":"\ud83d","total":1}`, "", "line 1:", "UTF-8"},
	} {
		got, err := read(t, tc.text, tc.flags)
		if err == nil || !strings.HasPrefix(err.Error(), tc.line) || !strings.Contains(err.Error(), tc.cause) {
			t.Errorf("%.80q %s: %q, %v; want %s %s", tc.text, tc.flags, got, err, tc.line, tc.cause)
		}
	}
}

func TestRowsAcrossBuffers(t *testing.T) {
	race.SkipSlow(t)
	var text strings.Builder
	text.WriteString("video,title,total\r\n")
	for i := range 30000 {
		fmt.Fprintf(&text, "v%d,\"%s\r\n\",1\r\n", i, strings.Repeat("é", i%70))
	}
	if got, err := read(t, text.String(), ""); err != nil || strings.Count(got, "=1") != 30000 {
		t.Errorf("%d rows, %v", strings.Count(got, "=1"), err)
	}
	if _, err := read(t, text.String()+"a,b,c", ""); err == nil || !strings.HasPrefix(err.Error(), "line 60002:") {
		t.Errorf("%v, want line 60002", err)
	}
}

func TestCancelWhileThePipeIsSilent(t *testing.T) {
	silent, w := io.Pipe()
	defer w.Close()
	ctx, cancel := context.WithCancel(t.Context())
	go cancel()
	if _, err := totals.Read(ctx, "-", silent, totals.Options{}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
